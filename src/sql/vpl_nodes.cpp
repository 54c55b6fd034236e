#include "sql/vpl_nodes.h"

#include "base/time.h"

namespace varpulis::sql::nodes {

vpl::ExpressionPtr boxed(vpl::Expression value) { return std::make_unique<vpl::Expression>(std::move(value)); }

vpl::Expression null(SourceSpan at) { return {vpl::NullLiteral{}, at}; }
vpl::Expression boolean(bool value, SourceSpan at) { return {vpl::BoolLiteral{value}, at}; }
vpl::Expression integer(std::int64_t value, SourceSpan at) { return {vpl::IntegerLiteral{value}, at}; }
vpl::Expression text(std::string value, SourceSpan at) { return {vpl::TextLiteral{std::move(value)}, at}; }

vpl::Expression duration(std::uint64_t ns, SourceSpan at) {
  return {vpl::DurationLiteral{ns, std::to_string(ns) + "ns"}, at};
}

vpl::Expression name(std::string spelling, SourceSpan at, bool any_case) {
  return {vpl::NameExpression{std::move(spelling), any_case}, at};
}

vpl::Expression member(vpl::Expression object, vpl::Name field, SourceSpan at) {
  return {vpl::Member{.object = boxed(std::move(object)), .name = std::move(field), .null_safe = true}, at};
}

vpl::Expression array(std::vector<vpl::Expression> elements, SourceSpan at) {
  return {vpl::ArrayLiteral{std::move(elements)}, at};
}

vpl::Expression binary(vpl::BinaryOperator op, vpl::Expression left, vpl::Expression right, SourceSpan at) {
  return {vpl::Binary{op, boxed(std::move(left)), boxed(std::move(right)), at}, at};
}

vpl::Expression call(std::string function, std::vector<vpl::Expression> arguments, SourceSpan at) {
  vpl::CallExpression node{boxed(name(std::move(function), at)), {}};
  for (vpl::Expression& each : arguments) node.arguments.push_back(argument(std::move(each)));
  return {std::move(node), at};
}

vpl::Argument argument(vpl::Expression value) {
  vpl::Argument result;
  result.at = value.at;
  result.value = boxed(std::move(value));
  return result;
}

vpl::Argument argument(std::string label, vpl::Expression value) {
  vpl::Argument result = argument(std::move(value));
  result.name = vpl::Name{std::move(label), result.at};
  return result;
}

vpl::Call operator_call(std::string op, std::vector<vpl::Argument> arguments, SourceSpan at) {
  return {.name = {std::move(op), at}, .as_type = std::nullopt, .arguments = std::move(arguments), .at = at};
}

}  // namespace varpulis::sql::nodes
