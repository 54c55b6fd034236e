// Literals, columns, CASE and function calls.
#include "sql/dialects.h"
#include "sql/parser.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

Expression take_as(TokenCursor& in, Expression::Kind kind) {
  const Token& token = in.take();
  return {.kind = kind, .at = token.at, .text = token.text};
}

Expression parse_keyword(TokenCursor& in, std::string_view what) {
  if (!in.at(Token::Kind::word)) in.fail_expected(what);
  return take_as(in, Expression::Kind::string);
}

Expression parse_column(TokenCursor& in) {
  Expression column{.kind = Expression::Kind::column};
  do {
    if (in.accept("*")) column.kind = Expression::Kind::star;
    else column.path.push_back(in.name("a column name"));
  } while (column.kind == Expression::Kind::column && in.accept("."));
  return column;
}

Expression parse_case(TokenCursor& in) {
  Expression result{.kind = Expression::Kind::operation, .text = in.at("WHEN") ? "CASE" : "SIMPLE CASE"};
  if (!in.at("WHEN")) result.operands.push_back(parse_expression(in));
  do {
    in.expect("WHEN");
    result.operands.push_back(parse_expression(in));
    in.expect("THEN");
    result.operands.push_back(parse_expression(in));
  } while (in.at("WHEN") && in.check_limit(result.operands.size() / 2 + 1, expression_height_max, "CASE branches"));
  result.operands.push_back(in.accept("ELSE") ? parse_expression(in) : Expression{.at = in.peek().at});
  in.expect("END");
  return result;
}

Expression parse_array(TokenCursor& in) {
  Expression array{.kind = Expression::Kind::operation, .text = "ARRAY"};
  if (!in.at("]")) array.operands = in.list(parse_expression, SIZE_MAX);
  in.expect("]");
  return array;
}

void parse_trim_arguments(TokenCursor& in, Expression& call) {
  if (in.accept("LEADING")) call.text = "LTRIM";
  else if (in.accept("TRAILING")) call.text = "RTRIM";
  else in.accept("BOTH");
  if (!in.at("FROM")) call.operands = in.list(parse_expression);
  if (in.accept("FROM")) call.operands.insert(call.operands.begin(), parse_expression(in));
}

/// The rest of DATE_ADD(t, INTERVAL n DAY) and its relatives, whose `n` is any expression.
void parse_added_interval(TokenCursor& in, Expression& call) {
  in.expect(", INTERVAL");
  Expression amount = parse_expression(in);
  if (const SourceSpan at = amount.at; call.text.ends_with("SUB"))
    amount = {
        .kind = Expression::Kind::operation, .at = at, .text = "NEGATE", .operands = nodes::list(std::move(amount))};
  call.operands = nodes::list(parse_keyword(in, "a time unit"), std::move(amount), std::move(call.operands.front()));
  call.text = "DATE_ADD";
}

void parse_date_add_arguments(TokenCursor& in, Expression& call) {
  call.operands.push_back(parse_expression(in));
  const bool is_literal = in.at(Token::Kind::string, in.at_any({"+", "-"}, 2) ? 3 : 2);
  if (in.at(", INTERVAL") && !is_literal && !in.at(",", 2)) return parse_added_interval(in, call);
  if (in.accept(",")) std::ranges::move(in.list(parse_expression), std::back_inserter(call.operands));
}

bool at_leading_unit(const TokenCursor& in, std::string_view function) {
  return is_among(function, {"TIMESTAMPADD", "TIMESTAMPDIFF", "DATE_ADD", "DATEADD", "DATE_DIFF", "DATEDIFF",
                             "DATE_TRUNC", "DATE_PART"}) &&
         in.at(Token::Kind::word) && in.at(",", 1) && is_interval_unit(in.peek().text) && !in.at("INTERVAL", 2);
}

void parse_plain_arguments(TokenCursor& in, Expression& call) {
  call.is_distinct = in.accept("DISTINCT");
  if (in.at_name(1) && !in.at_reserved_word(1)) in.accept("ALL");
  if (at_leading_unit(in, call.text)) {
    call.operands.push_back(parse_keyword(in, "a time unit"));
    in.expect(",");
  } else if (is_among(call.text,
                      {"DATE_ADD", "DATE_SUB", "TIMESTAMP_ADD", "TIMESTAMP_SUB", "DATETIME_ADD", "DATETIME_SUB"})) {
    return parse_date_add_arguments(in, call);
  }
  std::ranges::move(in.list(parse_expression), std::back_inserter(call.operands));
  if (call.text == "SUBSTRING" && in.accept("FROM")) {
    call.operands.push_back(parse_expression(in));
    if (in.accept("FOR")) call.operands.push_back(parse_expression(in));
  }
  if (is_among(call.text, {"FLOOR", "CEIL", "CEILING"}) && in.accept("TO"))
    call.operands.push_back(parse_keyword(in, "a time unit"));
  if (in.at("ORDER BY")) in.reject("ORDER BY in an aggregate", "remove it; rows are aggregated in time order");
}

void parse_arguments(TokenCursor& in, Expression& call) {
  if (call.text == "SAFE_CAST") call.text = "TRY_CAST";
  if (call.text == "CAST" || call.text == "TRY_CAST") {
    Expression value = parse_expression(in);
    in.expect("AS");
    call.operands = parse_cast_type(in, std::move(value)).operands;
  } else if (call.text == "EXTRACT") {
    call.operands.push_back(parse_keyword(in, "a time unit"));
    in.expect("FROM");
    call.operands.push_back(parse_expression(in));
  } else if (call.text == "POSITION") {
    Expression part = in.nested(parse_value);
    if (!in.accept(",")) in.expect("IN");
    call.text = "STRPOS";
    call.operands = nodes::list(parse_expression(in), std::move(part));
  } else if (call.text == "TRIM") {
    parse_trim_arguments(in, call);
  } else if (!in.at(")")) {
    parse_plain_arguments(in, call);
  }
}

/// Aggregates skip NULL, so the filter makes the argument NULL. That is wrong for those that keep it.
void parse_filter(TokenCursor& in, Expression& call) {
  const bool is_star = !call.operands.empty() && call.operands.front().kind == Expression::Kind::star;
  const bool keeps_nulls = is_among(call.text, {"ARRAY_AGG", "FIRST", "LAST", "FIRST_VALUE", "LAST_VALUE"});
  if (call.operands.empty() || keeps_nulls || (is_star && !call.operands.front().path.empty()))
    return in.reject(fmt::format("FILTER on this call of {}", call.text), "filter the rows with WHERE");
  in.expect("FILTER ( WHERE");
  Expression condition = parse_expression(in);
  in.expect(")");
  Expression& value = call.text.ends_with("_BY") ? call.operands.back() : call.operands.front();
  const SourceSpan at = value.at;
  if (is_star && call.text == "COUNT") value = {.kind = Expression::Kind::number, .at = at, .text = "1"};
  std::vector<Expression> branches = nodes::list(std::move(condition), std::move(value), Expression{.at = at});
  value = {.kind = Expression::Kind::operation, .at = at, .text = "CASE", .operands = std::move(branches)};
}

/// PERCENTILE_CONT(q) WITHIN GROUP (ORDER BY x) becomes PERCENTILE_CONT(x, q).
void parse_within_group(TokenCursor& in, Expression& call) {
  if (call.text != "PERCENTILE_CONT" || call.operands.size() != 1) {
    return in.reject(fmt::format("WITHIN GROUP on this call of {}", call.text),
                     "remove it, since rows are aggregated in time order; for a quantile, use PERCENTILE_CONT");
  }
  in.expect("WITHIN GROUP ( ORDER BY");
  call.operands.insert(call.operands.begin(), parse_expression(in));
  in.accept("ASC");
  in.reject_any({"DESC"}, "order by the ascending value, and subtract the quantile from 1");
  in.expect(")");
}

Expression parse_call(TokenCursor& in, Expression::Semantics semantics = Expression::Semantics::unspecified) {
  Expression call = take_as(in, Expression::Kind::call);
  call.semantics = semantics;
  in.expect("(");
  parse_arguments(in, call);
  in.expect(")");
  if (in.at("WITHIN GROUP")) parse_within_group(in, call);
  if (in.at("FILTER (")) parse_filter(in, call);
  const bool has_over = in.at_any({"OVER", "IGNORE NULLS", "RESPECT NULLS"});
  if (!has_over && (call.text == "LAG" || call.text == "LEAD")) call.text += without_over;
  parse_over(in, call);
  if (has_over || in.has_failed()) return call;
  return in_standard_form(std::move(call));
}

/// `DATE '2026-05-04'` and the like. A decimal has the digits with which it is written.
Expression parse_typed_literal(TokenCursor& in) {
  using Kind = Expression::Kind;
  Expression type = take_as(in, Kind::string);
  Expression value = take_as(in, Kind::string);
  if (type.text == "DATETIME") type.text = "TIMESTAMP";
  const std::size_t point = is_among(type.text, {"DECIMAL", "NUMERIC"}) ? value.text.find('.') : std::string::npos;
  const std::size_t scale = value.text.size() - point - 1;
  const SourceSpan at = value.at;
  Expression cast{.kind = Kind::call, .text = "CAST", .operands = nodes::list(std::move(value), std::move(type))};
  if (point == std::string::npos) return cast;
  cast.operands.push_back({.kind = Kind::number, .at = at, .text = "38"});
  cast.operands.push_back({.kind = Kind::number, .at = at, .text = std::to_string(scale)});
  return cast;
}

bool at_function_call(const TokenCursor& in, std::size_t ahead) {
  return in.at(Token::Kind::word, ahead) && in.at("(", ahead + 1) && !in.at_reserved_word(ahead) &&
         !in.at("PATTERN", ahead);
}

Expression parse_word_operand(TokenCursor& in) {
  using Kind = Expression::Kind;
  if (in.at(".", 1)) return parse_column(in);
  if (in.accept("NULL")) return {};
  if (in.at_any({"TRUE", "FALSE"})) return take_as(in, Kind::boolean);
  if (in.accept("CASE")) return parse_case(in);
  if (in.accept("ARRAY [")) return parse_array(in);
  const bool is_before_string = in.at(Token::Kind::string, in.at_any({"+", "-"}, 1) ? 2 : 1);
  if (in.at("INTERVAL") && (is_before_string || in.at(Token::Kind::number, 1))) return parse_interval(in);
  if (in.at(Token::Kind::string, 1) && in.at_any({"DATE", "TIME", "TIMESTAMP", "DATETIME", "DECIMAL", "NUMERIC",
                                                  "DOUBLE", "REAL", "BIGINT", "INTEGER", "VARCHAR"}))
    return parse_typed_literal(in);
  if (at_function_call(in, 1) && in.accept("RUNNING")) return parse_call(in, Expression::Semantics::running);
  if (at_function_call(in, 1) && in.accept("FINAL")) return parse_call(in, Expression::Semantics::final);
  if (at_function_call(in, 0) || in.at_any({"LEFT (", "RIGHT ("})) return parse_call(in);
  if (in.at_any({"CURRENT_TIMESTAMP", "CURRENT_DATE", "CURRENT_TIME", "LOCALTIMESTAMP", "SYSDATE"}))
    return take_as(in, Kind::call);
  if (in.at("SELECT") || (in.at("WITH") && in.at("AS", 2)))
    in.reject("a subquery in an expression", "move the subquery to FROM, and JOIN it");
  if (in.at_reserved_word() || in.at_any({"ONE ROW", "ALL ROWS", "AFTER MATCH", "PATTERN ("}))
    in.fail_expected("an expression",
                     "check for an extra comma or operator; put a column of this name in double quotes");
  return parse_column(in);
}

Expression parse_unplaced_operand(TokenCursor& in) {
  if (in.at(Token::Kind::number)) return take_as(in, Expression::Kind::number);
  if (in.at(Token::Kind::string)) return take_as(in, Expression::Kind::string);
  if (in.at(Token::Kind::word)) return parse_word_operand(in);
  if (in.at_name() || in.at("*")) return parse_column(in);
  if (!in.accept("(")) {
    in.fail_expected("an expression");
    return {};
  }
  Expression inner = parse_expression(in);
  if (in.at(",")) in.reject("a row constructor", "write each column separately");
  in.expect(")");
  return inner;
}

}  // namespace

Expression parse_operand(TokenCursor& in) {
  const SourceSpan first = in.peek().at;
  Expression operand = parse_unplaced_operand(in);
  operand.at = in.since(first);
  return operand;
}

Expression parse_cast_type(TokenCursor& in, Expression value) {
  Expression cast{.kind = Expression::Kind::call, .at = value.at, .text = "CAST"};
  cast.operands = nodes::list(std::move(value), parse_keyword(in, "a type"));
  if (in.accept("VARYING")) cast.operands.back().text = "VARCHAR";
  if (cast.operands.back().text == "DATETIME") cast.operands.back().text = "TIMESTAMP";
  in.accept("PRECISION");
  if (in.accept("(")) {
    std::ranges::move(in.list(parse_expression), std::back_inserter(cast.operands));
    in.expect(")");
  }
  for (const std::string_view zone : {"WITH TIME ZONE", "WITHOUT TIME ZONE", "WITH LOCAL TIME ZONE"}) in.accept(zone);
  cast.at = in.since(cast.at);
  return cast;
}

}  // namespace varpulis::sql
