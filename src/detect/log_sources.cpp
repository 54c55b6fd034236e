#include "detect/log_sources.h"

#include "base/assert.h"
#include "input/sigma_input.h"

namespace varpulis::detect {
namespace {

/// Stream names by condition.
std::map<std::string_view, std::string> counter_streams(std::span<const sigma::Rule> rules) {
  std::map<std::string_view, std::string> streams;
  for (const sigma::Rule& rule : rules) {
    for (const sigma::LogSource& source : rule.log_sources)
      streams.try_emplace(source.condition, fmt::format("LogSource_{}", streams.size()));
  }
  return streams;
}

}  // namespace

std::string log_source_counters(std::span<const sigma::Rule> rules) {
  std::string text;
  for (const auto& [condition, name] : counter_streams(rules)) {
    text += fmt::format("stream {} = {}", name, codec::sigma_event_type);
    text += condition.empty() ? "\n" : fmt::format(".where({})\n", condition);
  }
  return text;
}

LogSourceReport report_log_sources(std::span<const sigma::Rule> rules, const engine::Statistics& statistics) {
  std::map<std::string_view, std::uint64_t> events;  // by condition
  for (const auto& [condition, name] : counter_streams(rules)) {
    const auto stream = std::ranges::find(statistics.streams, name, &engine::StreamStatistics::name);
    VARPULIS_ASSERT(stream != statistics.streams.end());
    events[condition] = stream->rows_out;
  }
  LogSourceReport report;
  for (const sigma::Rule& rule : rules) {
    if (std::ranges::any_of(rule.log_sources, [&](const auto& source) { return events[source.condition] > 0; }))
      continue;
    ++report.idle_rules;
    for (const sigma::LogSource& source : rule.log_sources) ++report.absent[source.name];
  }
  return report;
}

}  // namespace varpulis::detect
