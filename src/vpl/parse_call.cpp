// Operators of a pipeline and arguments of everything that has arguments.
#include "vpl/parser_state.h"
#include "vpl/syntax_codes.h"

namespace varpulis::vpl {

Call Parser::call() {
  const std::size_t first = position_;
  advance();  // the dot
  Call call;
  call.name = expect_name("an operator name after `.`");
  if (panicking_) {
    call.at = span_from(first);
    return call;
  }
  if (call.name.text == "emit" && at_word("as") && at(Kind::name, 1)) {
    advance();
    call.as_type = take_name();
  }
  if (at(Kind::left_paren)) {
    close_before_operator(call.name.text);
    call.arguments = arguments(true, options_.takes_condition && options_.takes_condition(call.name.text),
                               !options_.takes_months || options_.takes_months(call.name.text));
  } else {
    Diagnostic& missing = unexpected(fmt::format("`(` after `.{}`", call.name.text));
    if (missing.help.empty())
      missing.help = fmt::format("add parentheses, even if there are no arguments: `.{}()`", call.name.text);
    // What follows may well be the next operator.
    if (at(Kind::end) || at(Kind::dot) || at(Kind::arrow) || token().first_on_line) panicking_ = false;
  }
  call.at = span_from(first);
  return call;
}

/// `.where(x > 5 .emit(a: 1)`: the bracket of the first operator was forgotten, and the second is no method of 5. It is reported where it is
/// missing and put there, so that the rest is read as it is meant.
void Parser::close_before_operator(std::string_view name) {
  if (panicking_ || !options_.is_operator) return;
  const std::size_t open = position_;
  std::size_t depth = 0, braces = 0, place = 0;
  constexpr std::size_t tokens_max = 1000;  // each call looks ahead, so that longer ones go without
  for (std::size_t i = open; tokens_[i].kind != Kind::end && !(braces == 0 && next_declaration_starts(i)); ++i) {
    if (i - open > tokens_max) return;
    const Kind kind = tokens_[i].kind;
    if (kind == Kind::left_brace) ++braces;
    if (kind == Kind::right_brace && braces > 0) --braces;
    if (opens(kind)) ++depth;
    if (closes(kind) && --depth == 0) return;
    // `x.first()` may be a method, ` .emit(...)` hardly; and a branch, `name: .where(...)`, begins with a dot.
    const bool stands_apart = kind == Kind::dot && tokens_[i].begin > tokens_[i - 1].end && tokens_[i - 1].kind != Kind::colon;
    if (place == 0 && depth == 1 && stands_apart && tokens_[i + 1].kind == Kind::name && tokens_[i + 2].kind == Kind::left_paren &&
        options_.is_operator(text(tokens_[i + 1]))) {
      place = i;
    }
  }
  if (place == 0) return;
  const std::uint32_t end = tokens_[place - 1].end;
  const Token missing{.begin = end, .end = end, .kind = Kind::right_paren};
  const std::string next(text(tokens_[place + 1]));
  Diagnostic& diagnostic = error(syntax::unclosed_bracket, missing, fmt::format("expected `)` before `.{}`", next));
  diagnostic.help = fmt::format("add the closing parenthesis of `.{}`", name);
  diagnostic.labels.push_back({.at = span(tokens_[open]), .message = "opened here"});
  errors_.fix(diagnostic, end, end, ")", "insert `)`");
  tokens_.insert(tokens_.begin() + static_cast<std::ptrdiff_t>(place), missing);
}

std::vector<Argument> Parser::arguments(bool pipeline, bool of_conditions, bool takes_months) {
  std::vector<Argument> arguments;
  list(Kind::right_paren, [&] {
    const std::size_t value = at(Kind::name) && at(Kind::colon, 1) ? 2 : 0;
    if (takes_months && (at(Kind::comma, value + 1) || at(Kind::right_paren, value + 1))) months_token_ = index(value);
    arguments.push_back(argument(pipeline, of_conditions));
  });
  return arguments;
}

Argument Parser::argument(bool pipeline, bool is_condition) {
  const std::size_t first = position_;
  Argument argument;
  if (at(Kind::name) && at(Kind::colon, 1)) {
    argument.name = take_name();
    advance();
    if (pipeline && at(Kind::dot) && at(Kind::name, 1)) {
      while (at(Kind::dot) && !panicking_) {
        Nest nest(*this);
        if (!nest.ok) {
          too_deep(token());
          break;
        }
        argument.branch.push_back(call());
      }
      argument.at = span_from(first);
      return argument;
    }
  } else if (!is_condition && at(Kind::name) && at(Kind::equals, 1)) {
    // `.emit(a = 1)` or `f(a = 1)`: it cannot be told which is meant, but what follows is a value in both cases.
    Diagnostic& diagnostic = error(syntax::single_equals, token(1), "expected `:` or `==`, found `=`");
    diagnostic.help = "write `name: value` for a named argument, or `a == b` for a comparison";
    for (const std::string_view meant : {":", " =="}) {
      const bool compares = meant != ":";
      errors_.fix(diagnostic, compares ? token(1).begin : token().end, token(1).end, compares ? "==" : ":",
                  fmt::format("replace with `{}`", compares ? "==" : ":"), Applicability::maybe_incorrect);
    }
    argument.name = take_name();
    advance();
  }
  mode_.pattern_body = pipeline && argument.name.has_value();
  argument.value = expression_pointer();
  mode_.pattern_body = false;
  if (pipeline && !panicking_) {
    if (at_word("where") && starts_operand(1)) {
      advance();
      argument.filter = expression_pointer();
    }
    if (at_word("asc") || at_word("desc")) {
      argument.order = at_word("asc") ? SortOrder::ascending : SortOrder::descending;
      advance();
    }
  }
  argument.at = span_from(first);
  return argument;
}

}  // namespace varpulis::vpl
