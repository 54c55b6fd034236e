#include "sql/token_cursor.h"

#include <charconv>

#include "sql/codes.h"

namespace varpulis::sql {
namespace {

std::string_view take_phrase_word(std::string_view& phrase) {
  const std::string_view word = phrase.substr(0, phrase.find(' '));
  phrase.remove_prefix(std::min(word.size() + 1, phrase.size()));
  return word;
}

}  // namespace

TokenCursor::TokenCursor(std::string_view text, std::uint32_t file, Diagnostics& diagnostics)
    : text_(text), diagnostics_(diagnostics), lexer_(text, file, diagnostics) {
  do {
    tokens_.push_back(lexer_.next());
  } while (tokens_.back().kind != Token::Kind::end && check_limit(text.size(), text_bytes_max, "bytes"));
  has_failed_ = has_failed_ || lexer_.has_failed();
  // An error at the end points at the last token rather than at an empty line.
  if (tokens_.size() > 1) tokens_.back().at = tokens_[tokens_.size() - 2].at;
  if (!has_failed_) expand_constants();
  if (has_failed_) tokens_ = {Token{.at = {.file = file}}};
}

void TokenCursor::expand_constants() {
  ExpandedTokens expanded = read_constants(*this, text_);
  tokens_ = std::move(expanded.tokens);
  constants_ = std::move(expanded.constants);
  position_ = 0;
}

const Token& TokenCursor::peek(std::size_t ahead) const {
  return has_failed_ ? tokens_.back() : tokens_[std::min(position_ + ahead, tokens_.size() - 1)];
}

const Token& TokenCursor::take() { return at(Token::Kind::end) ? peek() : tokens_[position_++]; }

bool TokenCursor::at(std::string_view phrase, std::size_t ahead) const {
  while (!phrase.empty()) {
    const Token& token = peek(ahead++);
    if (token.kind != Token::Kind::word && token.kind != Token::Kind::symbol) return false;
    if (token.text.front() != phrase.front() || token.text != take_phrase_word(phrase)) return false;
  }
  return true;
}

bool TokenCursor::at_any(std::initializer_list<std::string_view> phrases, std::size_t ahead) const {
  return std::ranges::any_of(phrases, [&](std::string_view phrase) { return at(phrase, ahead); });
}

bool TokenCursor::at_name(std::size_t ahead) const {
  return at(Token::Kind::word, ahead) || at(Token::Kind::quoted_name, ahead);
}

bool TokenCursor::at_reserved_word(std::size_t ahead) const {
  return at_any(
      {"AND", "AS",   "BETWEEN", "CASE", "DISTINCT", "ELSE",     "FALSE",  "FROM", "GROUP BY", "HAVING", "IN",
       "IS",  "LIKE", "NOT",     "NULL", "OR",       "ORDER BY", "SELECT", "THEN", "TRUE",     "WHEN",   "WHERE"},
      ahead);
}

bool TokenCursor::accept(std::string_view phrase) {
  if (!at(phrase)) return false;
  position_ += 1 + static_cast<std::size_t>(std::ranges::count(phrase, ' '));
  return true;
}

void TokenCursor::expect(std::string_view phrase) {
  while (!phrase.empty()) {
    const std::string_view word = take_phrase_word(phrase);
    if (!accept(word)) fail_expected(fmt::format("`{}`", word));
  }
}

Identifier TokenCursor::name(std::string_view what) {
  if (!at_name()) fail_expected(what, at(Token::Kind::string) ? "put a name in double quotes, not single quotes" : "");
  const Token& token = take();
  if (token.kind != Token::Kind::word) return {.text = token.text, .at = token.at, .is_quoted = true};
  return {.text = std::string(text_.substr(token.at.begin, token.at.size())), .at = token.at};
}

std::int64_t TokenCursor::count(std::string_view what, std::int64_t max) {
  const std::string& digits = peek().text;
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (!at(Token::Kind::number) || end != digits.data() + digits.size()) fail_expected(what);
  if (error != std::errc() || value > max)
    fail(code::too_large, peek().at, fmt::format("{} is too large for {}", digits, what), "use a smaller number");
  take();
  return value;
}

SourceSpan TokenCursor::since(SourceSpan first) const {
  return position_ == 0 ? first : cover(first, tokens_[position_ - 1].at);
}

void TokenCursor::fail(const char* error_code, SourceSpan where, std::string message, std::string_view help) {
  if (!std::exchange(has_failed_, true)) diagnostics_.error(error_code, where, std::move(message)).help = help;
}

void TokenCursor::fail_expected(std::string_view what, std::string_view help) {
  const SourceSpan where = peek().at;
  std::string found = fmt::format("`{}`", text_.substr(where.begin, where.size()));
  if (at(Token::Kind::string)) found = "a string";
  if (at(Token::Kind::end)) found = "the end of the query";
  fail(code::syntax, where, fmt::format("expected {}, found {}", what, found), help);
}

void TokenCursor::reject(std::string_view feature, std::string_view help) {
  fail(code::unsupported, peek().at, fmt::format("{} is not supported", feature), help);
}

void TokenCursor::reject_any(std::initializer_list<std::string_view> phrases, std::string_view help) {
  for (const std::string_view phrase : phrases) {
    if (at(phrase)) reject(phrase.substr(0, phrase.find(" (")), help);
  }
}

bool TokenCursor::check_limit(std::size_t amount, std::size_t max, std::string_view what) {
  if (amount > max)
    fail(code::too_large, peek().at, fmt::format("the SQL has more than {} {}", max, what), "simplify or split it");
  return !has_failed_;
}

void TokenCursor::recover() {
  has_failed_ = false;
  while (!at(Token::Kind::end) && !at(";")) take();
}

}  // namespace varpulis::sql
