#pragma once
// A typed text is a string whose source declares another type for it: a date cell, an integer above the range of int,
// or a Hive partition `false`. Outputs, keys and string functions see the text. Comparisons and arithmetic see the
// typed value. It is stored as an amount.
#include <compare>

#include "data/amount.h"

namespace varpulis::data {

/// `typed` is a timestamp, a boolean, a number, or the JSON document that `text` holds in Base64.
[[nodiscard]] inline Value typed_text(std::string_view text, Value typed) {
  const bool sorts_as_text = typed.kind() == Kind::boolean || typed.kind() == Kind::text;
  return Value::amount(text, {.number = std::move(typed), .unit = {}, .may_be_code = sorts_as_text, .is_typed = true});
}

[[nodiscard]] inline bool is_typed_text(const Value& value) {
  const Amount* const amount = value.as_amount();
  return amount != nullptr && amount->is_typed;
}

/// A typed text with the digits of an integer beyond the range of int. Its typed value is the nearest float, and JSON
/// has it as a number.
[[nodiscard]] bool is_wide_integer(const Value& value);

/// `==` and `<` of the language, where at least one side is a typed text. It equals both its text and its typed value.
[[nodiscard]] bool equal_typed(const Value& a, const Value& b);
[[nodiscard]] std::partial_ordering order_typed(const Value& a, const Value& b);

}  // namespace varpulis::data
