#pragma once
// The charts of the page, as figure elements.
#include "backtest/outcome.h"
#include "report/hover.h"

namespace varpulis::backtest {

/// A point for each combination that has alerts in the half.
[[nodiscard]] std::string trade_off_chart(const Outcome& outcome, std::size_t half);
/// Precision and recall along one parameter of at least two values, the others as in the best combination.
[[nodiscard]] std::string shares_chart(const Outcome& outcome, std::size_t parameter, report::HoverTexts& hover);
/// The time to alert likewise.
[[nodiscard]] std::string wait_chart(const Outcome& outcome, std::size_t parameter, report::HoverTexts& hover);

}  // namespace varpulis::backtest
