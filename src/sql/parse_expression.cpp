// Operators, from the tightest to the loosest.
#include "sql/parser.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

/// The operation that ends at the last token taken.
Expression parsed_operation(const TokenCursor& in, std::string op, std::vector<Expression> operands) {
  const SourceSpan at = in.since(operands.front().at);
  return {.kind = Expression::Kind::operation, .at = at, .text = std::move(op), .operands = std::move(operands)};
}

Expression parsed_call(const TokenCursor& in, std::string function, std::vector<Expression> operands) {
  Expression call = parsed_operation(in, std::move(function), std::move(operands));
  call.kind = Expression::Kind::call;
  return call;
}

template <typename Rule>
Expression parse_prefixed(TokenCursor& in, std::string op, Rule operand) {
  const SourceSpan first = in.take().at;
  Expression result = parsed_operation(in, std::move(op), nodes::list(in.nested(operand)));
  result.at = in.since(first);
  return result;
}

bool allows_height(TokenCursor& in, std::size_t height) {
  return in.check_limit(height, expression_height_max, "chained operators");
}

std::size_t syntax_height(const Expression& expression) {
  std::size_t height = expression.path.size();
  for (const Expression& operand : expression.operands) height = std::max(height, syntax_height(operand) + 1);
  return height;
}

Expression parse_subscript(TokenCursor& in, Expression value) {
  Expression index{.kind = Expression::Kind::string, .at = in.peek().at};
  if (in.take().text == ".") {
    index.text = in.name("a member name").text;
  } else {
    index = parse_expression(in);
    in.expect("]");
  }
  return parsed_operation(in, "SUBSCRIPT", nodes::list(std::move(value), std::move(index)));
}

Expression parse_unary(TokenCursor& in) {
  if (in.at("-")) return parse_prefixed(in, "NEGATE", parse_unary);
  if (in.accept("+")) return in.nested(parse_unary);
  Expression value = parse_operand(in);
  for (std::size_t height = 1; in.at_any({"[", ".", "::"}) && allows_height(in, height); ++height)
    value = in.accept("::") ? parse_cast_type(in, std::move(value)) : parse_subscript(in, std::move(value));
  if (!in.accept("AT TIME ZONE")) return value;
  return parsed_call(in, "AT_TIMEZONE", nodes::list(std::move(value), in.nested(parse_operand)));
}

template <typename Rule>
Expression parse_chain(TokenCursor& in, std::initializer_list<std::string_view> operators, Rule operand) {
  Expression left = operand(in);
  for (std::size_t height = 1; in.at_any(operators) && allows_height(in, height); ++height) {
    const std::string& op = in.take().text;
    left = parsed_operation(in, op, nodes::list(std::move(left), operand(in)));
  }
  return left;
}

Expression parse_product(TokenCursor& in) { return parse_chain(in, {"*", "/", "%"}, parse_unary); }
Expression parse_sum(TokenCursor& in) { return parse_chain(in, {"+", "-"}, parse_product); }

/// After IS or IS NOT.
Expression parse_is(TokenCursor& in, Expression value) {
  if (in.accept("DISTINCT FROM"))
    return parsed_operation(in, "IS DISTINCT FROM", nodes::list(std::move(value), parse_value(in)));
  if (!in.at_any({"NULL", "UNKNOWN", "TRUE", "FALSE"})) in.fail_expected("NULL, TRUE, FALSE or DISTINCT FROM");
  const std::string& word = in.take().text;
  return parsed_operation(in, word == "UNKNOWN" ? "IS NULL" : "IS " + word, nodes::list(std::move(value)));
}

/// At IN, BETWEEN, LIKE, ILIKE or a comparison operator.
Expression parse_comparison(TokenCursor& in, Expression value) {
  const std::string& op = in.take().text;
  in.reject_any({"ANY (", "SOME (", "ALL ("}, "use IN with a list of values");
  std::vector<Expression> operands = nodes::list(std::move(value));
  if (op == "IN") {
    in.expect("(");
    std::ranges::move(in.list(parse_expression, SIZE_MAX), std::back_inserter(operands));
    in.expect(")");
  } else {
    operands.push_back(parse_value(in));
  }
  if (op == "BETWEEN") in.expect("AND");
  if (op == "BETWEEN" || (op.ends_with("LIKE") && in.accept("ESCAPE"))) operands.push_back(parse_value(in));
  return parsed_operation(in, op, std::move(operands));
}

/// At SIMILAR TO, RLIKE or REGEXP.
Expression parse_pattern_test(TokenCursor& in, Expression value) {
  const bool is_similar = in.accept("SIMILAR TO");
  if (!is_similar) in.take();
  std::vector<Expression> operands = nodes::list(std::move(value), parse_value(in));
  if (is_similar && in.accept("ESCAPE")) operands.push_back(parse_value(in));
  return parsed_call(in, is_similar ? "SIMILAR_TO" : "REGEXP_LIKE", std::move(operands));
}

Expression parse_predicate(TokenCursor& in) {
  if (in.at("NOT")) return parse_prefixed(in, "NOT", parse_predicate);
  const auto negated_if = [&](bool is_negated, Expression test) {
    return is_negated ? parsed_operation(in, "NOT", nodes::list(std::move(test))) : std::move(test);
  };
  Expression value = parse_value(in);
  const bool has_not = in.accept("NOT");
  if (in.at_any({"SIMILAR TO", "RLIKE", "REGEXP"}))
    value = negated_if(has_not, parse_pattern_test(in, std::move(value)));
  else if (in.at_any({"IN", "BETWEEN", "LIKE", "ILIKE"}) || (!has_not && in.at_any({"=", "<>", "<", "<=", ">", ">="})))
    value = negated_if(has_not, parse_comparison(in, std::move(value)));
  else if (has_not) in.fail_expected("IN, BETWEEN or LIKE");
  if (!in.accept("IS")) return value;
  const bool is_not = in.accept("NOT");
  return negated_if(is_not, parse_is(in, std::move(value)));
}

template <typename Rule>
Expression parse_logical(TokenCursor& in, std::string_view op, Rule operand) {
  Expression first = operand(in);
  if (!in.at(op)) return first;
  std::vector<Expression> operands = nodes::list(std::move(first));
  while (in.accept(op) && in.check_limit(operands.size() + 1, list_items_max, "chained conditions"))
    operands.push_back(operand(in));
  return parsed_operation(in, std::string(op), std::move(operands));
}

Expression parse_and(TokenCursor& in) { return parse_logical(in, "AND", parse_predicate); }
Expression parse_or(TokenCursor& in) { return parse_logical(in, "OR", parse_and); }

}  // namespace

Expression parse_value(TokenCursor& in) {
  Expression value = parse_chain(in, {"||"}, parse_sum);
  if (!in.has_failed()) allows_height(in, syntax_height(value));
  return value;
}

Expression parse_expression(TokenCursor& in) { return in.nested(parse_or); }

SortKey parse_sort_key(TokenCursor& in) {
  SortKey key{.value = parse_expression(in)};
  key.is_descending = !in.accept("ASC") && in.accept("DESC");
  key.has_nulls_first = !in.accept("NULLS LAST") && in.accept("NULLS FIRST");
  return key;
}

}  // namespace varpulis::sql
