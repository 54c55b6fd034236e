#include "sql/join_condition.h"

#include <ranges>

#include "base/time.h"

namespace varpulis::sql {
namespace {

constexpr std::int64_t bound_ns_max = 36'500 * ns_per_day;

/// A value plus intervals.
struct ShiftedValue {
  const Expression* value = nullptr;
  std::int64_t ns = 0;
  bool has_interval = false;
};

ShiftedValue without_intervals(const Expression& sum) {
  const auto is_fixed = [](const Expression& each) {
    return each.kind == Expression::Kind::interval && each.text != "MONTH" && std::abs(each.amount) <= bound_ns_max;
  };
  if (sum.kind != Expression::Kind::operation || !is_among(sum.text, {"+", "-"})) return {&sum};
  const bool is_first = sum.text == "+" && is_fixed(sum.operands[0]);
  if (!is_first && !is_fixed(sum.operands[1])) return {&sum};
  const ShiftedValue rest = without_intervals(sum.operands[is_first ? 1 : 0]);
  const std::int64_t ns = rest.ns + sum.operands[is_first ? 0 : 1].amount * (sum.text == "+" ? 1 : -1);
  return std::abs(ns) > bound_ns_max ? ShiftedValue{&sum} : ShiftedValue{rest.value, ns, true};
}

/// The bounds on the difference of one pair of values.
struct BoundsOfPair {
  const Expression *left = nullptr, *right = nullptr;
  std::optional<std::int64_t> low = {}, high = {};
  bool has_interval = false;
  std::vector<std::size_t> conditions = {};

  /// `right - left op ns`
  void narrow(std::string_view op, std::int64_t ns) {
    if (op != "<" && op != "<=") low = std::max(low.value_or(INT64_MIN), op == ">" ? ns + 1 : ns);
    if (op != ">" && op != ">=") high = std::min(high.value_or(INT64_MAX), op == "<" ? ns - 1 : ns);
  }
};

std::string mirrored(std::string op) {
  if (op != "=") op[0] = op[0] == '<' ? '>' : '<';
  return op;
}

std::vector<Expression> without_between(std::vector<Expression> conditions) {
  std::vector<Expression> result;
  for (Expression& each : conditions) {
    if (each.kind != Expression::Kind::operation || each.text != "BETWEEN") {
      result.push_back(std::move(each));
      continue;
    }
    result.push_back(operation_of(">=", {each.operands[0], each.operands[1]}));
    result.push_back(operation_of("<=", {each.operands[0], each.operands[2]}));
  }
  return result;
}

}  // namespace

JoinSides JoinAnalysis::sides_of(const Expression& expression) const {
  bool has_left = false, has_right = false, has_unknown = false;
  walk(expression, [&](const Expression& each) {
    has_unknown = has_unknown || each.over || is_aggregate(each);
    if (each.kind != Expression::Kind::column) return true;
    const RowResolver rows = left_.rows();
    const bool is_right = is_right_(each),
               is_left = is_right ? rows.known_column(each) != nullptr : rows.can_resolve(each);
    has_left = has_left || is_left;
    has_right = has_right || is_right;
    has_unknown = has_unknown || is_left == is_right;
    return true;
  });
  if (has_unknown) return JoinSides::unknown;
  if (has_left) return has_right ? JoinSides::both : JoinSides::left;
  return has_right ? JoinSides::right : JoinSides::none;
}

JoinCondition JoinAnalysis::divide(std::vector<Expression> conditions, const Chain* right) const {
  JoinCondition result;
  conditions = without_between(std::move(conditions));
  if (right != nullptr) result.bounds = take_bounds(conditions, *right);
  for (Expression& each : conditions) {
    const JoinSides sides = sides_of(each);
    const bool is_equality = sides == JoinSides::both && each.kind == Expression::Kind::operation && each.text == "=";
    const JoinSides first = is_equality ? sides_of(each.operands[0]) : JoinSides::both;
    if (first != JoinSides::both && sides_of(each.operands[1]) != JoinSides::both) {
      const std::size_t left = first == JoinSides::left ? 0 : 1;
      result.keys.push_back({std::move(each.operands[left]), std::move(each.operands[1 - left])});
    } else if (sides == JoinSides::left || sides == JoinSides::none) {
      result.of_left.push_back(std::move(each));
    } else {
      (sides == JoinSides::right ? result.of_right : result.of_both).push_back(std::move(each));
    }
  }
  return result;
}

std::optional<JoinCondition::TimeBounds> JoinAnalysis::take_bounds(std::vector<Expression>& conditions,
                                                                   const Chain& right) const {
  std::vector<BoundsOfPair> pairs;
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    const Expression& condition = conditions[i];
    if (condition.kind != Expression::Kind::operation || !is_among(condition.text, {"=", "<", "<=", ">", ">="}))
      continue;
    const bool starts_right = sides_of(condition.operands[0]) == JoinSides::right;
    const ShiftedValue a = without_intervals(condition.operands[starts_right ? 1 : 0]);
    const ShiftedValue b = without_intervals(condition.operands[starts_right ? 0 : 1]);
    if (sides_of(*a.value) != JoinSides::left || sides_of(*b.value) != JoinSides::right) continue;
    const auto known = std::ranges::find_if(pairs, [&](const BoundsOfPair& each) {
      return left_.rows().is_same(*each.left, *a.value) && right.rows().is_same(*each.right, *b.value);
    });
    BoundsOfPair& pair = known != pairs.end() ? *known : pairs.emplace_back(BoundsOfPair{a.value, b.value});
    pair.narrow(starts_right ? condition.text : mirrored(condition.text), a.ns - b.ns);
    pair.has_interval = pair.has_interval || a.has_interval || b.has_interval;
    pair.conditions.push_back(i);
  }
  // Without an interval, nothing shows that the columns of undeclared tables are times.
  std::erase_if(pairs, [&](const BoundsOfPair& each) {
    if (!each.low || !each.high || *each.low > *each.high) return true;
    return each.has_interval ? !left_.can_use_time(*each.left) || !right.can_use_time(*each.right)
                             : !left_.is_time_attribute(*each.left) || !right.is_time_attribute(*each.right);
  });
  const auto wait = [&](const BoundsOfPair& each) { return left_.rows().lineage(*each.left).time_shift.value_or(0); };
  const auto best = std::ranges::min_element(pairs, {}, wait);
  if (best == pairs.end()) return std::nullopt;
  JoinCondition::TimeBounds bounds{*best->left, *best->right, best->low.value_or(0), best->high.value_or(0), {}};
  for (const std::size_t i : std::views::reverse(best->conditions)) {
    bounds.conditions.push_back(std::move(conditions[i]));
    conditions.erase(conditions.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return bounds;
}

}  // namespace varpulis::sql
