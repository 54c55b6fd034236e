#pragma once
// The outcome of a backtest for the terminal.
#include <string>

#include "backtest/outcome.h"

namespace varpulis::app {

/// The halves, a table of the `top` best combinations, a chart for each parameter, and the verdict.
[[nodiscard]] std::string backtest_text(const backtest::Outcome& outcome, std::size_t top);

}  // namespace varpulis::app
