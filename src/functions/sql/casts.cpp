// CAST, and the functions of SQL that convert or round as it does.
#include <cmath>

#include "data/decimal.h"
#include "data/sql_value.h"
#include "data/text.h"
#include "data/value_limits.h"
#include "functions/case_mapping.h"
#include "functions/integers.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {

FunctionDescriptor to_int_function();
FunctionDescriptor to_float_function();

namespace {

bool has_varchar(const Value& value) { return value.kind() <= Kind::timestamp && !data::is_negative_interval(value); }

void append_varchar(std::string& out, const Value& value) {
  if (value.kind() == Kind::timestamp) {
    std::string time = format_time(value.as_time());
    std::ranges::replace(time, 'T', ' ');
    out.append(time, 0, time.size() - 1);
  } else if (value.kind() == Kind::real && std::isfinite(value.as_real())) {
    data::append_json_real(out, value.as_real());
  } else {
    data::append_display(out, value);
  }
}

Value joined_varchars(Arguments values, std::string_view separator) {
  data::LimitedText text;
  std::string_view before;
  for (const Value& value : values) {
    if (value.is_null()) continue;
    if (!has_varchar(value)) return {};
    text.append(std::exchange(before, separator));
    if (value.kind() == Kind::text) text.append(value.as_text());
    else text.append_written(value, &append_varchar);
  }
  return text.finish();
}

Value sql_concat(Arguments x, const CallContext&) { return joined_varchars(x, ""); }

Value sql_array_join(Arguments x, const CallContext&) {
  if (x[0].kind() != Kind::array || x[1].kind() != Kind::text) return {};
  return joined_varchars(x[0].as_array(), x[1].as_text());
}

/// Null if all values are.
Value sql_listagg(Arguments x, const CallContext& context) {
  const bool has_none = x[0].kind() == Kind::array && std::ranges::all_of(x[0].as_array(), &Value::is_null);
  return has_none ? Value::null() : sql_array_join(x, context);
}

/// Halves are rounded away from zero. The type stays.
Value rounded_to_digits(const Value& number, std::int64_t digits) {
  const double scale = std::pow(10.0, std::min(std::fabs(static_cast<double>(digits)), 308.0));
  if (number.kind() == Kind::real) {
    const double x = number.as_real();
    if (digits < 0) return Value::real(std::round(x / scale) * scale);
    return std::fabs(x * scale) < 0x1p52 ? Value::real(std::round(x * scale) / scale) : number;
  }
  if (number.kind() != Kind::integer) return {};
  if (digits >= 0) return number;
  const std::optional<std::int64_t> unit = truncated(scale);
  if (!unit) return {};
  std::int64_t result = number.as_integer() / *unit + number.as_integer() % *unit * 2 / *unit;
  return __builtin_mul_overflow(result, *unit, &result) ? Value() : Value::integer(result);
}

Value sql_round(Arguments x, const CallContext&) {
  if (data::interval_ns(x[0]) || (x.size() > 1 && x[1].kind() != Kind::integer)) return {};
  return rounded_to_digits(data::for_calculation(x[0]), x.size() > 1 ? x[1].as_integer() : 0);
}

template <bool Up>
Value sql_whole(Arguments x, const CallContext&) {
  const Value& number = data::for_calculation(x[0]);
  if (number.kind() == Kind::real) return Value::real(Up ? std::ceil(number.as_real()) : std::floor(number.as_real()));
  return sql_round(x, {});
}

Value sql_sign(Arguments x, const CallContext&) {
  const Value& number = data::for_calculation(x[0]);
  if (!number.is_number() || data::interval_ns(x[0])) return {};
  if (number.kind() == Kind::integer) return Value::integer(std::clamp<std::int64_t>(number.as_integer(), -1, 1));
  return std::fabs(number.as_real()) > 0 ? Value::real(std::copysign(1.0, number.as_real())) : number;
}

Value sql_abs(Arguments x, const CallContext&) {
  const Value& number = data::for_calculation(x[0]);
  if (number.kind() == Kind::duration) return number;
  if (number.kind() == Kind::real) return Value::real(std::fabs(number.as_real()));
  if (number.kind() != Kind::integer || number.as_integer() == std::numeric_limits<std::int64_t>::min()) return {};
  return (data::is_negative_interval(x[0]) ? &data::interval : &Value::integer)(std::abs(number.as_integer()));
}

Value cast_to_boolean(const Value& value) {
  if (value.is_number()) return Value::boolean(value.as_double() != 0);
  if (value.kind() != Kind::text) return value.kind() == Kind::boolean ? value : Value();
  std::string word;
  append_lower(word, value.as_text());
  if (word == "true" || word == "t" || word == "1") return Value::boolean(true);
  return word == "false" || word == "f" || word == "0" ? Value::boolean(false) : Value();
}

Value cast_to_integer(const Value& value, std::int64_t bits) {
  static const auto convert = to_int_function().call;
  const Value whole = convert(std::array{value.is_number() ? rounded_to_digits(value, 0) : value}, {});
  const std::int64_t excess = whole.as_integer() >> (bits - 1);
  return excess == 0 || excess == -1 ? whole : Value();
}

Value without_blanks(const Value& value) {
  if (value.kind() != Kind::text) return value;
  const std::string_view text = value.as_text().substr(0, value.as_text().find_last_not_of(' ') + 1);
  return Value::text(text.substr(std::min(text.find_first_not_of(' '), text.size())));
}

/// (value, type), (value, "int", bits) or (value, "decimal", precision, scale). Times are already parsed.
Value sql_cast(Arguments x, const CallContext&) {
  static const auto convert = to_float_function().call;
  const std::string_view type = x[1].as_text();
  if (type == "varchar") return joined_varchars(x.first(1), "");
  if (data::interval_ns(x[0])) return {};
  const Value value = without_blanks(data::for_calculation(x[0]));
  if (type == "timestamp") return value.kind() == Kind::timestamp ? value : Value();
  if (type == "boolean") return cast_to_boolean(value);
  if (type == "int") return cast_to_integer(value, x[2].as_integer());
  Value real = convert({&value, 1}, {});
  if (type == "double" || real.is_missing()) return real;
  real = Value::real(data::rounded_decimal(real.as_real(), data::decimal_factor(x[3].as_integer())));
  return std::fabs(real.as_real()) < std::pow(10.0, x[2].as_double() - x[3].as_double()) ? real : Value();
}

Value sql_try_cast(Arguments x, const CallContext& context) {
  const Value result = sql_cast(x, context);
  return result.is_missing() ? Value::null() : result;
}

}  // namespace

FunctionDescriptor sql_cast_function() { return {.name = "sql.cast", .call = &sql_cast}; }
FunctionDescriptor sql_try_cast_function() { return {.name = "sql.try_cast", .call = &sql_try_cast}; }
FunctionDescriptor sql_concat_function() { return {.name = "sql.concat", .call = &sql_concat}; }
FunctionDescriptor sql_array_join_function() { return {.name = "sql.array_join", .call = &sql_array_join}; }
FunctionDescriptor sql_listagg_function() { return {.name = "sql.listagg", .call = &sql_listagg}; }
FunctionDescriptor sql_round_function() { return {.name = "sql.round", .call = &sql_round}; }
FunctionDescriptor sql_floor_function() { return {.name = "sql.floor", .call = &sql_whole<false>}; }
FunctionDescriptor sql_ceil_function() { return {.name = "sql.ceil", .call = &sql_whole<true>}; }
FunctionDescriptor sql_sign_function() { return {.name = "sql.sign", .call = &sql_sign}; }
FunctionDescriptor sql_abs_function() { return {.name = "sql.abs", .call = &sql_abs}; }

}  // namespace varpulis::functions
