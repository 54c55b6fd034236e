// The meaning of SQL's operators on single values.
#include "expr/sql_operation.h"

#include <cmath>

#include "base/hinted_message.h"
#include "base/written_time.h"
#include "data/compare.h"
#include "data/decimal.h"
#include "data/sql_value.h"
#include "expr/arithmetic.h"
#include "expr/kernel_sql.h"
#include "expr/limit_error.h"
#include "expr/node.h"

namespace varpulis::expr {
namespace {
namespace sql_scalar {

using catalog::NoValue;
using data::Kind;
using data::Value;
using Op = BinaryOperator;

Value compared(Op op, const Value& a, const Value& b) {
  if (a.is_missing() || b.is_missing()) return {};
  if (a.is_null() || b.is_null()) return Value::null();
  const bool are_words = a.kind() == b.kind() && (a.kind() == Kind::integer || a.kind() == Kind::timestamp);
  if (!are_words && a.is_number() && b.is_number()) return compare(op, a, b);  // NaN as in the kernels
  const std::partial_ordering order = are_words ? a.as_integer() <=> b.as_integer() : data::sql_order(a, b);
  if (order == std::partial_ordering::unordered) return {};
  if (order == 0) return Value::boolean(op == Op::equal || op == Op::less_equal || op == Op::greater_equal);
  if (op == Op::equal || op == Op::not_equal) return Value::boolean(op == Op::not_equal);
  return Value::boolean((order < 0) == (op == Op::less || op == Op::less_equal));
}

/// A boolean, null, or missing for another type.
Value truth(const Value& value) {
  const Value& typed = data::for_calculation(value);
  return typed.kind() <= Kind::boolean ? typed : Value();
}

/// AND or OR of test(value). An operand that decides the result also overrides the errors of the others.
template <typename Test>
Value connected(bool is_and, SqlValues values, Test test) {
  Value result = Value::boolean(is_and);
  for (const Value& value : values) {
    Value each = test(value);
    if (is_and ? each.is_false() : each.is_true()) return each;
    if (each.kind() < result.kind()) result = std::move(each);
  }
  return result;
}

Value comparison(const SqlSite& site, SqlValues x, NoValue*) { return compared(site.operation.op, x[0], x[1]); }

Value connective(const SqlSite& site, SqlValues x, NoValue*) {
  return connected(site.operation.op == Op::logical_and, x, &truth);
}

Value between(const SqlSite&, SqlValues x, NoValue*) {
  return connected(true, std::array{compared(Op::less_equal, x[1], x[0]), compared(Op::less_equal, x[0], x[2])},
                   &truth);
}

Value membership(const SqlSite& site, SqlValues x, NoValue*) {
  const data::Array& items = x[1].as_array();
  if (site.set && x[0].as_amount() == nullptr)
    return compared(Op::equal, x[0], items.front()).is_missing() ? Value() : Value::boolean(site.set->contains(x[0]));
  return connected(false, items, [&](const Value& item) { return compared(Op::equal, x[0], item); });
}

Value is_distinct(const SqlSite&, SqlValues x, NoValue*) {
  const Value differs = compared(Op::not_equal, x[0], x[1]);
  return differs.is_null() ? Value::boolean(x[0].is_null() != x[1].is_null()) : differs;
}

Value null_if(const SqlSite&, SqlValues x, NoValue*) {
  const Value same = compared(Op::equal, x[0], x[1]);
  if (same.is_missing()) return {};
  return same.is_true() ? Value::null() : x[0];
}

Value identity(const SqlSite&, SqlValues x, NoValue*) { return x[0]; }
Value boolean(const SqlSite&, SqlValues x, NoValue*) { return truth(x[0]); }
Value negation(const SqlSite&, SqlValues x, NoValue*) { return logical_not(truth(x[0])); }
Value or_null(const SqlSite&, SqlValues x, NoValue*) { return x[0].is_missing() ? Value::null() : x[0]; }
Value is_null(const SqlSite&, SqlValues x, NoValue*) {
  return x[0].is_missing() ? x[0] : Value::boolean(x[0].is_null());
}
Value is_true(const SqlSite&, SqlValues x, NoValue*) { return x[0].is_null() ? Value::boolean(false) : truth(x[0]); }

Value number(const SqlSite&, SqlValues x, NoValue*) {
  if (data::interval_ns(x[0])) return x[0];
  const Value& typed = data::for_calculation(x[0]);
  return typed.is_number() || typed.is_null() ? typed : Value();
}

Value array(const SqlSite&, SqlValues x, NoValue* why) {
  if (std::ranges::any_of(x, &Value::is_missing)) return {};
  return explain_limit(data::if_within_limits(Value::array({x.begin(), x.end()})), why);
}

/// (key, value), or null if the key is.
Value keyed(const SqlSite& site, SqlValues x, NoValue* why) { return x[0].is_absent() ? x[0] : array(site, x, why); }

/// An operand of arithmetic as a number, which is in nanoseconds for a time or an interval.
struct Magnitude {
  Value number;
  Kind kind = Kind::missing;  // real for all numbers
};

Magnitude magnitude_of(const Value& value) {
  if (const auto ns = data::interval_ns(value)) return {Value::integer(*ns), Kind::duration};
  const Value& typed = data::for_calculation(value);
  if (typed.kind() == Kind::timestamp) return {Value::integer(typed.as_time().ns), Kind::timestamp};
  return {typed, typed.is_number() ? Kind::real : Kind::missing};
}

Kind result_kind(Op op, Kind a, Kind b) {
  const bool is_sum = op <= Op::subtract;
  if (a == Kind::real && b == Kind::real) return a;
  if (is_sum && b == Kind::duration && a != Kind::real) return a;
  if (op == Op::add && a == Kind::duration && b == Kind::timestamp) return b;
  if (op == Op::subtract && a == Kind::timestamp && b == Kind::timestamp) return Kind::duration;
  if (op == Op::multiply && a == Kind::real && b == Kind::duration) return b;
  return !is_sum && op != Op::remainder && a == Kind::duration && b == Kind::real ? a : Kind::missing;
}

Value calculated(Op op, const Value& left, const Value& right, NoValue* why) {
  if (left.is_number() && right.is_number()) return apply(op, left, right, why);
  const Magnitude a = magnitude_of(left), b = magnitude_of(right);
  const Kind kind = result_kind(op, a.kind, b.kind);
  if (kind == Kind::missing || (op <= Op::subtract && kind == Kind::real && data::differ_in_unit(left, right)))
    return {};
  Value result = apply(op, a.number, b.number, why);
  if (kind == Kind::real || result.is_missing()) return result;
  if (kind == Kind::timestamp) return Value::timestamp({result.as_integer()});
  if (result.kind() == Kind::integer) return data::interval(result.as_integer());
  return std::fabs(result.as_real()) < 0x1p63 ? data::interval(std::llround(result.as_real())) : Value();
}

Value arithmetic(const SqlSite& site, SqlValues x, NoValue* why) {
  return calculated(site.operation.op, x[0], x[1], why);
}

/// Calculates with the digits of the operands where they and the result are decimals that a float holds.
Value exact_arithmetic(const SqlSite& site, SqlValues x, NoValue* why) {
  const Op op = site.operation.op;
  Value plain = calculated(op, x[0], x[1], why);
  if (plain.kind() != Kind::real || !x[0].is_number() || !x[1].is_number()) return plain;
  const std::optional<std::int64_t> left = data::decimal_scale_of(x[0].as_double()),
                                    right = data::decimal_scale_of(x[1].as_double());
  if (!left || !right) return plain;
  const double factor = data::decimal_factor(op == Op::multiply ? *left + *right : std::max(*left, *right));
  if (op != Op::remainder) return Value::real(data::rounded_decimal(plain.as_real(), factor));
  return Value::real(std::fmod(std::round(x[0].as_double() * factor), std::round(x[1].as_double() * factor)) / factor +
                     0.0);
}

Value function(const SqlSite& site, SqlValues x, NoValue* why) {
  if (why != nullptr) data::take_exceeded_limit();
  return explain_limit(site.function->call(x, {.prepared = site.prepared.get()}), why);
}

std::optional<std::size_t> coalesce(SqlValues x) {
  return std::find_if_not(x.begin(), x.end() - 1, std::mem_fn(&Value::is_null)) - x.begin();
}

/// (when, then, ..., else), after the compared value if their number is even.
std::optional<std::size_t> branch(SqlValues x) {
  const bool is_simple = x.size() % 2 == 0;
  if (x[0].is_missing()) return 0;
  for (std::size_t when = is_simple ? 1 : 0; when + 1 < x.size(); when += 2) {
    if (x[when].is_missing()) return when;
    const Value holds = is_simple ? compared(Op::equal, x[0], x[when]) : truth(x[when]);
    if (holds.is_missing()) return std::nullopt;
    if (holds.is_true()) return when + 1;
  }
  return x.size() - 1;
}

/// (value, search, result, ..., default), where null equals null.
std::optional<std::size_t> decode(SqlValues x) {
  if (!x[0].is_null()) return branch(x);
  for (std::size_t search = 1; search + 1 < x.size(); search += 2) {
    if (x[search].is_absent()) return x[search].is_null() ? search + 1 : search;
  }
  return x.size() - 1;
}

Value extreme(const SqlSite& site, SqlValues x, NoValue*) {
  const Value* best = x.data();
  for (const Value& each : x) {
    const Value is_better = compared(site.operation.op, each, *best);
    if (is_better.is_missing()) return {};
    if (is_better.is_true()) best = &each;
  }
  return *best;
}

using enum SqlOperation::Notation;
constexpr auto operations = std::to_array<SqlOperation>({
    {"=", infix, Op::equal, &comparison, &sql_kernel::comparison},
    {"<>", infix, Op::not_equal, &comparison, &sql_kernel::comparison},
    {"<", infix, Op::less, &comparison, &sql_kernel::comparison},
    {"<=", infix, Op::less_equal, &comparison, &sql_kernel::comparison},
    {">", infix, Op::greater, &comparison, &sql_kernel::comparison},
    {">=", infix, Op::greater_equal, &comparison, &sql_kernel::comparison},
    {"in", infix, Op::in, &membership, &sql_kernel::membership},
    {"+", infix, Op::add, &arithmetic, &sql_kernel::arithmetic},
    {"-", infix, Op::subtract, &arithmetic, &sql_kernel::arithmetic},
    {"*", infix, Op::multiply, &arithmetic, &sql_kernel::arithmetic},
    {"/", infix, Op::divide, &arithmetic, &sql_kernel::arithmetic},
    {"%", infix, Op::remainder, &arithmetic, &sql_kernel::arithmetic},
    {"exact +", call, Op::add, &exact_arithmetic},
    {"exact -", call, Op::subtract, &exact_arithmetic},
    {"exact *", call, Op::multiply, &exact_arithmetic},
    {"exact %", call, Op::remainder, &exact_arithmetic},
    {"not", prefix, Op::equal, &negation, &sql_kernel::negation},
    {"least", call, Op::less, &extreme},
    {"greatest", call, Op::greater, &extreme},
    {"and", infix, Op::logical_and, &connective, &sql_kernel::connective, false},
    {"or", infix, Op::logical_or, &connective, &sql_kernel::connective, false},
    {"between", call, {}, &between, &sql_kernel::between, false},
    {"is distinct from", infix, Op::equal, &is_distinct, nullptr, false},
    {"is null", postfix, Op::equal, &is_null, &sql_kernel::is_null, false},
    {"is true", postfix, Op::equal, &is_true, &sql_kernel::is_true, false},
    {"condition", invisible, {}, &is_true, &sql_kernel::is_true, false},
    {"value", invisible, {}, &identity, &sql_kernel::identity, false},
    {"sort key", invisible, {}, &identity, &sql_kernel::identity, false},
    {"time", call, {}, &identity, &sql_kernel::identity, false},  // distinguishes a parsed column from the column
    {"number", call, {}, &number, &sql_kernel::number, false},
    {"boolean", call, {}, &boolean, nullptr, false},
    {"nullif", call, {}, &null_if, nullptr, false},
    {"try", call, {}, &or_null, nullptr, false},
    {"array", call, {}, &array, nullptr, false},
    {"keyed", call, {}, &keyed, nullptr, false},
    {.name = "decode", .is_strict = false, .choose = &decode},
    {.name = "coalesce", .is_strict = false, .choose = &coalesce},
    {.name = "case", .is_strict = false, .choose = &branch},
});

/// The types of the first values, each followed by the value if that is short.
std::string described(SqlValues values) {
  constexpr std::size_t values_max = 4, bytes_max = 60;
  std::vector<std::string> parts;
  for (const Value& value : values.first(std::min(values.size(), values_max))) {
    std::string& part = parts.emplace_back(data::interval_ns(value) ? "interval" : data::name(value.kind()));
    if (data::size_of(value).bytes > 100 * bytes_max) continue;
    std::string written;
    if (!value.is_absent()) write_literal(written += ' ', value);
    if (written.size() <= bytes_max) part += written;
  }
  return fmt::format("{}{}", fmt::join(parts, ", "), values.size() > values_max ? ", ..." : "");
}

std::string fault(std::string_view operation, SqlValues x) {
  if (operation == "cast")
    return fmt::format("cannot cast {} to {}{}", described(x.first(1)), x[1].as_text(),
                       x[0].is_number() && x.size() > 2 ? " of this size" : "");
  if (operation == "number" || operation == "boolean" || operation == "condition")
    return fmt::format("expected a {}, found {}", operation, described(x));
  return fmt::format("cannot apply `{}` to {}", operation, described(x));
}

bool is_time(const Value& value) {
  const Value& typed = data::for_calculation(value);
  if (typed.kind() != Kind::text) return typed.kind() == Kind::timestamp;
  return typed.as_text().find_first_not_of("0123456789") != std::string_view::npos &&
         read_written_time(typed.as_text()).has_value();
}

std::string_view remedy(const SqlOperation& operation, SqlValues x, catalog::NoValueCause cause) {
  if (cause == catalog::NoValueCause::division_by_zero) return "write `a / NULLIF(b, 0)`";
  if ((operation.name == "+" || operation.name == "-") && cause == catalog::NoValueCause::type_error &&
      std::ranges::any_of(x, is_time) && std::ranges::any_of(x, &Value::is_number))
    return "write an interval, as in `t + INTERVAL '1' DAY`";
  if (operation.name == "cast" && x[0].is_number() && x[1].as_text() == "timestamp")
    return "write TO_TIMESTAMP_LTZ(n, 0) for seconds since 1970, or TO_TIMESTAMP_LTZ(n, 3) for milliseconds";
  return "correct the value, or convert it with CAST or TRY_CAST";
}

}  // namespace sql_scalar
}  // namespace

data::Value SqlSite::apply(SqlValues values) const {
  if (operation.choose != nullptr) {
    const std::optional<std::size_t> chosen = operation.choose(values);
    return chosen ? values[*chosen] : data::Value();
  }
  if (operation.is_strict && std::ranges::any_of(values, [](const data::Value& each) { return each.is_absent(); }))
    return std::ranges::any_of(values, &data::Value::is_missing) ? data::Value() : data::Value::null();
  return operation.compute(*this, values, nullptr);
}

catalog::NoValue SqlSite::explain(SqlValues values, std::span<const catalog::NoValue> reasons) const {
  const std::size_t failed =
      operation.choose != nullptr
          ? operation.choose(values).value_or(values.size())
          : static_cast<std::size_t>(std::ranges::find_if(values, &data::Value::is_missing) - values.begin());
  if (failed < values.size()) return reasons[failed];
  catalog::NoValue why{catalog::NoValueCause::type_error, sql_scalar::fault(operation.name, values)};
  if (operation.compute != nullptr) static_cast<void>(operation.compute(*this, values, &why));
  why.text = with_default_hint(std::move(why.text), sql_scalar::remedy(operation, values, why.cause));
  return why;
}

const SqlOperation* find_sql_operation(std::string_view name) {
  const auto* const found = std::ranges::find(sql_scalar::operations, name, &SqlOperation::name);
  return found == sql_scalar::operations.end() ? nullptr : found;
}

SqlOperation sql_function_call(std::string_view name) {
  auto* kernel = &sql_kernel::function;
  if (name == "cast" || name == "try_cast") kernel = &sql_kernel::cast;
  if (name == "decimal") kernel = &sql_kernel::decimal;
  if (name == "substring") kernel = &sql_kernel::substring;
  return {.name = name, .compute = &sql_scalar::function, .kernel = kernel};
}

}  // namespace varpulis::expr
