#pragma once
// SQL text to tokens. Keywords are ordinary words: the parser recognizes them by position.
#include <string>
#include <string_view>

#include "base/diagnostic.h"

namespace varpulis::sql {

struct Token {
  enum class Kind : std::uint8_t { end, word, quoted_name, number, string, symbol, constant };
  Kind kind = Kind::end;
  SourceSpan at = {};
  std::string text = {};  // a word, or a constant without `$` or `@`, in upper case; others without their quotes
};

class Lexer {
 public:
  /// `text` and `diagnostics` outlive the lexer.
  Lexer(std::string_view text, std::uint32_t file, Diagnostics& diagnostics);
  /// Kind::end at the end of the text, and after the first error.
  [[nodiscard]] Token next();
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  [[nodiscard]] const std::vector<SourceSpan>& comments() const { return comments_; }

 private:
  [[nodiscard]] char peek(std::size_t ahead = 0) const;
  [[nodiscard]] std::size_t name_character_bytes() const;
  void skip_blanks();
  void follow_pattern(const Token& token);
  Token scan();
  Token number();
  Token prefixed_name();
  Token quoted();
  Token symbol();
  Token stray_character();
  [[nodiscard]] Token token(Token::Kind kind, std::string text) const;
  Token fail(std::size_t bytes, std::string message, std::string_view help);

  std::string_view text_;
  std::uint32_t file_;
  Diagnostics& diagnostics_;
  std::size_t begin_ = 0, position_ = 0;
  std::vector<SourceSpan> comments_;
  std::size_t pattern_depth_ = 0;  // of the parentheses of PATTERN, where `$` is the anchor even before a name
  bool is_after_pattern_ = false;
  bool is_in_bounds_ = false;  // of a quantifier: `{n,m}`
  bool has_failed_ = false;
};

}  // namespace varpulis::sql
