#pragma once
#include <string>

#include "backtest/outcome.h"

namespace varpulis::backtest {

/// One object on one line, with all combinations, the best first (docs/guide/backtest.md#as-json).
[[nodiscard]] std::string render_json(const Outcome& outcome);

}  // namespace varpulis::backtest
