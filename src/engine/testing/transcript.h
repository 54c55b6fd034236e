#pragma once
// Everything that a run gives out, as lines for comparing runs.
#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "data/text.h"
#include "engine/engine.h"

namespace varpulis::engine::random_programs {

class Transcript : public OutputSink {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      lines.push_back(fmt::format("{} {} {} ", rows.type_of(i), rows.time(i).ns / ns_per_ms, rows.flags(i)));
      data::append_debug(lines.back(), data::Value::map(data::row_as_map(*rows.batch, rows.row(i))));
    }
  }
  void print(std::string_view line) override { lines.emplace_back(line); }
  void log(catalog::LogLevel, std::string_view, std::string_view line) override { lines.emplace_back(line); }
  void alert(std::string_view, std::string_view line, std::string_view) override { lines.emplace_back(line); }
  void alert_origin(const catalog::AlertOrigin& origin) override { lines.emplace_back(origin.severity.text()); }
  void warning(std::string_view stream, std::string_view) override { ++warnings[std::string(stream)]; }
  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) override {}

  void add_counters(const Statistics& statistics) {
    for (const StreamStatistics& stream : statistics.streams) {
      lines.push_back(fmt::format("{}: {} in, {} out, {} warnings, time {}, counters {}", stream.name, stream.rows_in,
                                  stream.rows_out, warnings[stream.name], stream.time.value_or(EventTime()).ns,
                                  fmt::join(stream.counters, ",")));
      for (const OperatorStatistics& each : stream.operators)
        lines.push_back(fmt::format("{}: {} in, {} out", each.text, each.rows_in, each.rows_out));
    }
  }

  std::vector<std::string> lines;
  std::map<std::string, int> warnings;
};

inline std::string first_difference(const std::vector<std::string>& actual, const std::vector<std::string>& expected) {
  if (actual == expected) return {};
  const auto [found, wanted] = std::ranges::mismatch(actual, expected);
  return fmt::format("line {} of {}{}: {} instead of {}", found - actual.begin(), expected.size(),
                     std::ranges::is_permutation(actual, expected) ? " (order only)" : "",
                     found == actual.end() ? "the end" : *found, wanted == expected.end() ? "the end" : *wanted);
}

}  // namespace varpulis::engine::random_programs
