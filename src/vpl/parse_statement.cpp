// Statements. No word is reserved: a statement begins with a keyword only when the tokens after it fit.
#include "base/edit_distance.h"
#include "vpl/parser_state.h"
#include "vpl/program_path.h"
#include "vpl/syntax_codes.h"

namespace varpulis::vpl {

namespace {

const std::vector<std::string>& declaration_words() {
  static const std::vector<std::string> words = {"stream", "event",  "type",      "fn",      "let",     "var",
                                                 "const",  "config", "connector", "context", "pattern", "import"};
  return words;
}

/// Words of other languages and what they are in VPL; empty for other words.
std::string_view meant_by(std::string_view word) {
  if (word == "function" || word == "func" || word == "def" || word == "fun") return "fn";
  if (word == "class" || word == "struct" || word == "record") return "event";
  return {};
}

constexpr std::string_view program_path_help =
    "this is a file name, but VPL source is expected; to run the file, use `varpulis run -f FILE` instead of `-e`";

/// Whether the whole source is the path of a program, as in `run -e rules.vpl`.
bool source_is_program_path(std::string_view source) {
  source = source.substr(0, source.find_last_not_of(" \r\n") + 1);
  return is_program_path(source) && source.find_first_of(" \n") == std::string_view::npos;
}

}  // namespace

bool Parser::declaration_word(std::string_view word) {
  return std::ranges::find(declaration_words(), word) != declaration_words().end();
}

/// Whether a declaration begins at the token, judged by the tokens after the keyword: the same test as declaration(), but strict, so
/// that it also serves where something else is expected.
bool Parser::declaration_starts(std::size_t index) const {
  const auto kind_at = [&](std::size_t ahead) { return tokens_[std::min(index + ahead, tokens_.size() - 1)].kind; };
  const auto word_at = [&](std::size_t ahead) { return text(tokens_[std::min(index + ahead, tokens_.size() - 1)]); };
  if (kind_at(0) != Kind::name) return false;
  if (kind_at(1) == Kind::assign) return true;
  const std::string_view word = word_at(0);
  const Kind third = kind_at(2);
  if (word == "import") return kind_at(1) == Kind::text || (word_at(1) == "fn" && third == Kind::name);
  if (word == "config" && kind_at(1) == Kind::colon) return kind_at(2) == Kind::name && kind_at(3) == Kind::colon;
  // Operands and aliases may be called like keywords: what is declared stands on the line of the keyword and is no operator.
  const std::string_view name = word_at(1);
  if (kind_at(1) != Kind::name || tokens_[index + 1].first_on_line) return false;
  if (name == "and" || name == "or" || name == "not" || name == "in" || name == "is") return false;
  if (word == "stream" || word == "let" || word == "var" || word == "const")
    return third == Kind::equals || third == Kind::colon;
  if (word == "event") return third == Kind::colon || third == Kind::left_brace || word_at(2) == "extends";
  if (word == "type") return third == Kind::equals || third == Kind::colon;
  if (word == "fn") return third == Kind::left_paren;
  if (word == "config") return third == Kind::left_brace;
  if (word == "connector" || word == "pattern" || word == "table") return third == Kind::equals;
  if (word != "context") return false;
  // This declaration has no mark of its own: it needs brackets, or another declaration below it.
  const Token& after = tokens_[std::min(index + 2, tokens_.size() - 1)];
  return third == Kind::left_paren || third == Kind::end ||
         (after.first_on_line && third == Kind::name &&
          (declaration_word(text(after)) || (text(after) == "table" && kind_at(4) == Kind::equals)));
}

Statement Parser::statement(bool top_level) {
  const std::size_t first = position_;
  statement_token_ = first;
  Statement statement;
  if (top_level && at_word("table") && at(Kind::name, 1) && at(Kind::equals, 2)) statement.node = stream_declaration();
  else if (!declaration(statement)) statement.node = control_statement(top_level);
  statement.at = span_from(first);
  return statement;
}

bool Parser::declaration(Statement& into) {
  if (!at(Kind::name)) return false;
  const bool named = at(Kind::name, 1);
  if (named && at_word("stream")) into.node = stream_declaration();
  else if (named && at_word("event")) into.node = event_declaration();
  else if (named && at_word("type")) into.node = type_declaration();
  else if (named && at_word("fn")) into.node = function_declaration();
  else if (named && (at_word("let") || at_word("var") || at_word("const"))) into.node = variable_declaration();
  else if (named && at_word("connector")) into.node = connector_declaration();
  else if (named && at_word("context")) into.node = context_declaration();
  else if (named && at_word("pattern")) into.node = pattern_declaration();
  else if (at_word("config") && (named || at(Kind::colon, 1))) into.node = config_declaration();
  else if (at_word("import") && (at(Kind::text, 1) || (at_word("fn", 1) && at(Kind::name, 2))))
    into.node = import_statement();
  else return false;
  return true;
}

/// Whether one of if, for, while, return, break, continue, emit begins here.
bool Parser::control_starts() const {
  if (!at(Kind::name) || at(Kind::assign, 1) || at(Kind::equals, 1)) return false;
  const bool ends_here = token(1).first_on_line || at(Kind::end, 1) || at(Kind::right_brace, 1);
  if (at_word("if") || at_word("while") || at_word("elif")) return starts_operand(1) && !ends_here;
  if (at_word("else")) return at(Kind::colon, 1) || at_word("if", 1);
  if (at_word("for")) return at(Kind::name, 1) && at_word("in", 2);
  if (at_word("return")) return ends_here || starts_operand(1);
  if (at_word("break") || at_word("continue")) return ends_here;
  return at_word("emit") && at(Kind::name, 1) && at(Kind::left_paren, 2);
}

Statement::Node Parser::control_statement(bool top_level) {
  if (!control_starts()) {
    if (at(Kind::name) && at(Kind::assign, 1)) {
      Name name = take_name();
      advance();
      return AssignStatement{.name = std::move(name), .value = expression()};
    }
    return misspelt_statement(top_level);
  }
  const Token& word = token();
  if (at_word("elif") || at_word("else")) {
    error(syntax::else_without_if, word, fmt::format("`{}` has no matching `if` at the same indentation", text(word)))
        .help = "indent `elif` and `else` to the same level as their `if`";
    const std::size_t own = indentation();
    advance();
    if (!at(Kind::colon)) (void)expression();
    (void)block(own);
    return ErrorStatement{};
  }
  if (top_level) {
    Diagnostic& diagnostic =
        error(syntax::not_at_top_level, word, fmt::format("expected a declaration, found `{}`", text(word)));
    diagnostic.help = at_word("for") ? "move the loop into a function; to repeat declarations, write an unindented "
                                       "`for x in 1..3:` with literal bounds and an indented "
                                       "body"
                                     : fmt::format("move `{}` into a function body", text(word));
    skip_statement(indentation());
    return ErrorStatement{};
  }
  if (at_word("if")) return if_statement();
  if (at_word("for")) return for_statement();
  if (at_word("while")) return while_statement();
  if (at_word("return")) return return_statement();
  if (at_word("emit")) return emit_statement();
  const bool breaks = at_word("break");
  advance();
  if (breaks) return BreakStatement{};
  return ContinueStatement{};
}

/// Neither declaration nor control statement: an expression, or a mistake.
Statement::Node Parser::misspelt_statement(bool top_level) {
  const Token& word = token();
  if (at(Kind::name) && declaration_word(text(word)) && !at(Kind::left_paren, 1) && !at(Kind::dot, 1) &&
      !at(Kind::compound_assign, 1) && (token(1).first_on_line || !infix_word(1))) {
    const std::string expected =
        at_word("import") ? "a quoted file path after `import`" : fmt::format("a name after `{}`", text(word));
    advance();
    unexpected(expected);
    return ErrorStatement{};
  }
  const bool named =
      at(Kind::name, 1) && !token(1).first_on_line && !infix_word(1) && !(at_word("not", 1) && at_word("in", 2));
  if (at(Kind::name) && named) {
    // Two names in a row are no expression: a misspelt keyword, or one of another language.
    std::string meant(meant_by(text(word)));
    if (meant.empty() && text(word) != "emit") meant = nearest_name(text(word), declaration_words()).value_or("");
    if (!meant.empty()) {
      Diagnostic& diagnostic =
          error(syntax::unknown_statement, word, fmt::format("expected a declaration, found `{}`", text(word)));
      diagnostic.help = fmt::format("did you mean `{}`?", meant);
      fix_spelling(diagnostic, word, meant, declaration_words());
      // Go on as if it had been written, so that the rest of the statement is checked as well.
      const bool outer = std::exchange(panicking_, false);
      Statement statement;
      if (meant == "stream") statement.node = stream_declaration();
      else if (meant == "event") statement.node = event_declaration();
      else if (meant == "fn") statement.node = function_declaration();
      else if (meant == "pattern") statement.node = pattern_declaration();
      else if (meant == "connector") statement.node = connector_declaration();
      else if (meant == "type") statement.node = type_declaration();
      else if (meant == "context") statement.node = context_declaration();
      else if (meant == "let" || meant == "var" || meant == "const") statement.node = variable_declaration();
      else panicking_ = true;
      panicking_ = panicking_ || outer;
      return std::move(statement.node);
    }
  }
  if (top_level && at(Kind::name) && at(Kind::equals, 1) && at(Kind::name, 2) && at(Kind::left_paren, 3)) {
    const std::string_view source = text(token(2));
    const bool stream = source == "merge" || source == "join" || source == "left_join" || source == "right_join" ||
                        source == "full_join" || source == "asof_join" || source == "sequence" || source == "timer";
    if (stream || source == "SEQ") {
      Diagnostic& diagnostic =
          error(syntax::unknown_statement, word, fmt::format("expected a declaration, found `{}`", text(word)));
      diagnostic.help = fmt::format("write `{} {} = ...`", stream ? "stream" : "pattern", text(word));
      fix_insert(diagnostic, word.begin, stream ? "stream " : "pattern ");
      panicking_ = true;
      advance();
      return ErrorStatement{};
    }
  }
  if (at(Kind::name) && (at(Kind::equals, 1) || at(Kind::compound_assign, 1))) {
    Diagnostic& diagnostic = error(syntax::foreign_operator, token(1),
                                   fmt::format("expected `:=` in an assignment, found `{}`", text(token(1))));
    if (at(Kind::equals, 1)) {
      diagnostic.help = "use `:=` to assign to a variable, or `let` or `var` to declare one";
      fix(diagnostic, token(1), ":=");
    } else {
      diagnostic.help = fmt::format("write `{} := {} {} ...`", text(word), text(word), text(token(1)).substr(0, 1));
    }
    Name name = take_name();
    advance();
    return AssignStatement{.name = std::move(name), .value = expression()};
  }
  return expression_statement(top_level);
}

Statement::Node Parser::expression_statement(bool top_level) {
  const Token& first = token();
  if (closes(kind())) {
    error(syntax::unmatched_bracket, first,
          fmt::format("unexpected {} without a matching opening bracket", describe(kind())))
        .help = "remove the bracket, or add the opening bracket";
    advance();
    panicking_ = true;
    return ErrorStatement{};
  }
  if (!starts_operand(0) && !at(Kind::name)) {
    Diagnostic& diagnostic =
        error(syntax::statement_expected, first,
              fmt::format("expected {}, found {}", top_level ? "a declaration" : "a statement", found()));
    if (source_is_program_path(text_)) diagnostic.help = program_path_help;
    else if (at(Kind::dot) || at(Kind::arrow)) diagnostic.help = "attach the operator to a `stream` declaration";
    else if (top_level && !first.first_on_line && (text(first) == "," || text(first) == "=>"))
      diagnostic.help =
          "write `A -> B` for a sequence of events, or `merge(A, B)` to combine streams; declarations need no "
          "separator";
    else if (const std::string_view word = word_with_colons(); !word.empty())
      diagnostic.help = fmt::format("enclose names with special characters in backticks: `` `{}` ``", word);
    panicking_ = true;
    advance();
    return ErrorStatement{};
  }
  if (top_level && at(Kind::left_brace) && at(Kind::integer, 1)) {
    error(syntax::statement_expected, first, "expected a declaration, found `{`").help =
        "put the repetition count directly after the event type: `T{3} where ...`, `T{3}.increasing(f)`";
    panicking_ = true;
    advance();
    return ErrorStatement{};
  }
  // In `stream S = SELECT v FROM T`, SELECT parses as an event type, so the error is at a later word.
  const auto is_sql_word = [this](const Token& each) {
    return text(each) == "SELECT" || text(each) == "select" || text(each) == "FROM";
  };
  const bool is_sql = is_sql_word(first) || (position_ > 0 && is_sql_word(tokens_[position_ - 1])) ||
                      (position_ > 1 && is_sql_word(tokens_[position_ - 2]));
  const std::size_t first_position = position_;
  std::string found_text = found();
  Expression value = expression();
  if (top_level && !panicking_ && !std::holds_alternative<CallExpression>(value.node) &&
      !std::holds_alternative<ErrorExpression>(value.node)) {
    Diagnostic& diagnostic =
        error(syntax::statement_expected, first, fmt::format("expected a declaration, found {}", found_text));
    diagnostic.help =
        "only declarations (stream, event, pattern, fn, let, ...), assignments with `:=` and calls are allowed at the "
        "top level";
    if (first.kind == Kind::left_brace) {
      diagnostic.help += "; if this file contains JSON events, pass the VPL program in its place";
    } else if (source_is_program_path(text_)) {
      diagnostic.help = program_path_help;
    } else if (is_sql) {
      diagnostic.help = "VPL is not SQL; write a query as `stream S = T .where(v > 1) .emit(v: v)`";
    } else if (text(first) == "within") {
      diagnostic.help = "in a stream, write the timeout as an operator: `.within(5m)`";
    } else if (first.kind == Kind::name && !first.first_on_line && first_position > 0 &&
               position_ == first_position + 1) {
      diagnostic.help =
          "the declaration ends before this word; write `A -> B` for a sequence of events, `A as a` for an alias, or "
          "`.name(...)` for an operator";
    } else if (first.kind == Kind::name) {
      std::string meant(meant_by(text(first)));
      if (meant.empty()) meant = nearest_name(text(first), declaration_words()).value_or("");
      if (!meant.empty() && meant != text(first)) diagnostic.help = fmt::format("did you mean `{}`?", meant);
    }
    panicking_ = true;
  }
  return ExpressionStatement{.value = std::move(value)};
}

// ---- control statements ----------------------------------------------------------------------------------------------

Statement::Node Parser::if_statement() {
  const std::size_t first = position_, own = indentation();
  advance();
  Expression condition = expression();
  if (at_word("then") && !panicking_) {
    // An expression after all; it may be the value of a function.
    Expression value = conditional_rest(std::move(condition), first);
    return ExpressionStatement{.value = std::move(value)};
  }
  return if_rest(own, std::move(condition));
}

Statement::Node Parser::if_rest(std::size_t own, Expression condition) {
  IfStatement statement;
  statement.branches.push_back({.condition = std::move(condition), .body = block(own)});
  while (!panicking_ && token().first_on_line && indentation(position_) == own) {
    const bool two_words = at_word("else") && at_word("if", 1) && !token(1).first_on_line;
    if (two_words || ((at_word("elseif") || at_word("elsif")) && starts_operand(1))) {
      const Token& last = two_words ? token(1) : token();
      Diagnostic& diagnostic = errors_.report(
          syntax::unknown_statement, token().begin, last.end,
          fmt::format("expected `elif`, found `{}`", text_.substr(token().begin, last.end - token().begin)));
      errors_.fix(diagnostic, token().begin, last.end, "elif", "replace with `elif`");
      if (two_words) advance();
    } else if (!(at_word("elif") && starts_operand(1))) {
      break;
    }
    advance();
    Expression next = expression();
    statement.branches.push_back({.condition = std::move(next), .body = block(own)});
  }
  if (!panicking_ && token().first_on_line && indentation(position_) == own && at_word("else") && at(Kind::colon, 1)) {
    advance();
    statement.otherwise = block(own);
  }
  return statement;
}

Statement::Node Parser::for_statement() {
  const std::size_t own = indentation();
  ForStatement statement;
  advance();
  statement.variable = take_name();
  advance();  // in
  statement.iterable = expression();
  statement.body = block(own);
  return statement;
}

Statement::Node Parser::while_statement() {
  const std::size_t own = indentation();
  WhileStatement statement;
  advance();
  statement.condition = expression();
  statement.body = block(own);
  return statement;
}

Statement::Node Parser::return_statement() {
  ReturnStatement statement;
  advance();
  if (!token().first_on_line && !at(Kind::end) && !at(Kind::right_brace)) statement.value = expression_pointer();
  return statement;
}

Statement::Node Parser::emit_statement() {
  EmitStatement statement;
  advance();
  statement.type = take_name();
  statement.fields = arguments(false);
  return statement;
}

}  // namespace varpulis::vpl
