#include "data/quantity.h"

#include <cmath>

#include "data/amount.h"
#include "data/compare.h"

namespace varpulis::data {

Quantity quantity_of(const Value& value) {
  switch (value.kind()) {
    case Kind::integer: return Quantity::number;
    case Kind::real: return std::isnan(value.as_real()) ? Quantity::other : Quantity::number;
    case Kind::duration: return Quantity::duration;
    case Kind::text: return value.as_amount() == nullptr ? Quantity::text : quantity_of(value.as_amount()->number);
    default: return Quantity::other;
  }
}

Value nanoseconds_of(const Value& duration) {
  const std::uint64_t ns = duration.as_duration();
  return ns <= INT64_MAX ? Value::integer(static_cast<std::int64_t>(ns)) : Value::real(static_cast<double>(ns));
}

Value duration_near(double ns) {
  constexpr double two_to_64 = 18446744073709551616.0;
  return ns >= 0 && ns < two_to_64 ? Value::duration(static_cast<std::uint64_t>(std::round(ns))) : Value::null();
}

Value real_unless_rounded(const Value& number) {
  const double real = number.as_double();
  const bool is_rounded =
      number.kind() == Kind::integer && !is_small_integer(number.as_integer()) && order(number.as_integer(), real) != 0;
  return is_rounded ? number : Value::real(real);
}

Value Quantities::take(const Value& value) {
  const Quantity own = quantity_of(value);
  if (own == Quantity::other) return value.is_number() && kind_ != Quantity::duration ? value : Value::null();
  if (kind_ == Quantity::other || kind_ == Quantity::text) kind_ = own;
  if (own != kind_ || own == Quantity::text) return Value::null();
  return own == Quantity::duration ? nanoseconds_of(value) : for_calculation(value);
}

Value Quantities::result(Quantity kind, Value computed) {
  if (kind == Quantity::duration && computed.is_number()) return duration_near(computed.as_double());
  const bool is_of_texts = kind == Quantity::text && (computed.is_number() || computed.is_missing());
  if (is_of_texts) return Value::null();
  return computed;
}

}  // namespace varpulis::data
