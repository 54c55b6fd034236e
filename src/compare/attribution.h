#pragma once
#include "compare/comparison.h"

namespace varpulis::compare {

/// Changes that are tried by themselves, at two passes each; what is left untried is told.
inline constexpr std::size_t changes_tried_max = 32;

/// Sets Explanation::changes. Where an alert depends on several changes, each is taken back alone in the later version:
/// those without which the alert is different again have made it so. Where there are none, as when either of two
/// conditions stops it, those count that make it different when they are made alone in the earlier version.
[[nodiscard]] Result<void> attribute(const Contender& before, const Contender& after, const Setup& setup,
                                     Comparison& found);

}  // namespace varpulis::compare
