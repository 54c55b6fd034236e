#include "whynot/run_text.h"

#include "data/text.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

constexpr std::size_t value_characters_max = 60;

std::string fields_text(const data::Map& fields) {
  std::string text;
  for (const auto& [name, value] : fields.entries()) {
    std::string shown = data::display(data::Value::array({value}));
    shown = shown.substr(1, shown.size() - 2);
    if (shown.size() > value_characters_max) {
      std::size_t end = value_characters_max;
      while (end > 0 && (static_cast<unsigned char>(shown[end]) & 0xc0U) == 0x80U) --end;
      shown = shown.substr(0, end) + "...";
    }
    text += fmt::format("{}{}: {}", text.empty() ? "" : "  ", name, shown);
  }
  return text;
}

}  // namespace

std::string event_line(const Event& event, std::string_view as) {
  std::string line = fmt::format("event {}  {}  {}", event.position, format_time(event.time), event.type);
  if (!as.empty()) line += fmt::format(" as {}", as);
  if (!event.fields.entries().empty()) line += "  " + fields_text(event.fields);
  return line;
}

std::string reason_text(const Reason& reason) { return reason.found.empty() ? reason.text : fmt::format("{}: {}", reason.text, reason.found); }

std::string ending_text(const Run& run) {
  using enum catalog::PatternObserver::End;
  if (!run.ending.empty()) return run.ending;
  const auto by = [&](std::string_view what) { return run.ended_by ? fmt::format("{} {}", what, event_line(*run.ended_by, {})) : fmt::format("{} time", what); };
  switch (run.end) {
    case completed: return "matched";
    case expired:
      return run.deadline
                 ? fmt::format(
                       "timed out at {}, {} after its first event", format_time(*run.deadline),
                       duration_text(static_cast<std::uint64_t>(run.deadline->ns - run.events.front().event->time.ns)))
                 : "timed out";
    case cancelled: return by("canceled by a negated event:");
    case broken: return by("ended by a non-matching event:");
    case replaced: return by("replaced by a later first event:");
    case superseded: return by("discarded because another match completed:");
    case evicted: return "evicted at the memory limit";
    case finished: return "still open when the input ended";
    case no_limit: return "dropped, because `.within` had no valid duration";
  }
  return {};
}

}  // namespace varpulis::whynot
