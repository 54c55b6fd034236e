// The functions that keep decimals exact (data/decimal.h), and further functions of numbers.
#include <fmt/format.h>

#include "data/decimal.h"
#include "data/sql_value.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {

FunctionDescriptor sql_round_function();

namespace {

/// (value, scale)
Value sql_decimal(Arguments x, const CallContext& context) {
  static const auto round = sql_round_function().call;
  if (x[0].kind() != Kind::real || x[1].kind() != Kind::integer || x[1].as_integer() < 0) return round(x, context);
  return Value::real(data::rounded_decimal(x[0].as_real(), data::decimal_factor(x[1].as_integer())));
}

/// (value, scale): with that many digits after the point, and more if the value has them.
Value sql_decimal_text(Arguments x, const CallContext&) {
  if (!x[0].is_number() || !std::isfinite(x[0].as_double())) return x[0];
  std::string text;
  if (x[0].kind() == Kind::integer) {
    text = std::to_string(x[0].as_integer());
  } else {
    const double number = x[0].as_real() + 0.0;
    const std::optional<std::int64_t> digits = data::decimal_scale_of(number);
    text = digits ? fmt::format("{:.{}f}", number, *digits) : fmt::format("{}", number);
    if (text.find('e') != std::string::npos) text = fmt::format("{:.{}f}", number, x[1].as_integer());
  }
  const auto scale = static_cast<std::size_t>(x[1].as_integer());
  if (scale > 0 && text.find('.') == std::string::npos) text += '.';
  if (scale > 0) text.resize(std::max(text.size(), text.find('.') + 1 + scale), '0');
  return Value::text(text);
}

Value sql_truncate(Arguments x, const CallContext&) {
  const Value& number = data::for_calculation(x[0]);
  if (!number.is_number() || data::interval_ns(x[0]) || (x.size() > 1 && x[1].kind() != Kind::integer)) return {};
  const std::int64_t digits = x.size() > 1 ? std::clamp<std::int64_t>(x[1].as_integer(), -308, 308) : 0;
  const double factor = data::decimal_factor(std::abs(digits));
  if (number.kind() == Kind::integer) {
    if (digits >= 0) return number;
    const auto unit = static_cast<std::int64_t>(std::min(factor, 1e18));
    return Value::integer(factor > 1e18 ? 0 : number.as_integer() / unit * unit);
  }
  const double real = number.as_real();
  if (digits < 0) return Value::real(std::trunc(real / factor) * factor + 0.0);
  // 0.29 * 100 is below 29, so the nearest decimal decides.
  const double nearest = data::rounded_decimal(real, factor);
  if (std::fabs(nearest) <= std::fabs(real) || std::isnan(real)) return Value::real(nearest);
  return Value::real((std::round(nearest * factor) - std::copysign(1.0, real)) / factor + 0.0);
}

// The arguments of the following functions are floats.

Value sql_safe_divide(Arguments x, const CallContext&) {
  return x[1].as_real() == 0 ? Value::null() : Value::real(x[0].as_real() / x[1].as_real());
}

Value sql_div0(Arguments x, const CallContext&) {
  return Value::real(x[1].as_real() == 0 ? 0 : x[0].as_real() / x[1].as_real());
}

Value sql_log2(Arguments x, const CallContext&) { return Value::real(std::log2(x[0].as_real())); }

}  // namespace

FunctionDescriptor sql_decimal_function() { return {.name = "sql.decimal", .call = &sql_decimal}; }
FunctionDescriptor sql_decimal_text_function() { return {.name = "sql.decimal_text", .call = &sql_decimal_text}; }
FunctionDescriptor sql_truncate_function() { return {.name = "sql.truncate", .call = &sql_truncate}; }
FunctionDescriptor sql_safe_divide_function() { return {.name = "sql.safe_divide", .call = &sql_safe_divide}; }
FunctionDescriptor sql_div0_function() { return {.name = "sql.div0", .call = &sql_div0}; }
FunctionDescriptor sql_log2_function() { return {.name = "sql.log2", .call = &sql_log2}; }

}  // namespace varpulis::functions
