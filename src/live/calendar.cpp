#include "live/calendar.h"

#include <cstdlib>
#include <utility>

namespace varpulis::live {
namespace {

constexpr std::size_t news_max = 16;  // that wait to be taken; further jumps are only counted

}  // namespace

std::string rough_duration(std::int64_t ns) {
  for (const auto& [unit, name] :
       {std::pair(ns_per_day, "d"), std::pair(ns_per_hour, "h"), std::pair(ns_per_minute, "min")}) {
    if (ns >= 2 * unit) return fmt::format("{} {}", (ns + unit / 2) / unit, name);
  }
  return fmt::format("{} s", (ns + ns_per_s / 2) / ns_per_s);
}

std::int64_t Calendar::at(std::int64_t date, std::int64_t elapsed) {
  const std::int64_t offset = date - elapsed, step = offset - offset_.value_or(offset);
  if (std::abs(step) <= step_max) {
    if (std::exchange(doubted_, std::nullopt))
      tell("the system clock is back to normal; the jump affected no event timestamps");
    offset_ = offset;
    return date;
  }
  const std::string how = fmt::format("{} {}", rough_duration(std::abs(step)), step > 0 ? "ahead" : "back");
  if (!doubted_ || std::abs(offset - doubted_->offset) > step_max) {
    doubted_ = Jump{.offset = offset, .since = elapsed};
    ++jumps_;
    tell(
        fmt::format("the system clock jumped {}; the jump is ignored unless it persists for {}. Hint: check the host's "
                    "time synchronization",
                    how, rough_duration(believed_after)));
  }
  if (elapsed - doubted_->since < believed_after) return elapsed + *offset_;
  tell(fmt::format("the system clock jump ({}) has persisted, so the new time is now used{}", how,
                   step > 0 ? "" : "; arrival times never decrease, so they remain ahead of the clock"));
  doubted_.reset();
  offset_ = offset;
  return date;
}

void Calendar::tell(std::string text) {
  if (news_.size() < news_max) news_.push_back(std::move(text));
}

std::vector<std::string> Calendar::take_news() { return std::exchange(news_, {}); }

}  // namespace varpulis::live
