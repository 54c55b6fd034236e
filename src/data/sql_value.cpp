#include "data/sql_value.h"

#include <algorithm>
#include <cmath>

#include "data/compare.h"
#include "data/typed_text.h"

namespace varpulis::data {
namespace {

constexpr std::string_view interval_unit = "#ns";  // no reader produces it

std::partial_ordering sql_order_of_amounts(const Value& a, const Value& b) {
  if (is_negative_interval(a) || is_negative_interval(b)) {
    const std::optional<std::int64_t> x = interval_ns(a), y = interval_ns(b);
    return x && y ? std::partial_ordering(*x <=> *y) : std::partial_ordering::unordered;
  }
  if (differ_in_unit(a, b) && for_comparison(a).is_number()) return std::partial_ordering::unordered;
  const std::partial_ordering typed = order_typed(a, b);
  return typed != std::partial_ordering::unordered ? typed : sql_order(for_calculation(a), for_calculation(b));
}

}  // namespace

Value interval(std::int64_t ns) {
  if (ns >= 0) return Value::duration(static_cast<std::uint64_t>(ns));
  return Value::amount(std::to_string(ns), {.number = Value::integer(ns), .unit = std::string(interval_unit)});
}

bool is_negative_interval(const Value& value) {
  const Amount* const amount = value.as_amount();
  return amount != nullptr && amount->unit == interval_unit;
}

std::optional<std::int64_t> interval_ns(const Value& value) {
  if (value.kind() == Kind::duration && value.as_integer() >= 0) return value.as_integer();
  return is_negative_interval(value) ? std::optional(for_calculation(value).as_integer()) : std::nullopt;
}

std::partial_ordering sql_order(const Value& a, const Value& b) {
  if (a.as_amount() != nullptr || b.as_amount() != nullptr) return sql_order_of_amounts(a, b);
  if (const std::partial_ordering plain = order(a, b); plain != std::partial_ordering::unordered) return plain;
  if (a.is_number() && b.is_number()) return std::isnan(a.as_double()) <=> std::isnan(b.as_double());
  if (a.kind() == Kind::boolean && b.kind() == Kind::boolean) return a.bits() <=> b.bits();
  if (a.kind() != Kind::array || b.kind() != Kind::array) return std::partial_ordering::unordered;
  return std::lexicographical_compare_three_way(a.as_array().begin(), a.as_array().end(), b.as_array().begin(),
                                                b.as_array().end(), &sql_order);
}

}  // namespace varpulis::data
