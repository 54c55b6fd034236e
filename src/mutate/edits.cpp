#include "mutate/edits.h"

namespace varpulis::mutate {
namespace {

constexpr std::string_view blanks = " \t\r\n";

}  // namespace

void Edits::replace(Mistake mistake, SourceSpan at, std::string replacement, SourceSpan shown) {
  if (at.empty() || text(at) == replacement) return;
  found_.insert({.mistake = mistake, .at = at, .replacement = std::move(replacement), .shown = cover(shown, at)});
}

void Edits::remove_item(Mistake mistake, const std::vector<SourceSpan>& items, std::size_t item, SourceSpan shown) {
  SourceSpan at = items[item];
  if (item == 0) at.end = items[1].begin;
  if (item > 0) at.begin = items[item - 1].end;
  if (at.begin < at.end) replace(mistake, at, {}, shown);
}

SourceSpan Edits::whole(const vpl::Expression& expression) const {
  const SourceSpan at = expression.at;
  if (!expression.parenthesized || at.begin == 0) return at;
  const std::size_t open = text_.find_last_not_of(blanks, at.begin - 1),
                    close = text_.find_first_not_of(blanks, at.end);
  if (open == std::string_view::npos || close == std::string_view::npos) return at;
  if (text_[open] != '(' || text_[close] != ')') return at;
  return {.file = at.file, .begin = static_cast<std::uint32_t>(open), .end = static_cast<std::uint32_t>(close) + 1};
}

SourceSpan Edits::from_word(std::string_view word, SourceSpan at) const {
  std::string_view before = text_.substr(0, at.begin);
  before = before.substr(0, before.find_last_not_of(blanks) + 1);
  if (before.ends_with(word)) at.begin = static_cast<std::uint32_t>(before.size() - word.size());
  return at;
}

}  // namespace varpulis::mutate
