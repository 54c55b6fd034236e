#include "sql/dialects.h"

#include <algorithm>

#include "base/time.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {
namespace dialect {

using Kind = Expression::Kind;

template <typename... Operands>
Expression node(Kind kind, std::string text, SourceSpan at, Operands... operands) {
  Expression result{.kind = kind, .at = at, .text = std::move(text)};
  (result.operands.push_back(std::move(operands)), ...);
  return result;
}

/// The unit that BigQuery writes as the last argument, which was parsed as a column. Empty if there is none.
std::string trailing_unit(const Expression& call, std::size_t arguments) {
  if (call.operands.size() != arguments) return {};
  const Expression& last = call.operands.back();
  const bool starts_with_unit = call.operands[0].kind == Kind::string && !parse_time(call.operands[0].text);
  if (starts_with_unit || last.kind != Kind::column || last.path.size() > 1 || last.path[0].is_quoted) return {};
  const std::string unit = last.path[0].canonical();
  return is_among(unit,
                  {"MILLISECOND", "SECOND", "MINUTE", "HOUR", "DAY", "WEEK", "ISOWEEK", "MONTH", "QUARTER", "YEAR"})
             ? unit
             : std::string();
}

Expression shifted_by_day(Expression time, std::string op) {
  const SourceSpan at = time.at;
  return node(Kind::operation, std::move(op), at, std::move(time),
              Expression{.kind = Kind::interval, .at = at, .text = "NANOSECOND", .amount = ns_per_day});
}

/// BigQuery's weeks start on Sunday, and ours on Monday.
Expression truncated(const std::string& unit, Expression time) {
  const SourceSpan at = time.at;
  const bool is_week = unit == "WEEK";
  Expression start = node(Kind::call, "DATE_TRUNC", at, node(Kind::string, unit == "ISOWEEK" ? "WEEK" : unit, at),
                          is_week ? shifted_by_day(std::move(time), "+") : std::move(time));
  return is_week ? shifted_by_day(std::move(start), "-") : std::move(start);
}

/// BigQuery counts complete units between timestamps, and otherwise the boundaries of units.
Expression difference(const std::string& unit, Expression call) {
  const bool counts_boundaries =
      unit != "MILLISECOND" &&
      (call.text == "DATETIME_DIFF" || is_among(unit, {"WEEK", "ISOWEEK", "MONTH", "QUARTER", "YEAR"}));
  const auto operand = [&](std::size_t i) {
    return counts_boundaries ? truncated(unit, std::move(call.operands[i])) : std::move(call.operands[i]);
  };
  return node(Kind::call, "DATE_DIFF", call.at, node(Kind::string, unit == "ISOWEEK" ? "WEEK" : unit, call.at),
              operand(1), operand(0));
}

Expression renamed(Expression call, std::string name) {
  call.text = std::move(name);
  return call;
}

Expression swapped(Expression call, std::string name) {
  std::swap(call.operands[0], call.operands[1]);
  return renamed(std::move(call), std::move(name));
}

Expression cast_to(std::string type, Expression value, SourceSpan at) {
  return node(Kind::call, "CAST", at, std::move(value), node(Kind::string, std::move(type), at));
}

Expression of_one_argument(Expression call) {
  const SourceSpan at = call.at;
  Expression& x = call.operands[0];
  if (is_among(call.text, {"TO_TIMESTAMP", "TO_TIMESTAMP_NTZ", "TIMESTAMP"}))
    return cast_to("TIMESTAMP", std::move(x), at);
  if (call.text == "TO_DATE") return cast_to("DATE", std::move(x), at);
  if (is_among(call.text, {"TO_CHAR", "TO_VARCHAR"})) return cast_to("VARCHAR", std::move(x), at);
  if (call.text == "ZEROIFNULL") return node(Kind::call, "COALESCE", at, std::move(x), node(Kind::number, "0", at));
  return call;
}

Expression of_two_arguments(Expression call) {
  const SourceSpan at = call.at;
  if (is_among(call.text, {"LOCATE", "CHARINDEX"})) return swapped(std::move(call), "STRPOS");
  if (is_among(call.text, {"FORMAT_TIMESTAMP", "FORMAT_DATETIME", "FORMAT_DATE"}) &&
      call.operands[0].kind == Kind::string && call.operands[0].text.find('%') != std::string::npos)
    return swapped(std::move(call), "STRFTIME");
  if (call.text == "PARSE_TIMESTAMP") return swapped(std::move(call), "STRPTIME");
  if (call.text == "PARSE_DATE") return cast_to("DATE", swapped(std::move(call), "STRPTIME"), at);
  if (call.text == "TO_DATE") return cast_to("DATE", renamed(std::move(call), "TO_TIMESTAMP"), at);
  if (call.text == "UNIX_TIMESTAMP")
    return node(Kind::call, "UNIX_TIMESTAMP", at, renamed(std::move(call), "TO_TIMESTAMP"));
  if (call.text == "FROM_UNIXTIME") {
    return node(Kind::call, "DATE_FORMAT", at, node(Kind::call, "FROM_UNIXTIME", at, std::move(call.operands[0])),
                std::move(call.operands[1]));
  }
  if (is_among(call.text, {"TIMESTAMP_ADD", "DATETIME_ADD", "DATE_ADD", "TIMESTAMP_SUB", "DATETIME_SUB", "DATE_SUB"}) &&
      call.operands[1].kind == Kind::interval) {
    call.kind = Kind::operation;
    call.text = call.text.ends_with("ADD") ? "+" : "-";
  }
  return call;
}

Expression of_three_arguments(Expression call) {
  const SourceSpan at = call.at;
  std::vector<Expression>& x = call.operands;
  if (call.text == "CONVERT_TIMEZONE")
    return node(Kind::call, "CONVERT_TZ", at, std::move(x[2]), std::move(x[0]), std::move(x[1]));
  if (call.text != "NVL2") return call;
  return node(Kind::operation, "CASE", at, node(Kind::operation, "IS NULL", at, std::move(x[0])), std::move(x[2]),
              std::move(x[1]));
}

}  // namespace dialect
}  // namespace

Expression in_standard_form(Expression call) {
  if (call.kind != Expression::Kind::call || call.is_distinct || call.semantics != Expression::Semantics::unspecified)
    return call;
  if (is_among(call.text, {"DATE_DIFF", "TIMESTAMP_DIFF", "DATETIME_DIFF"})) {
    if (const std::string unit = dialect::trailing_unit(call, 3); !unit.empty())
      return dialect::difference(unit, std::move(call));
  } else if (is_among(call.text, {"DATE_TRUNC", "TIMESTAMP_TRUNC", "DATETIME_TRUNC"})) {
    if (const std::string unit = dialect::trailing_unit(call, 2); !unit.empty())
      return dialect::truncated(unit, std::move(call.operands[0]));
  }
  if (call.text == "DECODE" && call.operands.size() > 2 && call.operands.size() % 2 == 1)
    call.operands.push_back({.at = call.at});
  switch (call.operands.size()) {
    case 0: return call.text == "PI" ? dialect::node(Expression::Kind::number, "3.141592653589793e0", call.at) : call;
    case 1: return dialect::of_one_argument(std::move(call));
    case 2: return dialect::of_two_arguments(std::move(call));
    case 3: return dialect::of_three_arguments(std::move(call));
    default: return call;
  }
}

void standardize_match_functions(Expression& expression) {
  for (Expression& operand : expression.operands) standardize_match_functions(operand);
  if (expression.kind != Expression::Kind::call) return;
  std::string& name = expression.text;
  if (name.ends_with(without_over)) name = name.starts_with("LAG") ? "PREV" : "NEXT";
  if (name == "MATCH_PROCTIME") name = "MATCH_ROWTIME";
  if (is_among(name, {"MATCH_SEQUENCE_NUMBER", "MATCH_ROW_NUMBER"}) && expression.operands.empty()) {
    name = "COUNT";
    expression.operands.push_back({.kind = Expression::Kind::star, .at = expression.at});
  }
}

}  // namespace varpulis::sql
