#pragma once
// One matcher of the engine for all values of `.within`. Where runs do not affect each other, the matches of a shorter
// time limit are those of the longest one that took no more time.
#include "backtest/sweep.h"

namespace varpulis::backtest {

struct TimeLimits {
  Mask mask = 0;                  // the parameters that they depend on; none: the variants share no matcher
  std::vector<std::uint64_t> ns;  // by variant
  std::size_t longest = 0;        // the combination of the longest one
};

/// Of the pattern that a stage of the first combination begins with.
[[nodiscard]] Result<TimeLimits> shared_time_limits(const Setting& setting, const plan::Stage& stage);

/// Makes that pattern tell when each match began. No other stream may read the stage.
void show_first_times(plan::Stage& stage);

/// For each variant of the limits, which matches of such a stage are within it.
[[nodiscard]] std::vector<data::Bitmap> matches_within(const TimeLimits& limits, const data::Rows& matches);

}  // namespace varpulis::backtest
