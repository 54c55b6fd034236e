#pragma once
// From what `--vary` says to a grid.
#include <span>
#include <string>

#include "backtest/constants.h"
#include "backtest/grid.h"
#include "base/result.h"

namespace varpulis::backtest {

/// Each text is `NAME=VALUES`: values and ranges `FROM..TO:STEP`, which include both ends, between commas. They are of
/// the kind that the constant has in `constants`; equal ones count once. Errors quote the text.
[[nodiscard]] Result<Grid> parse_grid(std::span<const std::string> texts, const Constants& constants);

/// A value as a program would write it: `90`, `0.5`, `5m`, `"high"`.
[[nodiscard]] std::string literal_text(const data::Value& value);
/// `limit = 90, hold = 5m`, of the parameters in the mask.
[[nodiscard]] std::string combination_text(const Grid& grid, std::size_t combination, Mask mask = ~Mask{0});

}  // namespace varpulis::backtest
