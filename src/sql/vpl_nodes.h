#pragma once
// Builders of VPL syntax nodes. Their spans refer to the SQL text.
#include <utility>

#include "vpl/ast.h"

namespace varpulis::sql::nodes {

/// A vector of move-only nodes, which an initializer list cannot hold.
template <typename Node, typename... Others>
[[nodiscard]] std::vector<Node> list(Node first, Others... others) {
  std::vector<Node> all;
  all.reserve(1 + sizeof...(others));
  all.push_back(std::move(first));
  (all.push_back(std::move(others)), ...);
  return all;
}

[[nodiscard]] vpl::ExpressionPtr boxed(vpl::Expression value);

[[nodiscard]] vpl::Expression null(SourceSpan at);
[[nodiscard]] vpl::Expression boolean(bool value, SourceSpan at);
[[nodiscard]] vpl::Expression integer(std::int64_t value, SourceSpan at);
[[nodiscard]] vpl::Expression text(std::string value, SourceSpan at);
[[nodiscard]] vpl::Expression duration(std::uint64_t ns, SourceSpan at);
[[nodiscard]] vpl::Expression name(std::string spelling, SourceSpan at, bool any_case = false);
/// `object?.field`
[[nodiscard]] vpl::Expression member(vpl::Expression object, vpl::Name field, SourceSpan at);
[[nodiscard]] vpl::Expression array(std::vector<vpl::Expression> elements, SourceSpan at);
/// Follows the rules of VPL, not those of SQL.
[[nodiscard]] vpl::Expression binary(vpl::BinaryOperator op, vpl::Expression left, vpl::Expression right,
                                     SourceSpan at);
[[nodiscard]] vpl::Expression call(std::string function, std::vector<vpl::Expression> arguments, SourceSpan at);

[[nodiscard]] vpl::Argument argument(vpl::Expression value);
/// `label: value`
[[nodiscard]] vpl::Argument argument(std::string label, vpl::Expression value);
/// `.op(arguments)`
[[nodiscard]] vpl::Call operator_call(std::string op, std::vector<vpl::Argument> arguments, SourceSpan at);

}  // namespace varpulis::sql::nodes
