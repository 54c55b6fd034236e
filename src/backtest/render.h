#pragma once
#include <string>
#include <vector>

#include "backtest/outcome.h"

namespace varpulis::backtest {

/// One object on one line, with all combinations, the best first (docs/guide/backtest.md#json-output).
[[nodiscard]] std::string render_json(const Outcome& outcome);

/// A page that needs nothing else: verdict, charts, and the table of all combinations.
[[nodiscard]] std::string render_page(const Outcome& outcome, const std::string& program_name,
                                      const std::vector<std::string>& inputs);

}  // namespace varpulis::backtest
