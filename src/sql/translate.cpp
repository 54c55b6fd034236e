#include "sql/translate.h"

#include <set>

#include "sql/codes.h"
#include "sql/parser.h"
#include "sql/translate_query.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

/// `Query`, `Query2` and so on, except for the names of tables, views and other streams.
class QueryNames {
 public:
  QueryNames(std::span<const NamedQuery> statements, std::span<const std::string> streams) {
    for (const std::string& name : streams) taken_.insert(ascii_upper(name));
    for (const NamedQuery& statement : statements) {
      taken_.insert(ascii_upper(statement.alias.name.text));
      for (const Identifier& table : tables_read(*statement.query)) taken_.insert(ascii_upper(table.text));
    }
  }

  std::string next() {
    for (;;) {
      std::string name = ++count_ == 1 ? "Query" : fmt::format("Query{}", count_);
      if (!taken_.contains(ascii_upper(name))) return name;
    }
  }

 private:
  std::set<std::string> taken_;
  std::size_t count_ = 0;
};

std::vector<View> declared_views(std::span<const NamedQuery> statements, Diagnostics& diagnostics) {
  std::vector<View> views;
  std::set<std::string> names;
  for (const NamedQuery& statement : statements) {
    const Identifier& name = statement.alias.name;
    if (name.text.empty()) continue;
    views.push_back({.name = name});
    if (names.insert(ascii_upper(name.text)).second) continue;
    diagnostics.error(code::invalid, name.at, fmt::format("view `{}` is defined twice", name.text)).help =
        "rename or remove one of them";
  }
  return views;
}

/// Empty after an error.
std::vector<vpl::Statement> translate_statements(std::span<const NamedQuery> statements, QueryNames names,
                                                 FileTranslation& file) {
  std::vector<vpl::Statement> result;
  std::vector<std::tuple<std::size_t, const View*, Flow>> last_streams;
  std::size_t views = 0;
  for (const NamedQuery& statement : statements) {
    View* const view = statement.alias.name.text.empty() ? nullptr : &file.views[views++];
    const vpl::Name name =
        view != nullptr ? vpl::Name{view->name.text, view->name.at} : vpl::Name{names.next(), statement.query->at};
    std::optional<Flow> flow = translate_statement(statement, name, file);
    if (!flow) return {};
    if (view != nullptr) view->flow = flow;
    while (result.size() < file.streams.size()) result.emplace_back().at = statement.at;
    last_streams.emplace_back(result.size() - 1, view, std::move(*flow));
  }
  for (const auto& [stream, view, flow] : last_streams) {
    if (view == nullptr || !view->is_read) emit_rows(file.streams[stream], flow);
  }
  for (std::size_t i = 0; i < result.size(); ++i) result[i].node = std::move(file.streams[i]);
  return result;
}

}  // namespace

vpl::Program translate(std::string_view text, std::uint32_t file, Diagnostics& diagnostics,
                       const Options& options) {
  const std::size_t errors = diagnostics.count(Severity::error);
  TokenCursor tokens(text, file, diagnostics);
  const std::vector<NamedQuery> statements = parse_statements(tokens);
  FileTranslation translation{
      .diagnostics = diagnostics, .input_ends = options.input_ends, .views = declared_views(statements, diagnostics)};
  vpl::Program program;
  if (diagnostics.count(Severity::error) > errors) return program;
  program.statements = translate_statements(statements, QueryNames(statements, options.other_streams), translation);
  for (const SourceSpan at : tokens.comments())
    program.comments.push_back({.text = std::string(text.substr(at.begin, at.size())), .at = at});
  return program;
}

}  // namespace varpulis::sql
