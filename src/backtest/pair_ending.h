#pragma once
// Patterns of two parts before an `.emit`, for all variants at once: `A -> NOT B .within(hold)`, by which something has
// held for so long, and `A -> B .within(hold)`.
//
// Events are in the order of time, so the next B of its key decides a run that starts at t: the first pattern matches
// at t + hold if that B is later, the second one at the B if it is not. The starts since the last B are found once for
// each variant of the conditions, and serve all holds.
#include "backtest/pattern_ending.h"

namespace varpulis::backtest {

/// As PatternEnding's constructor. Null: the pattern is of another form.
[[nodiscard]] std::unique_ptr<PatternEnding> make_pair_ending(const Setting& setting, const plan::Stage& stage);

}  // namespace varpulis::backtest
