#include "report/overview.h"

#include "report/chart_frame.h"
#include "report/line_chart.h"
#include "report/markup.h"
#include "report/rate_chart.h"

namespace varpulis::report {
namespace {

constexpr std::size_t marked_streams_max = 6;

/// Those of all charts over event time.
TimeRange drawable_times(const Collector& collector) {
  const auto [from, to] = *collector.times();
  if (from < to) return {.from = from, .to = to};
  return {.from = from - ns_per_s, .to = to + ns_per_s};
}

}  // namespace

std::string rate_charts(const Collector& collector, HoverTexts& hover) {
  const TimeRange range = drawable_times(collector);
  std::string out = rate_chart({.title = "Events by type", .rates = collector.events(), .range = range}, hover);
  out += rate_chart({.title = "Outputs by stream", .rates = collector.outputs(), .range = range}, hover);
  const TimeBuckets<CategoryCounts>& wall = collector.wall_rates().counts;
  constexpr std::size_t bars_worth_it = 3;
  if (wall.buckets().size() >= bars_worth_it) {
    const TimeRange taken = {.from = 0, .to = wall.buckets().rbegin()->first + wall.width()};
    out += rate_chart({.title = "Events and outputs by wall-clock time",
                       .rates = collector.wall_rates(),
                       .range = taken,
                       .is_wall_time = true,
                       .is_stacked = false},
                      hover);
  }
  return out;
}

std::string line_charts(const Collector& collector, HoverTexts& hover) {
  const TimeRange range = drawable_times(collector);
  const std::vector<OutputStream>& streams = collector.streams();
  std::string out;
  for (std::size_t s = 0; s < streams.size(); ++s) {
    std::vector<ChartMarks> marks;
    for (std::size_t other = 0; other < streams.size() && marks.size() < marked_streams_max; ++other) {
      if (other != s) marks.push_back({.stream = streams[other], .color = std::min(other, colors - 1)});
    }
    for (const EmittedField& field : streams[s].fields) {
      out += line_chart(
          {.stream = streams[s], .field = field, .marks = marks, .range = range, .color = std::min(s, colors - 1)},
          hover);
    }
  }
  if (streams.size() > marked_streams_max + 1) {
    out += fmt::format("<p class=\"note\">Markers are shown for the first {} other streams.</p>\n", marked_streams_max);
  }
  if (!collector.fields_left_out().empty()) {
    out += fmt::format("<p class=\"note\">Charts are limited to {} numeric fields. Omitted: {}.</p>\n",
                       Collector::fields_max, escaped(fmt::format("{}", fmt::join(collector.fields_left_out(), ", "))));
  }
  return out.empty() ? "<p>No output has a numeric field.</p>\n" : out;
}

}  // namespace varpulis::report
