#pragma once
// Decides how the combinations are run.
#include "backtest/sweep.h"

namespace varpulis::backtest {

struct MadeSweep {
  std::unique_ptr<Sweep> sweep;
  Mask used = 0;         // the parameters that alerts may depend on
  std::string obstacle;  // why each variant is a run of its own; empty: they share their work
};

/// Errors: the program does not take some values.
[[nodiscard]] Result<MadeSweep> make_sweep(const Setting& setting);

}  // namespace varpulis::backtest
