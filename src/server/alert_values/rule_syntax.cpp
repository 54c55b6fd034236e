#include "server/alert_values/rule_syntax.h"

#include <algorithm>
#include <array>

#include "catalog/sql_names.h"

namespace varpulis::server::alert_values {
namespace {

std::string_view spelling_of(vpl::BinaryOperator op) {
  using enum vpl::BinaryOperator;
  switch (op) {
    case logical_or: return "or";
    case logical_and: return "and";
    case equal: return "==";
    case less: return "<";
    case less_equal: return "<=";
    case greater: return ">";
    case greater_equal: return ">=";
    case add: return "+";
    case subtract: return "-";
    case multiply: return "*";
    case divide: return "/";
    default: return "other";
  }
}

std::string_view spelling_of(vpl::UnaryOperator op) {
  if (op == vpl::UnaryOperator::negate) return "-";
  return op == vpl::UnaryOperator::logical_not ? "not" : "other";
}

Operation operation_of_call(const vpl::CallExpression& call) {
  const auto* const callee = std::get_if<vpl::NameExpression>(&call.callee->node);
  Operation operation{.name = callee == nullptr ? "other" : catalog::without_sql_prefix(callee->name)};
  if (operation.name == "=") operation.name = "==";
  if (constexpr std::string_view exact = "exact "; operation.name.starts_with(exact))
    operation.name.remove_prefix(exact.size());
  if (const auto* const method = std::get_if<vpl::Member>(&call.callee->node))
    operation.operands.push_back(method->object.get());
  for (const vpl::Argument& each : call.arguments) {
    if (each.value) operation.operands.push_back(each.value.get());
  }
  return operation;
}

Expressions children_of(const vpl::Expression& expression) {
  const vpl::Expression::Node& node = expression.node;
  if (const auto* const member = std::get_if<vpl::Member>(&node)) return {member->object.get()};
  if (const auto* const index = std::get_if<vpl::Index>(&node)) return {index->object.get(), index->index.get()};
  if (const auto* const slice = std::get_if<vpl::Slice>(&node)) return {slice->object.get()};
  if (const auto* const test = std::get_if<vpl::IsNull>(&node)) return {test->operand.get()};
  if (const auto* const choice = std::get_if<vpl::Conditional>(&node))
    return {choice->condition.get(), choice->then.get(), choice->otherwise.get()};
  const auto* const text = std::get_if<vpl::FormattedText>(&node);
  if (text == nullptr) return operation_of(expression).operands;
  Expressions values;
  for (const vpl::TextPart& part : text->parts) {
    if (part.value) values.push_back(part.value.get());
  }
  return values;
}

bool converts_to_float(const Operation& call) {
  constexpr std::array<std::string_view, 4> conversions{"float", "to_float", "try_float", "number"};
  if (call.name != "cast" || call.operands.size() != 2)
    return call.operands.size() == 1 && std::ranges::count(conversions, call.name) > 0;
  const auto* const type = std::get_if<vpl::TextLiteral>(&call.operands.back()->node);
  return type != nullptr && type->value == "double";
}

}  // namespace

Operation operation_of(const vpl::Expression& expression) {
  const vpl::Expression::Node& node = expression.node;
  if (const auto* const binary = std::get_if<vpl::Binary>(&node))
    return {spelling_of(binary->op), {binary->left.get(), binary->right.get()}};
  if (const auto* const unary = std::get_if<vpl::Unary>(&node)) return {spelling_of(unary->op), {unary->operand.get()}};
  if (const auto* const call = std::get_if<vpl::CallExpression>(&node)) return operation_of_call(*call);
  const auto* const list = std::get_if<vpl::ArrayLiteral>(&node);
  if (list == nullptr) return {};
  Operation array{.name = "array"};
  array.operands.reserve(list->elements.size());
  for (const vpl::Expression& each : list->elements) array.operands.push_back(&each);
  return array;
}

const vpl::Expression& unwrapped(const vpl::Expression& expression) {
  const Operation call = operation_of(expression);
  const bool passes =
      call.operands.size() == 1 && (call.name == "condition" || call.name == "value" || call.name == "result");
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): callers pass nodes of the syntax tree
  return passes ? unwrapped(*call.operands.front()) : expression;
}

const vpl::Expression& as_measure(const vpl::Expression& expression) {
  const vpl::Expression& inner = unwrapped(expression);
  const Operation call = operation_of(inner);
  return converts_to_float(call) ? as_measure(*call.operands.front()) : inner;
}

std::vector<std::string_view> path_of(const vpl::Expression& expression) {
  const vpl::Expression::Node& node = unwrapped(expression).node;
  if (const auto* const name = std::get_if<vpl::NameExpression>(&node)) return {name->name};
  const auto* const member = std::get_if<vpl::Member>(&node);
  if (member == nullptr) return {};
  std::vector<std::string_view> path = path_of(*member->object);
  if (!path.empty()) path.emplace_back(member->name.text);
  return path;
}

void add_paths(const vpl::Expression& expression, Expressions& to) {
  if (!path_of(expression).empty()) return to.push_back(&expression);
  for (const vpl::Expression* const child : children_of(expression)) add_paths(*child, to);
}

void add_lookup_keys(const vpl::Expression& expression, Expressions& to) {
  if (const auto* const index = std::get_if<vpl::Index>(&expression.node)) return to.push_back(index->index.get());
  for (const vpl::Expression* const child : children_of(expression)) add_lookup_keys(*child, to);
}

bool reads_previous(const vpl::Expression& expression) {
  return operation_of(expression).name == "prev" ||
         std::ranges::any_of(children_of(expression), [](const auto* child) { return reads_previous(*child); });
}

const vpl::Expression* argument_of(const vpl::Call& call, std::string_view name) {
  for (const vpl::Argument& each : call.arguments) {
    if (each.name && each.name->text == name) return each.value.get();
  }
  return nullptr;
}

}  // namespace varpulis::server::alert_values
