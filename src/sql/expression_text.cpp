// canonical_text(). It appears in plans and warnings, and identifies stored state, so its format must not change.
#include <span>

#include <fmt/format.h>

#include "sql/expression_syntax.h"

namespace varpulis::sql {
namespace {

void append_in_quotes(std::string_view text, char quote, std::string& to) {
  to += quote;
  for (const char c : text) to.append(c == quote ? 2 : 1, c);
  to += quote;
}

void append_path(const Expression& expression, std::string& to) {
  for (const Identifier& name : expression.path) {
    if (name.is_quoted) append_in_quotes(name.text, '"', to);
    else to += name.canonical();
    to += '.';
  }
  if (expression.kind == Expression::Kind::star) to += '*';
  else to.pop_back();
}

void append_interval(const Expression& interval, std::string& to) {
  constexpr std::int64_t second = 1'000'000'000;
  const bool is_in_seconds = interval.text != "MONTH" && interval.amount % second == 0;
  to += fmt::format("INTERVAL '{}' {}", interval.amount / (is_in_seconds ? second : 1),
                    is_in_seconds ? "SECOND" : interval.text);
}

void append_canonical(const Expression& expression, std::string& to);

void append_list(std::span<const Expression> items, std::string_view opening, std::string& to) {
  to += opening;
  for (const Expression& item : items) {
    if (&item != items.data()) to += ", ";
    append_canonical(item, to);
  }
  to += ')';
}

void append_operand(const Expression& operand, std::string& to) {
  if (operand.kind == Expression::Kind::operation) append_list({&operand, 1}, "(", to);
  else append_canonical(operand, to);
}

void append_operation(const Expression& operation, std::string& to) {
  const std::string& op = operation.text;
  const std::span operands(operation.operands);
  if (is_among(op, {"ARRAY", "SUBSCRIPT", "CASE", "SIMPLE CASE"})) return append_list(operands, op + '(', to);
  if (op == "NOT" || op == "NEGATE") {
    to += op == "NOT" ? "NOT " : "-";
    return append_operand(operands.front(), to);
  }
  append_operand(operands.front(), to);
  to += ' ' + op;
  if (op == "IN") return append_list(operands.subspan(1), " (", to);
  std::string_view separator = op;
  if (op == "BETWEEN") separator = "AND";
  if (op.ends_with("LIKE")) separator = "ESCAPE";
  for (std::size_t i = 1; i < operands.size(); ++i) {
    to += i == 1 ? " " : fmt::format(" {} ", separator);
    append_operand(operands[i], to);
  }
}

void append_canonical(const Expression& expression, std::string& to) {
  using Kind = Expression::Kind;
  switch (expression.kind) {
    case Kind::null: to += "NULL"; break;
    case Kind::boolean:
    case Kind::number: to += expression.text; break;
    case Kind::string: append_in_quotes(expression.text, '\'', to); break;
    case Kind::interval: append_interval(expression, to); break;
    case Kind::column:
    case Kind::star: append_path(expression, to); break;
    case Kind::operation: append_operation(expression, to); break;
    case Kind::call:
      if (expression.semantics == Expression::Semantics::final) to += "FINAL ";
      append_list(expression.operands, expression.text + (expression.is_distinct ? "(DISTINCT " : "("), to);
      if (expression.over)
        to += fmt::format("{} OVER ({})", expression.over->ignores_nulls ? " IGNORE NULLS" : "",
                          window_text(*expression.over));
      break;
  }
}

}  // namespace

std::string canonical_text(const Expression& expression) {
  std::string text;
  append_canonical(expression, text);
  return text;
}

std::string window_text(const Over& over) {
  std::string text;
  append_list(over.partition_by, "PARTITION BY (", text);
  for (const SortKey& key : over.order_by) {
    text += fmt::format("{} {}{}{}", &key == over.order_by.data() ? " ORDER BY" : ",", canonical_text(key.value),
                        key.is_descending ? " DESC" : "", key.has_nulls_first ? " NULLS FIRST" : "");
  }
  return text + fmt::format(" {} {} PRECEDING{}", over.counts_rows ? "ROWS" : "RANGE",
                            over.preceding ? canonical_text(*over.preceding) : "UNBOUNDED",
                            over.reaches_end ? " AND UNBOUNDED FOLLOWING" : "");
}

}  // namespace varpulis::sql
