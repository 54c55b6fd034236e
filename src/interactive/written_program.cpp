#include "interactive/written_program.h"

#include <algorithm>
#include <array>
#include <set>

#include "sema/parser_options.h"

namespace varpulis::interactive {
namespace {

/// `stream Hot`, `variable limit`: what a statement declares; empty: nothing that has a name.
struct Declared {
  std::string operator()(const vpl::ContextDeclaration& node) const { return "context " + node.name.text; }
  std::string operator()(const vpl::ConnectorDeclaration& node) const { return "connector " + node.name.text; }
  std::string operator()(const vpl::EventDeclaration& node) const { return "event " + node.name.text; }
  std::string operator()(const vpl::TypeDeclaration& node) const { return "type " + node.name.text; }
  std::string operator()(const vpl::VariableDeclaration& node) const { return "variable " + node.name.text; }
  std::string operator()(const vpl::FunctionDeclaration& node) const { return "fn " + node.name.text; }
  std::string operator()(const vpl::StreamDeclaration& node) const { return "stream " + node.name.text; }
  std::string operator()(const vpl::PatternDeclaration& node) const { return "pattern " + node.name.text; }
  std::string operator()(const vpl::ImportStatement& node) const { return "import " + node.path; }
  template <typename Node>
  std::string operator()(const Node& /*node*/) const {
    return {};
  }
};

std::string declared_by(const vpl::Statement& statement) { return std::visit(Declared{}, statement.node); }

}  // namespace

std::string with_statements(std::string_view program, std::string_view added, const catalog::Catalog& catalog) {
  const vpl::ParserOptions options = sema::parser_options(catalog);
  Diagnostics ignored;  // compiling the result tells what is wrong
  std::set<std::string> replaced;
  for (const vpl::Statement& statement : vpl::parse(added, options, ignored).statements) replaced.insert(declared_by(statement));
  replaced.erase("");
  std::string text;
  std::size_t kept = 0;
  for (const vpl::Statement& statement : vpl::parse(program, options, ignored).statements) {
    if (!replaced.contains(declared_by(statement)) || statement.at.begin < kept) continue;
    text += program.substr(kept, statement.at.begin - kept);
    // Of a loop the same place stands for several statements.
    kept = std::max<std::size_t>(kept, std::min(program.find_first_not_of(" \t\r", statement.at.end), program.size()));
    if (kept < program.size() && program[kept] == '\n') ++kept;
  }
  text += program.substr(std::min(kept, program.size()));
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  text += added;
  if (!text.ends_with('\n')) text += '\n';
  return text;
}

bool begins_statement(std::string_view line) {
  constexpr std::array<std::string_view, 13> words = {"event", "stream", "table",   "connector", "fn",     "let", "var",
                                                      "const", "config", "context", "pattern",   "import", "type"};
  const std::size_t end = std::min(line.find_first_of(" \t"), line.size());
  const std::size_t next = std::min(line.find_first_not_of(" \t", end), line.size());
  // `event { ... }` is an event of that name.
  return next < line.size() && line[next] != '{' && line[next] != '(' && std::ranges::find(words, line.substr(0, end)) != words.end();
}

}  // namespace varpulis::interactive
