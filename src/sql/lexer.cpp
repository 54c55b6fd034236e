#include "sql/lexer.h"

#include <utility>

#include "base/code_point.h"
#include "sql/codes.h"
#include "sql/expression_syntax.h"
#include "vpl/literals.h"

namespace varpulis::sql {
namespace {

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

/// Characters that word processors and web pages put into copied queries.
struct Lookalike {
  char32_t first, last;
  std::string_view name, help;
};

const Lookalike* find_lookalike(char32_t c) {
  static constexpr Lookalike all[] = {
      {0x00a0, 0x00a0, "no-break space", "replace it with an ordinary space"},
      {0x202f, 0x202f, "no-break space", "replace it with an ordinary space"},
      {0x2000, 0x200a, "typographic space", "replace it with an ordinary space"},
      {0x3000, 0x3000, "typographic space", "replace it with an ordinary space"},
      {0x200b, 0x200f, "invisible character", "delete it"},
      {0xfeff, 0xfeff, "byte order mark", "delete it"},
      {0x2018, 0x201b, "typographic quote", "write strings in straight single quotes: 'text'"},
      {0x201c, 0x201f, "typographic quote", "use straight quotes: \"name\" or 'text'"},
      {0x2010, 0x2015, "typographic dash", "write `-`"},
      {0x2212, 0x2212, "typographic minus sign", "write `-`"},
  };
  const auto* found = std::ranges::find_if(all, [c](const auto& each) { return c >= each.first && c <= each.last; });
  return found == std::end(all) ? nullptr : found;
}

}  // namespace

Lexer::Lexer(std::string_view text, std::uint32_t file, Diagnostics& diagnostics)
    : text_(text), file_(file), diagnostics_(diagnostics), position_(text.starts_with("\xEF\xBB\xBF") ? 3 : 0) {}

Token Lexer::next() {
  Token result = scan();
  follow_pattern(result);
  return result;
}

void Lexer::follow_pattern(const Token& token) {
  const bool opens = std::exchange(is_after_pattern_, token.kind == Token::Kind::word && token.text == "PATTERN");
  if (token.kind != Token::Kind::symbol) return;
  if (token.text == "(" && (opens || pattern_depth_ > 0)) ++pattern_depth_;
  if (token.text == ")" && pattern_depth_ > 0) --pattern_depth_;
  if (token.text == ";") pattern_depth_ = 0;
  if (token.text != ",") is_in_bounds_ = token.text == "{";
}

Token Lexer::scan() {
  skip_blanks();
  begin_ = position_;
  if (position_ == text_.size()) return token(Token::Kind::end, {});
  if (peek() == '\'' || peek() == '"' || peek() == '`') return quoted();
  if (is_decimal_digit(peek(peek() == '.' ? 1 : 0))) return number();
  if (peek() == '@' || (peek() == '$' && (pattern_depth_ == 0 || is_in_bounds_))) return prefixed_name();
  while (const std::size_t bytes = name_character_bytes()) position_ += bytes;
  if (position_ == begin_) return symbol();
  return token(Token::Kind::word, ascii_upper(text_.substr(begin_, position_ - begin_)));
}

char Lexer::peek(std::size_t ahead) const { return position_ + ahead < text_.size() ? text_[position_ + ahead] : '\0'; }

/// 0 if the next character cannot be part of an unquoted name.
std::size_t Lexer::name_character_bytes() const {
  const char c = peek();
  if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || is_decimal_digit(c)) return 1;
  if (c == '\0') return 0;
  const char32_t point = first_code_point(text_.substr(position_)).value;
  const bool is_sign = point < 0xc0 || point == U'×' || point == U'÷' || (point >= 0x2000 && point <= 0x3003) ||
                       (point >= 0xfeff && point <= 0xff0f);
  return is_sign ? 0 : vpl::utf8_length(text_.substr(position_));
}

void Lexer::skip_blanks() {
  for (;;) {
    begin_ = position_ = std::min(text_.find_first_not_of(" \t\r\n\f", position_), text_.size());
    if (peek() == '-' && peek(1) == '-') {
      position_ = std::min(text_.find_first_of("\r\n", position_), text_.size());
    } else if (peek() == '/' && peek(1) == '*') {
      const std::size_t end = text_.find("*/", position_ + 2);
      if (end == std::string_view::npos) fail(2, "unterminated comment", "close it with `*/`");
      else position_ = end + 2;
    } else {
      return;
    }
    comments_.push_back(token(Token::Kind::end, {}).at);
  }
}

Token Lexer::number() {
  const auto skip_digits = [this](std::size_t prefix) {
    position_ += prefix;
    while (is_decimal_digit(peek())) ++position_;
  };
  skip_digits(0);
  if (peek() == '.') skip_digits(1);
  const std::size_t exponent = peek(1) == '+' || peek(1) == '-' ? 2 : 1;
  if ((peek() == 'e' || peek() == 'E') && is_decimal_digit(peek(exponent))) skip_digits(exponent);
  const std::size_t end = position_;
  while (const std::size_t bytes = name_character_bytes()) position_ += bytes;
  const std::string_view written = text_.substr(begin_, position_ - begin_);
  if (position_ == end) return token(Token::Kind::number, std::string(written));
  return fail(written.size(), fmt::format("malformed number `{}`", written),
              "write a duration as INTERVAL '5' MINUTE, and a name that starts with a digit in double quotes");
}

Token Lexer::prefixed_name() {
  ++position_;
  while (const std::size_t bytes = name_character_bytes()) position_ += bytes;
  const std::string name = ascii_upper(text_.substr(begin_, position_ - begin_));
  if (name == "$ROWTIME") return token(Token::Kind::quoted_name, "$rowtime");
  if (name.size() > 1 && !is_decimal_digit(name[1])) return token(Token::Kind::constant, name.substr(1));
  position_ = begin_;
  return symbol();
}

Token Lexer::quoted() {
  const char quote = text_[position_++];
  const bool is_string = quote == '\'';
  std::string value;
  while (peek() != quote || peek(1) == quote) {
    if (position_ == text_.size() || (!is_string && (peek() == '\n' || peek() == '\r'))) {
      return fail(1, is_string ? "unterminated string" : "unterminated quoted name",
                  fmt::format("add the closing {0}; to include one, write {0}{0}", quote));
    }
    const std::size_t bytes = vpl::utf8_length(text_.substr(position_));
    // The engine marks its own columns with control characters.
    const bool is_control = static_cast<unsigned char>(peek()) < ' ';
    if (bytes == 0 || peek() == '\0' || (is_control && !is_string)) return stray_character();
    value += text_.substr(position_, bytes);
    position_ += peek() == quote ? 2 : bytes;
  }
  ++position_;
  if (!is_string && value.empty()) return fail(2, "empty quoted name", "write the empty string as ''");
  return token(is_string ? Token::Kind::string : Token::Kind::quoted_name, std::move(value));
}

Token Lexer::symbol() {
  const std::string_view pair = text_.substr(position_, 2);
  if (pair == "==") return fail(2, "`==` is not a SQL operator", "write `=`");
  if (pair == "&&") return fail(2, "`&&` is not a SQL operator", "write AND");
  if (pair == "//" || peek() == '#') return fail(1, "invalid comment syntax", "SQL comments start with `--`");
  if (is_among(pair, {"<=", ">=", "<>", "!=", "||", "::", "=>"})) position_ += 2;
  else if (std::string_view("()[]{},.;:+-*/%=<>|^$?").find(peek()) != std::string_view::npos) ++position_;
  else return stray_character();
  return token(Token::Kind::symbol, std::string(pair == "!=" ? "<>" : pair.substr(0, position_ - begin_)));
}

Token Lexer::stray_character() {
  begin_ = position_;
  const std::string_view rest = text_.substr(position_);
  if (vpl::utf8_length(rest) == 0) return fail(1, "invalid UTF-8", "save the file as UTF-8");
  const CodePoint point = first_code_point(rest);
  const std::string number = fmt::format("U+{:04X}", std::uint32_t{point.value});
  if (const Lookalike* known = find_lookalike(point.value))
    return fail(point.bytes, fmt::format("unexpected {} ({})", known->name, number), known->help);
  if (point.value < ' ') return fail(1, fmt::format("unexpected control character ({})", number), "delete it");
  return fail(point.bytes, fmt::format("unexpected character `{}` ({})", rest.substr(0, point.bytes), number),
              "if it is part of a name, put the name in double quotes");
}

Token Lexer::token(Token::Kind kind, std::string text) const {
  return {kind, {file_, static_cast<std::uint32_t>(begin_), static_cast<std::uint32_t>(position_)}, std::move(text)};
}

Token Lexer::fail(std::size_t bytes, std::string message, std::string_view help) {
  position_ = begin_ + bytes;
  Token end = token(Token::Kind::end, {});
  diagnostics_.error(code::syntax, end.at, std::move(message)).help = help;
  position_ = text_.size();
  has_failed_ = true;
  return end;
}

}  // namespace varpulis::sql
