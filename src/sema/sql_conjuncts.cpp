#include "sema/sql_conjuncts.h"

#include <algorithm>
#include <array>

#include "catalog/sql_names.h"
#include "expr/sql_operation.h"
#include "sema/lower_expression.h"

namespace varpulis::sema {
namespace {

/// A call of a SQL operation; the name is empty for other expressions.
struct SqlCall {
  std::string_view name;
  std::vector<const vpl::Expression*> operands;
};

SqlCall as_sql_call(const vpl::Expression& expression) {
  const auto* const call = std::get_if<vpl::CallExpression>(&expression.node);
  const auto* const callee = call == nullptr ? nullptr : std::get_if<vpl::NameExpression>(&call->callee->node);
  if (callee == nullptr || !callee->name.starts_with(catalog::sql_prefix)) return {};
  SqlCall result{.name = catalog::without_sql_prefix(callee->name), .operands = {}};
  for (const vpl::Argument& each : call->arguments) result.operands.push_back(each.value.get());
  return result;
}

/// Null: the predicate tests several values.
const vpl::Expression* tested_value(const vpl::Expression& predicate) {
  const SqlCall call = as_sql_call(predicate);
  if (call.name.empty()) return &predicate;
  if (call.operands.empty() || call.name == "or" || call.name == "and" || call.name == "case") return nullptr;
  const vpl::Expression& first = *call.operands.front();
  if (call.name == "not") return tested_value(first);
  // ILIKE adds LOWER, which the text does not show.
  const SqlCall inner = as_sql_call(first);
  if (inner.name == "lower" && inner.operands.front()->at == first.at) return inner.operands.front();
  return is_sql_constant(first) ? nullptr : &first;
}

void collect_sql_conjuncts(const vpl::Expression& condition, std::vector<SqlConjunct>& to) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 7> comparisons{
      {{"=", "=="}, {"<>", "!="}, {"<", "<"}, {"<=", "<="}, {">", ">"}, {">=", ">="}, {"between", "between"}}};
  SqlCall call = as_sql_call(condition);
  if (call.name == "and") {
    for (const vpl::Expression* const operand : call.operands) collect_sql_conjuncts(*operand, to);
    return;
  }
  SqlConjunct& conjunct = to.emplace_back();
  conjunct.whole = &condition;
  for (const auto& [name, comparison] : comparisons) {
    if (name == call.name) conjunct.comparison = comparison;
  }
  if (!conjunct.comparison.empty()) conjunct.operands = std::move(call.operands);
  else if (const vpl::Expression* const value = tested_value(condition)) conjunct.operands = {value};
}

}  // namespace

std::vector<SqlConjunct> sql_conjuncts(const vpl::Expression& condition) {
  std::vector<SqlConjunct> found;
  if (const SqlCall call = as_sql_call(condition); call.name == "condition")
    collect_sql_conjuncts(*call.operands.front(), found);
  return found;
}

bool is_sql_constant(const vpl::Expression& expression) {
  const SqlCall call = as_sql_call(expression);
  if (!call.name.empty()) {
    return !call.operands.empty() &&
           std::ranges::all_of(call.operands, [](const vpl::Expression* each) { return is_sql_constant(*each); });
  }
  const auto& node = expression.node;
  return !std::holds_alternative<vpl::NameExpression>(node) && !std::holds_alternative<vpl::Member>(node) &&
         !std::holds_alternative<vpl::CallExpression>(node) && !std::holds_alternative<vpl::Binary>(node);
}

void add_sql_conjunct(Analysis& analysis, Scope& scope, const SqlConjunct& conjunct, catalog::Conjuncts& to) {
  const auto apply = [](std::string_view name, std::vector<catalog::ExpressionPtr> operands) {
    return expr::sql_operation(*expr::find_sql_operation(name), std::move(operands));
  };
  std::vector<catalog::ExpressionPtr> operands;
  operands.reserve(conjunct.operands.size());
  for (const vpl::Expression* const each : conjunct.operands)
    operands.push_back(lower(analysis, scope, *each).expression);
  const auto add = [&](catalog::ExpressionPtr test, std::string_view comparison, std::size_t right) {
    catalog::Conjunct& added = to.emplace_back();
    added.at = conjunct.whole->at;
    added.holds = apply("condition", {std::move(test)});
    added.text = added.holds->text();
    added.comparison = comparison;
    if (!operands.empty()) added.left = operands.front();
    if (right < operands.size()) added.right = operands[right];
  };
  if (conjunct.comparison != "between")
    return add(lower(analysis, scope, *conjunct.whole).expression, conjunct.comparison, 1);
  add(apply(">=", {operands[0], operands[1]}), ">=", 1);
  add(apply("<=", {operands[0], operands[2]}), "<=", 2);
}

}  // namespace varpulis::sema
