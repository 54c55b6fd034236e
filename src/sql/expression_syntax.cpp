#include "sql/expression_syntax.h"

#include <algorithm>

namespace varpulis::sql {
namespace {

char upper_letter(char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; }

}  // namespace

std::string ascii_upper(std::string_view text) {
  std::string result(text);
  std::ranges::transform(result, result.begin(), upper_letter);
  return result;
}

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

std::string Identifier::canonical() const { return is_quoted ? text : ascii_upper(text); }

bool Identifier::refers_to(std::string_view name) const {
  return is_quoted ? text == name : std::ranges::equal(text, name, {}, upper_letter, upper_letter);
}

const Expression* first_over(const Expression& expression) {
  const Expression* found = nullptr;
  walk(expression, [&](const Expression& each) {
    if (found == nullptr && each.over) found = &each;
    return found == nullptr;
  });
  return found;
}

std::vector<Expression> conjuncts_of(const std::optional<Expression>& condition) {
  std::vector<Expression> parts;
  if (!condition) return parts;
  walk(*condition, [&](const Expression& each) {
    const bool is_and = each.kind == Expression::Kind::operation && each.text == "AND";
    if (!is_and) parts.push_back(each);
    return is_and;
  });
  return parts;
}

Expression column_named(std::string name, SourceSpan at) {
  return {.kind = Expression::Kind::column, .at = at, .path = {{.text = std::move(name), .at = at, .is_quoted = true}}};
}

Expression number_literal(std::int64_t value, SourceSpan at) {
  return {.kind = Expression::Kind::number, .at = at, .text = std::to_string(value)};
}

Expression operation_of(std::string op, std::vector<Expression> operands) {
  const SourceSpan at = operands.front().at;
  return {.kind = Expression::Kind::operation, .at = at, .text = std::move(op), .operands = std::move(operands)};
}

std::optional<Expression> conjunction_of(std::vector<Expression> conditions) {
  if (conditions.empty()) return std::nullopt;
  return conditions.size() == 1 ? std::move(conditions.front()) : operation_of("AND", std::move(conditions));
}

}  // namespace varpulis::sql
