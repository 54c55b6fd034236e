#pragma once
// Which rules could apply to the input so far, according to the `.coverage` operators of a program.
#include <map>
#include <optional>

#include "base/json_writer.h"
#include "engine/engine.h"

namespace varpulis::engine {

struct RuleCoverage {
  /// The rules that could not apply for one reason. Each rule has one reason, but can lack several things.
  struct Gap {
    std::size_t rules = 0;
    std::map<std::string, std::size_t> missing;  // the number of rules, by log source or field
  };
  std::size_t rules = 0, applicable = 0;
  bool has_input = false;
  Gap log_sources, tested_fields, grouping_fields;
  std::vector<std::string> unused_mappings;  // that fit the input

  /// One line for the total, and one for each reason. Unless `lists_all`, only the most common names are shown.
  [[nodiscard]] std::vector<std::string> lines(bool lists_all = false) const;
  /// A message with a hint if no rule could apply, else empty.
  [[nodiscard]] std::string failure() const;
  /// Likewise if matching events lack the fields of a correlation.
  [[nodiscard]] std::string grouping_failure() const;
  [[nodiscard]] JsonObject json() const;
};

/// Cheap, unlike Engine::statistics().
[[nodiscard]] bool declares_coverage(const plan::Plan& plan);
/// None: the program declares no needs of rules.
[[nodiscard]] std::optional<RuleCoverage> rule_coverage(const plan::Plan& plan, const Statistics& statistics);

}  // namespace varpulis::engine
