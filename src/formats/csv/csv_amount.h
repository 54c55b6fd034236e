#pragma once
// Amounts and measures in the cells of a CSV: `$5.50`, `5,50 €`, `12 kWh`, and the bookkeepers' `(0.27)` and `0.27-`.
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::codec {

struct AmountCell {
  std::string number;        // with a leading minus if it is negative; which mark is decimal is left open
  std::string_view unit;     // in the cell; may be empty
  bool is_plain = false;     // the cell is its number and nothing else
  bool may_be_code = false;  // letters that are no usual unit follow without a blank: `12B`
};

/// Takes a cell apart. Before the number only a currency or `%` may stand, so that `A12` and `Gate 5` are none; behind it, any one word.
[[nodiscard]] std::optional<AmountCell> amount_cell(std::string_view text);

}  // namespace varpulis::codec
