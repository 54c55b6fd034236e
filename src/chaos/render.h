#pragma once
#include <string>

#include "chaos/experiment.h"

namespace varpulis::chaos {

/// For people: of each fault the first `listed_max` alerts. Safe for a terminal.
[[nodiscard]] std::string render_text(const Experiment& experiment, const compare::Ignored& ignored,
                                      std::size_t listed_max);
/// One object with all alerts, without an end of line.
[[nodiscard]] std::string render_json(const Experiment& experiment, const compare::Ignored& ignored);

}  // namespace varpulis::chaos
