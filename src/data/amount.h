#pragma once
// Amounts and measures, such as `$5.50` or `12 kWh`: texts that a reader has found to stand for numbers. An amount is a text to
// everything that does not ask for its number, keys and outputs included. Amounts travel in dynamic columns.
#include <string>

#include "data/column.h"

namespace varpulis::data {

struct Amount {
  Value number;              // an int or a float; null for a word such as `NA` among amounts
  std::string unit;          // the sign or unit; empty where only the spelling is unusual: `(0.27)`
  bool may_be_code = false;  // as `12B` may: it stays a text wherever a text gives a result
  bool is_typed = false;     // see typed_text.h; `number` may then also be a timestamp or a boolean
};

/// The number of an amount; any other value as it is.
[[nodiscard]] inline const Value& for_calculation(const Value& value) {
  const Amount* const amount = value.as_amount();
  return amount != nullptr ? amount->number : value;
}

/// The same where texts give a result too, as in sorting: what may be a code stays a text.
[[nodiscard]] inline const Value& for_comparison(const Value& value) {
  const Amount* const amount = value.as_amount();
  return amount != nullptr && !amount->may_be_code ? amount->number : value;
}

/// The bare text of an amount; any other value as it is.
[[nodiscard]] Value without_number(const Value& value);

/// Both are amounts with a sign or unit, and not with the same one.
[[nodiscard]] bool differ_in_unit(const Value& a, const Value& b);

/// A column of for_calculation() or for_comparison() of each row. The same pointer where it has no amount, or is null.
[[nodiscard]] ColumnPtr for_calculation(const ColumnPtr& column);
[[nodiscard]] ColumnPtr for_comparison(const ColumnPtr& column);

}  // namespace varpulis::data
