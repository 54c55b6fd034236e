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

}  // namespace varpulis::sql
