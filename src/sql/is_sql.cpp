// Tells SQL from VPL. A valid VPL program starts with a declaration, an assignment or a call.
#include "sql/expression_syntax.h"
#include "sql/lexer.h"
#include "sql/parser.h"
#include "sql/translate.h"

namespace varpulis::sql {
namespace {

/// A query after VPL comments is still SQL, whose lexer explains the mistake.
std::string_view after_vpl_comments(std::string_view text) {
  for (;;) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    if (!text.starts_with('#') && !text.starts_with("//")) return text;
    text.remove_prefix(std::min(text.find('\n'), text.size()));
  }
}

bool may_declare_function(std::string_view text, std::string_view name) {
  return text.find(fmt::format("fn {}", name)) != std::string_view::npos ||
         text.find("import \"") != std::string_view::npos;
}

/// Statements whose first word alone is too common to indicate SQL.
bool starts_script(const Token& first, const Token& second) {
  if (first.text == "RESET") return second.kind == Token::Kind::string || second.text == ";";
  return second.kind == Token::Kind::word &&
         is_among(fmt::format("{} {}", first.text, second.text),
                  {"EXECUTE STATEMENT", "EXECUTE INSERT", "ADD JAR", "REMOVE JAR", "LOAD MODULE", "UNLOAD MODULE"});
}

}  // namespace

bool is_sql(std::string_view text) {
  text = after_vpl_comments(text);
  Diagnostics ignored;
  Lexer lexer(text, 0, ignored);
  Token first = lexer.next();
  while (first.kind == Token::Kind::symbol && is_among(first.text, {"(", ";"})) first = lexer.next();
  if (first.kind != Token::Kind::word) return text.starts_with("--");
  const Token second = lexer.next();
  if (!is_among(first.text, {"SELECT", "WITH"}) && statement_alternative(first.text).empty())
    return starts_script(first, second);
  if (second.kind != Token::Kind::symbol) return first.text == "SELECT" || !lexer.has_failed();
  if (second.text != "(") return first.text == "SELECT" && !is_among(second.text, {":", ".", "[", "?", "="});
  const std::string_view written = text.substr(first.at.begin, first.at.size());
  return (first.text == "SELECT" || written == "VALUES") && !may_declare_function(text, written);
}

}  // namespace varpulis::sql
