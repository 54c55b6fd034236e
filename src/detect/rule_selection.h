#pragma once
// Selects translated Sigma rules. Translation comes first, so stream names and the inputs of correlations do not depend
// on the selection.
#include <array>

#include "sigma/translate.h"

namespace varpulis::detect {

inline constexpr auto sigma_levels =
    std::to_array<std::string_view>({"informational", "low", "medium", "high", "critical"});

/// A rule must satisfy each member that is not empty. Statuses and tags ignore letter case.
struct RuleSelection {
  std::string level_min = {};  // one of `sigma_levels`
  std::vector<std::string> statuses = {};
  std::vector<std::string> tags = {};  // any of them; `a.b` includes `a.b.c`
};

/// Removes the rules that are not selected, and returns their number. With `statuses`, a rule with an unknown status
/// becomes a rejection. Errors: a status is unknown, no rule has one of the tags, or no rule is selected.
[[nodiscard]] Result<std::size_t> select_rules(sigma::Translation& translation, const RuleSelection& selection);

}  // namespace varpulis::detect
