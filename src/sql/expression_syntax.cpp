#include "sql/expression_syntax.h"

#include <algorithm>

namespace varpulis::sql {
namespace {

char upper_letter(char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; }

/// Strings are preceded by their lengths, so that their content cannot imitate structure.
void append_canonical(const Expression& expression, std::string& to) {
  to += fmt::format("({} {:d}{} {} {}:{}", static_cast<int>(expression.kind), expression.is_distinct,
                    static_cast<int>(expression.semantics), expression.amount, expression.text.size(), expression.text);
  for (const Identifier& name : expression.path)
    to += fmt::format("{}{}:{}", name.is_quoted ? '"' : '.', name.text.size(), name.canonical());
  for (const Expression& operand : expression.operands) append_canonical(operand, to);
  to += ')';
}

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

std::string canonical_text(const Expression& expression) {
  std::string text;
  append_canonical(expression, text);
  return text;
}

}  // namespace varpulis::sql
