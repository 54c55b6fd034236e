// The first line is a time format, which may be empty; the other lines are times.
#include <algorithm>

#include "backtest/time_notation.h"
#include "base/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace backtest = varpulis::backtest;
  using varpulis::DateOrder;
  std::vector<std::string> lines(1);
  for (const std::uint8_t byte : std::span(bytes, size)) {
    if (byte == '\n') lines.emplace_back();
    else lines.back() += static_cast<char>(byte);
  }
  const varpulis::EventTime now{1'772'000'000 * varpulis::ns_per_s};
  const backtest::TimeNotation notation{
      .words = {{.event = {}, .field = {}, .format = lines.front(), .zone = "+01:00"}},
      .orders = {DateOrder::month_first, DateOrder::day_first},
      .span = {.first = now, .last = now}};
  const std::span<const std::string> texts = std::span(lines).subspan(1);
  const varpulis::Result<backtest::ParsedTimes> parsed = backtest::parse_times(texts, notation);
  if (!parsed) return 0;
  VARPULIS_ASSERT(parsed->unreadable ? *parsed->unreadable < texts.size() : parsed->periods.size() == texts.size());
  VARPULIS_ASSERT(std::ranges::all_of(parsed->periods, [](const auto& each) { return each.first <= each.last; }));
  return 0;
}
