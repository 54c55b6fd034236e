#pragma once
// Finds the Sigma rules that could not match, because the input had no event of their log source.
#include <map>

#include "engine/engine.h"
#include "sigma/translate.h"

namespace varpulis::detect {

/// VPL streams without output that count the events of each log source. They belong in the program of the rules.
[[nodiscard]] std::string log_source_counters(std::span<const sigma::Rule> rules);

struct LogSourceReport {
  std::size_t idle_rules = 0;                 // none of whose log sources occurred
  std::map<std::string, std::size_t> absent;  // the number of those rules, by log source
};
/// `statistics` are those of that program.
[[nodiscard]] LogSourceReport report_log_sources(std::span<const sigma::Rule> rules,
                                                 const engine::Statistics& statistics);

}  // namespace varpulis::detect
