#include "apps/varpulis/input/progress_line.h"

#include <fmt/format.h>

#include "base/digits.h"
#include "base/display_width.h"
#include "codec/utf8.h"

namespace varpulis::app {
namespace {

constexpr std::chrono::milliseconds redraw_interval{100};
constexpr std::chrono::seconds first_draw_after{1};

}  // namespace

ProgressLine::ProgressLine(Output& output) : output_(output), next_(start_ + first_draw_after) {}

std::string progress_text(std::uint64_t events, double seconds, std::optional<double> share) {
  constexpr std::size_t bar_width = 30;
  std::string out;
  if (share) {
    const auto filled = static_cast<std::size_t>(*share * bar_width);
    out +=
        fmt::format("[{}{}] {:.0f} %  ", std::string(filled, '#'), std::string(bar_width - filled, ' '), *share * 100);
  }
  return out + fmt::format("{} events, {} per second", grouped(events),
                           grouped(static_cast<std::uint64_t>(static_cast<double>(events) / seconds)));
}

void ProgressLine::update(std::uint64_t events, std::optional<double> share) {
  update([&] { return progress_text(events, std::chrono::duration<double>(Clock::now() - start_).count(), share); });
}

void ProgressLine::update(const std::function<std::string()>& make) {
  if (!output_.is_terminal()) return;
  const auto now = Clock::now();
  if (now < next_) return;
  next_ = now + redraw_interval;
  // One that is too long would move everything up each time.
  const std::size_t columns_max = std::max<std::size_t>(output_.columns(), 2) - 1;
  constexpr std::size_t character_bytes_max = 4;
  std::string text = make();
  text = one_line(codec::utf8_prefix(text, columns_max * character_bytes_max));
  while (display_columns(text, 1, 0) > columns_max) text = codec::utf8_prefix(text, text.size() - 1);
  if (text == drawn_) return;
  const std::size_t columns = display_columns(text, 1, 0);
  // Blanks instead of a control sequence: the plainest terminals know none.
  output_.write(fmt::format("\r{}{:{}}", text, "", drawn_columns_ - std::min(drawn_columns_, columns)));
  output_.flush();
  drawn_columns_ = columns;
  drawn_ = std::move(text);
}

void ProgressLine::clear() {
  if (drawn_columns_ == 0) return;
  output_.write(fmt::format("\r{:{}}\r", "", std::exchange(drawn_columns_, 0)));
  drawn_.clear();
  output_.flush();
}

}  // namespace varpulis::app
