// Operands: literals, names, brackets, conditionals and lambdas.
#include "base/time.h"
#include "vpl/lexer.h"
#include "vpl/literals.h"
#include "vpl/parser_state.h"
#include "vpl/syntax_codes.h"
#include "vpl/unintended_escape.h"

namespace varpulis::vpl {

Expression Parser::primary() {
  if (mode_.newline_ends && position_ > 0 && token().first_on_line && tokens_[position_ - 1].kind != Kind::colon &&
      indentation(position_) <= mode_.block_level && position_ != statement_token_) {
    // The operand was forgotten; the line is the next statement.
    const std::size_t first = position_;
    unexpected("an expression");
    return error_expression(first);
  }
  switch (kind()) {
    case Kind::integer:
    case Kind::floating:
    case Kind::timestamp:
    case Kind::text: return literal();
    case Kind::duration: return duration_literal();
    case Kind::formatted_text: return formatted_text();
    case Kind::left_paren: return parenthesized();
    case Kind::left_bracket: return array();
    case Kind::left_brace: return map();
    case Kind::name: {
      const std::string_view word = text(token());
      if (next_declaration_starts(position_)) break;  // the value was forgotten
      if (word == "true" || word == "false" || word == "null") return literal();
      if (word == "if" && starts_operand(1)) return conditional();
      const std::size_t first = position_;
      std::string name = name_of(token());
      advance();
      return make(NameExpression{.name = std::move(name)}, first, 0);
    }
    default: break;
  }
  const std::size_t first = position_;
  Diagnostic& diagnostic = unexpected("an expression");
  if (position_ > 0 && token().first_on_line && tokens_[position_ - 1].kind == Kind::equals)
    diagnostic.help = "add a value after `=`";
  if (at(Kind::arrow) && diagnostic.help.empty()) diagnostic.help = "use `->` only between the steps of a pattern";
  if (at(Kind::plus)) diagnostic.help = "remove the leading `+`; unary plus is not supported";
  return error_expression(first);
}

Expression Parser::literal() {
  const std::size_t first = position_;
  const std::string_view written = text(token());
  const Kind literal_kind = kind();
  TextLiteral string;
  if (literal_kind == Kind::text) string = {.value = string_value(), .raw = at_raw_string()};
  advance();
  switch (literal_kind) {
    case Kind::integer: return make(IntegerLiteral{.value = integer_value(written).value_or(0)}, first, 0);
    case Kind::floating:
      return make(FloatLiteral{.value = float_value(written).value_or(0), .text = std::string(written)}, first, 0);
    case Kind::timestamp:
      return make(TimestampLiteral{.ns = timestamp_value(written).value_or(0), .text = std::string(written)}, first, 0);
    case Kind::text: return make(std::move(string), first, 0);
    default: break;
  }
  if (written == "null") return make(NullLiteral{}, first, 0);
  return make(BoolLiteral{.value = written == "true"}, first, 0);
}

Expression Parser::duration_literal() {
  const std::size_t first = position_;
  const std::string_view written = text(token());
  DurationLiteral duration{.ns = duration_value(written).value_or(0),
                           .text = std::string(written),
                           .months = months_value(written).value_or(0)};
  if (duration.months > 0) {
    // Later checks see a plausible length, so that a misplaced month is reported once.
    duration.ns = std::uint64_t{duration.months} * 30 * ns_per_day;
    if (months_token_ != first) {
      errors_
          .report(syntax::misplaced_months, token().begin, token().end,
                  fmt::format("expected a duration of fixed length, found `{}`", written))
          .help = fmt::format(
          "months and years vary in length and only define calendar windows: `.window({}, align: true)`; elsewhere use "
          "days, such as `{}d`",
          written, duration.months / 12 * 365 + duration.months % 12 * 30);
    }
  }
  advance();
  return make(std::move(duration), first, 0);
}

std::string Parser::string_value() {
  const std::string_view written = text(token());
  if (written.size() > 2 && written.starts_with('"')) check_escapes(written.substr(1, written.size() - 2));
  return text_value(written);
}

void Parser::check_escapes(std::string_view content) {
  if (!options_.warns_of_escapes) return;
  const std::optional<UnintendedEscape> escape = unintended_escape(content);
  if (!escape) return;
  const std::string_view meaning = escape->letter == 't'   ? "a tab"
                                   : escape->letter == 'n' ? "a line feed"
                                                           : "a carriage return";
  Diagnostic& warning = errors_.warn(syntax::unintended_escape, token().begin, token().end,
                                     fmt::format("`\\{}` is {} in this string, which looks like {}", escape->letter,
                                                 meaning, escape->in_path ? "a Windows path" : "a regular expression"));
  // Without its first characters, which name a server in `\\host\share`.
  const bool has_other_escapes =
      content.find("\\\\", 1) != std::string_view::npos || content.find_first_of("\"\n") != std::string_view::npos;
  if (!at(Kind::text) || has_other_escapes) {
    warning.help = fmt::format("double the backslash: `\\\\{}`", escape->letter);
    return;
  }
  warning.help = "write a raw string, `r\"...\"`, which has no escapes, or double each backslash";
  errors_.fix(warning, token().begin, token().begin, "r", "make it a raw string");
}

Expression Parser::formatted_text() {
  const std::size_t first = position_;
  const std::size_t begin = token().begin + 2;
  std::size_t end = token().end;  // of the content: an unterminated one has no closing quote, which was reported
  if (formatted_text_end(text_, token().begin) == end) --end;
  Nest nest(*this);
  if (!nest.ok) return too_deep_expression(first);
  FormattedText result;
  std::string written;
  std::string outline;  // the parts as written, with a letter for each value
  std::size_t height = 0;
  for (std::size_t i = begin; i < end; ++i) {
    const char c = text_[i];
    const bool is_brace = c == '{' || c == '}';
    if (c == '\\' && i + 1 < end) {
      written += text_.substr(i++, 2);
    } else if (is_brace && i + 1 < end && text_[i + 1] == c) {
      written += c;
      ++i;
    } else if (c == '{') {
      std::size_t depth = 1, close = i + 1;
      for (bool in_string = false; close < end; ++close) {
        const std::size_t raw_end = in_string ? std::string_view::npos : raw_text_end(text_, close);
        if (raw_end != std::string_view::npos) close = raw_end - 1;
        else if (text_[close] == '\\') ++close;
        else if (text_[close] == '"') in_string = !in_string;
        else if (!in_string && text_[close] == '{') ++depth;
        else if (!in_string && text_[close] == '}' && --depth == 0) break;
      }
      close = std::min(close, end);
      outline += written + 'X';
      result.parts.push_back({.text = text_value('"' + std::exchange(written, {}) + '"'), .value = value_in_text(i + 1, close)});
      height = std::max(height, height_);
      i = close;
    } else {
      written += c;
    }
  }
  check_escapes(outline + written);
  if (!written.empty() || result.parts.empty()) result.parts.push_back({.text = text_value('"' + written + '"'), .value = nullptr});
  advance();
  return make(std::move(result), first, height + 1);
}

ExpressionPtr Parser::value_in_text(std::size_t begin, std::size_t end) {
  // Outside of brackets and strings a colon has no place in an expression; what follows it is no text of this language.
  std::size_t depth = 0, colon = begin;
  for (bool in_string = false; colon < end; ++colon) {
    if (const std::size_t raw_end = in_string ? std::string_view::npos : raw_text_end(text_, colon); raw_end <= end) {
      colon = raw_end - 1;
      continue;
    }
    const char c = text_[colon];
    if (c == '"') in_string = !in_string;
    if (in_string) continue;
    if (c == '@') colon = std::min(text_.find_first_of(" )],}", colon), end) - 1;  // a timestamp has colons of its own
    if (c == ':' && depth == 0) break;
    if (c == '(' || c == '[' || c == '{') ++depth;
    if ((c == ')' || c == ']' || c == '}') && depth > 0) --depth;
  }
  if (colon < end) {
    const auto at = static_cast<std::uint32_t>(colon);
    error(syntax::unexpected_token, {.begin = at, .end = at + 1, .kind = Kind::colon}, "expected `}`, found `:`").help =
        "format specifiers such as `{x:.1f}` are not supported; compute the value instead: `{round(x * 10) / 10.0}`";
  }
  Parser inside(text_, lex_part(text_, begin, colon, errors_), errors_, options_);
  inside.nesting_ = nesting_;
  inside.in_text_ = true;
  ExpressionPtr value = inside.expression_pointer();
  if (!inside.panicking_ && !inside.at(Kind::end)) inside.unexpected("`}`");
  height_ = inside.height_;
  return value;
}

Expression Parser::parenthesized() {
  const std::size_t open = position_;
  Nest nest(*this);
  if (!nest.ok) {
    too_deep(token());
    skip_brackets();
    return error_expression(open);
  }
  const bool pattern_body = mode_.pattern_body;
  Expression inner;
  std::size_t height = 0;
  {
    ModeScope brackets(*this, Mode{.pattern_body = pattern_body});
    advance();
    inner = expression();
    height = height_;
    close(Kind::right_paren, open);
  }
  inner.parenthesized = true;
  height_ = height;
  return inner;
}

Expression Parser::array() {
  const std::size_t first = position_;
  std::vector<Expression> elements;
  std::size_t height = 0;
  list(Kind::right_bracket, [&] {
    elements.push_back(expression());
    height = std::max(height, height_);
  });
  return make(ArrayLiteral{.elements = std::move(elements)}, first, height + 1);
}

Expression Parser::map() {
  const std::size_t first = position_;
  std::vector<MapEntry> entries;
  std::size_t height = 0;
  list(Kind::right_brace, [&] {
    MapEntry entry;
    if (at(Kind::text)) {
      entry.quoted = true;
      entry.raw = at_raw_string();
      entry.key = {.text = string_value(), .at = span(token())};
      advance();
    } else {
      entry.key = expect_name("a key (a name or a string)");
    }
    if (!panicking_ && expect(Kind::colon)) {
      entry.value = expression();
      height = std::max(height, height_);
    }
    entries.push_back(std::move(entry));
  });
  return make(MapLiteral{.entries = std::move(entries)}, first, height + 1);
}

Expression Parser::conditional() {
  const std::size_t first = position_;
  Nest nest(*this);
  if (!nest.ok) return too_deep_expression(first);
  advance();
  Expression condition = expression();
  return conditional_rest(std::move(condition), first);
}

/// `then a else b`, after the condition.
Expression Parser::conditional_rest(Expression condition, std::size_t first) {
  std::size_t height = height_;
  Conditional result{.condition = std::make_unique<Expression>(std::move(condition))};
  const auto part = [&](std::string_view word) {
    if (!panicking_ && !accept_word(word)) unexpected(fmt::format("`{}`", word));
    if (panicking_) return std::make_unique<Expression>(Expression{.at = span_from(position_)});
    ExpressionPtr expression = expression_pointer();
    height = std::max(height, height_);
    return expression;
  };
  result.then = part("then");
  result.otherwise = part("else");
  return make(std::move(result), first, height + 1);
}

Expression Parser::lambda() {
  const std::size_t first = position_;
  Nest nest(*this);
  if (!nest.ok) return too_deep_expression(first);
  Lambda lambda;
  if (at(Kind::name)) {
    lambda.parameters.push_back(take_name());
  } else {
    advance();
    while (at(Kind::name)) {
      lambda.parameters.push_back(take_name());
      accept(Kind::comma);
    }
    advance();  // the bracket, seen by lambda_starts()
  }
  advance();  // =>
  const bool map_follows = at(Kind::right_brace, 1) || ((at(Kind::name, 1) || at(Kind::text, 1)) && at(Kind::colon, 2));
  if (at(Kind::left_brace) && !map_follows && !in_text_) {
    const std::size_t outside = std::exchange(deepest_, 0);
    lambda.block = std::make_shared<Block>(lambda_block());
    const std::size_t inside = std::exchange(deepest_, std::max(outside, deepest_));
    return make(std::move(lambda), first, inside + 1);
  }
  lambda.body = expression_pointer();
  return make(std::move(lambda), first, height_ + 1);
}

}  // namespace varpulis::vpl
