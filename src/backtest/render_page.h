#pragma once
#include <string>
#include <vector>

#include "backtest/outcome.h"

namespace varpulis::backtest {

/// A page that needs nothing else: verdict, charts, and the table of all combinations.
[[nodiscard]] std::string render_page(const Outcome& outcome, const std::string& program_name,
                                      const std::vector<std::string>& inputs);

}  // namespace varpulis::backtest
