#pragma once
// "So many in so long", `A{n} .within(hold) .emit(...)`, for all variants at once.
//
// An event matches if the n-th last one of its key is at most `hold` older, and under `.skip(past_last)` came after the
// last match. The last n times are kept once for each variant of the condition, and serve all holds.
#include "backtest/pattern_ending.h"

namespace varpulis::backtest {

/// As PatternEnding's constructor. Null: the pattern is of another form.
[[nodiscard]] std::unique_ptr<PatternEnding> make_repetition_ending(const Setting& setting, const plan::Stage& stage);

}  // namespace varpulis::backtest
