#pragma once
// The parser's position in the tokens. After an error it shows only the end of the text, so every rule returns.
#include "sql/constants.h"
#include "sql/expression_syntax.h"
#include "sql/lexer.h"
#include "sql/limits.h"

namespace varpulis::sql {

class TokenCursor {
 public:
  /// `text` and `diagnostics` outlive the cursor. It shows the values of constants in place of their names, and omits
  /// their declarations.
  TokenCursor(std::string_view text, std::uint32_t file, Diagnostics& diagnostics);

  [[nodiscard]] const Token& peek(std::size_t ahead = 0) const;
  const Token& take();
  [[nodiscard]] bool at(Token::Kind kind, std::size_t ahead = 0) const { return peek(ahead).kind == kind; }
  /// A `phrase` consists of upper-case keywords and symbols, separated by spaces.
  [[nodiscard]] bool at(std::string_view phrase, std::size_t ahead = 0) const;
  [[nodiscard]] bool at_any(std::initializer_list<std::string_view> phrases, std::size_t ahead = 0) const;
  /// At a word or quoted name.
  [[nodiscard]] bool at_name(std::size_t ahead = 0) const;
  [[nodiscard]] bool at_reserved_word(std::size_t ahead = 0) const;
  bool accept(std::string_view phrase);
  void expect(std::string_view phrase);
  /// Also accepts reserved words. `what` describes the name in an error.
  Identifier name(std::string_view what);
  std::int64_t count(std::string_view what, std::int64_t max);
  /// From `first` to the last token taken.
  [[nodiscard]] SourceSpan since(SourceSpan first) const;

  /// One or more results of `rule`, separated by commas.
  template <typename Rule>
  auto list(Rule rule, std::size_t items_max = list_items_max) {
    std::vector<decltype(rule(*this))> items;
    do {
      items.push_back(rule(*this));
    } while (accept(",") && check_limit(items.size() + 1, items_max, "items in a list"));
    return items;
  }
  /// The result of `rule`, one nesting level deeper.
  template <typename Rule>
  auto nested(Rule rule) {
    check_limit(++depth_, nesting_max, "nesting levels");
    auto result = rule(*this);
    --depth_;
    return result;
  }

  void fail(const char* error_code, SourceSpan where, std::string message, std::string_view help);
  void fail_expected(std::string_view what, std::string_view help = {});
  /// Reports the feature at the next token as unsupported.
  void reject(std::string_view feature, std::string_view help);
  /// Rejects the phrase that comes next, if any.
  void reject_any(std::initializer_list<std::string_view> phrases, std::string_view help);
  bool check_limit(std::size_t amount, std::size_t max, std::string_view what);
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  /// Continues at the next semicolon.
  void recover();
  [[nodiscard]] const std::vector<SourceSpan>& comments() const { return lexer_.comments(); }
  [[nodiscard]] const std::vector<Constant>& constants() const { return constants_; }

 private:
  void expand_constants();

  std::string_view text_;
  Diagnostics& diagnostics_;
  Lexer lexer_;
  std::vector<Token> tokens_;  // the last one is Kind::end
  std::vector<Constant> constants_;
  std::size_t position_ = 0, depth_ = 0;
  bool has_failed_ = false;
};

}  // namespace varpulis::sql
