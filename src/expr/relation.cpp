// Comparison, membership and logic on single values (arithmetic.h).
#include <cmath>

#include "data/compare.h"
#include "data/typed_text.h"
#include "expr/arithmetic.h"
#include "expr/operand_error.h"

namespace varpulis::expr {
namespace {

using catalog::NoValue;
using catalog::NoValueCause;
using data::Kind;
using data::Value;

bool is_nan(const Value& value) { return value.kind() == Kind::real && std::isnan(value.as_real()); }

bool is_boolean(const Value& value) { return value.kind() == Kind::boolean; }

Value not_boolean(const char* text, const Value& a, const Value& b, NoValue* why) {
  if (why != nullptr && !a.is_missing() && !b.is_missing()) {
    const Value& culprit = is_boolean(a) ? b : a;
    *why = operand_error(fmt::format("`{}` requires booleans, found {}", text, name(culprit.kind())),
                         "write a comparison, such as `x > 0`", culprit.is_null());
  }
  return {};
}

/// Whether a side is an amount that is compared by its number. What may be a code is only ordered by it, and only beside a number.
bool compares_amounts(BinaryOperator op, const Value& a, const Value& b) {
  if (a.as_amount() == nullptr && b.as_amount() == nullptr) return false;
  const auto counts = [](const Value& side) { return side.is_number() || (side.as_amount() != nullptr && !side.as_amount()->may_be_code); };
  const bool is_order = op != BinaryOperator::equal && op != BinaryOperator::not_equal;
  return (counts(a) && counts(b)) || (is_order && (a.is_number() || b.is_number()));
}

Value compare_amounts(BinaryOperator op, const Value& a, const Value& b, NoValue* why) {
  if (!data::differ_in_unit(a, b)) return compare(op, data::for_calculation(a), data::for_calculation(b), why);
  if (op == BinaryOperator::equal || op == BinaryOperator::not_equal) return Value::boolean(op == BinaryOperator::not_equal);
  if (why != nullptr)
    *why = {NoValueCause::type_error,
            fmt::format("`{}` and `{}` have different units. Hint: use float(...) to strip the units", a.as_text(),
                        b.as_text())};
  return {};
}

}  // namespace

Value compare(BinaryOperator op, const Value& a, const Value& b, NoValue* why) {
  if (a.is_missing() || b.is_missing()) return {};
  const bool is_typed = data::is_typed_text(a) || data::is_typed_text(b);
  if (!is_typed && compares_amounts(op, a, b)) return compare_amounts(op, a, b, why);
  if (op == BinaryOperator::equal || op == BinaryOperator::not_equal)
    return Value::boolean((is_typed ? data::equal_typed(a, b) : data::equal(a, b)) == (op == BinaryOperator::equal));
  const bool or_equal = op == BinaryOperator::less_equal || op == BinaryOperator::greater_equal;
  const std::partial_ordering order = is_typed ? data::order_typed(a, b) : data::order(a, b);
  if (order == std::partial_ordering::unordered) {
    if (a.is_number() && b.is_number()) return Value::boolean(or_equal && is_nan(a) && is_nan(b));
    if (why != nullptr)
      *why = {NoValueCause::type_error, fmt::format("cannot order {} and {}", name(a.kind()), name(b.kind())),
              a.is_null() || b.is_null()};
    return {};
  }
  if (order == 0) return Value::boolean(or_equal);
  return Value::boolean((order < 0) == (op == BinaryOperator::less || op == BinaryOperator::less_equal));
}

Value contains(const Value& a, const Value& b, NoValue* why) {
  if (a.is_missing() || b.is_missing()) return {};
  if (b.kind() == Kind::array) {
    const data::Array& elements = b.as_array();
    return Value::boolean(
        std::any_of(elements.begin(), elements.end(), [&](const Value& x) { return compare(BinaryOperator::equal, a, x).is_true(); }));
  }
  if (a.kind() == Kind::text && b.kind() == Kind::map) return Value::boolean(b.as_map().find(a.as_text()) != nullptr);
  if (a.kind() == Kind::text && b.kind() == Kind::text)
    return Value::boolean(b.as_text().find(a.as_text()) != std::string_view::npos);
  if (why != nullptr)
    *why = operand_error(fmt::format("cannot look for {} in {}", name(a.kind()), name(b.kind())),
                         "use `in` to find any value in an array, or a string in a map or a string",
                         a.is_null() || b.is_null());
  return {};
}

Value logical_and(const Value& a, const Value& b, NoValue* why) {
  if (a.is_false() || b.is_false()) return Value::boolean(false);
  if (a.is_true() && b.is_true()) return Value::boolean(true);
  return not_boolean("and", a, b, why);
}

Value logical_or(const Value& a, const Value& b, NoValue* why) {
  if (a.is_true() || b.is_true()) return Value::boolean(true);
  if (a.is_false() && b.is_false()) return Value::boolean(false);
  return not_boolean("or", a, b, why);
}

Value logical_not(const Value& a, NoValue* why) {
  return is_boolean(a) ? Value::boolean(!a.as_boolean()) : not_boolean("not", a, a, why);
}

BinaryOperator mirrored(BinaryOperator op) {
  switch (op) {
    case BinaryOperator::less: return BinaryOperator::greater;
    case BinaryOperator::less_equal: return BinaryOperator::greater_equal;
    case BinaryOperator::greater: return BinaryOperator::less;
    case BinaryOperator::greater_equal: return BinaryOperator::less_equal;
    default: return op;
  }
}

}  // namespace varpulis::expr
