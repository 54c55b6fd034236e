#include "sql/script_names.h"

#include <map>
#include <set>

#include "sql/codes.h"
#include "sql/lexer.h"
#include "sql/translate_query.h"

namespace varpulis::sql {
namespace {

using Qualifiers = std::vector<std::string>;  // the database, then the catalog

/// By the offset of a name, what precedes it with dots. The syntax tree has only the last part of a table name.
std::map<std::uint32_t, Qualifiers> qualifiers_by_offset(std::string_view text) {
  constexpr std::size_t qualifiers_max = 2;
  Diagnostics ignored;
  Lexer lexer(text, 0, ignored);
  std::map<std::uint32_t, Qualifiers> found;
  Qualifiers path;
  bool is_after_dot = false;
  for (Token token = lexer.next(); token.kind != Token::Kind::end; token = lexer.next()) {
    if (token.kind == Token::Kind::symbol && token.text == ".") {
      is_after_dot = true;
      continue;
    }
    if (std::exchange(is_after_dot, false)) found[token.at.begin] = path;
    else path.clear();
    path.insert(path.begin(), token.kind == Token::Kind::word
                                  ? std::string(text.substr(token.at.begin, token.at.size()))
                                  : token.text);
    path.resize(std::min(path.size(), qualifiers_max));
  }
  return found;
}

std::string qualified_name(const Qualifiers& qualifiers, const Identifier& name) {
  return fmt::format("{}.{}", fmt::join(qualifiers.rbegin(), qualifiers.rend(), "."), name.text);
}

/// Queries without definitions only get a warning, because they have always compiled.
void check_catalog_names(const Script& script, std::vector<Identifier> names, std::string_view text,
                         Diagnostics& diagnostics) {
  const bool is_error = !script.tables.empty() || std::ranges::any_of(script.queries, &ScriptQuery::is_insert);
  for (const TableDefinition& table : script.tables) names.push_back(table.name);
  names.insert(names.end(), script.skipped_tables.begin(), script.skipped_tables.end());
  std::ranges::sort(names, {}, [](const Identifier& name) { return name.at.begin; });
  const std::map<std::uint32_t, Qualifiers> qualifiers = qualifiers_by_offset(text);
  std::map<std::string, Qualifiers> longest;
  for (const Identifier& name : names) {
    const auto own = qualifiers.find(name.at.begin);
    if (own == qualifiers.end()) continue;
    Qualifiers& other = longest[ascii_upper(name.text)];
    const auto [in_own, in_other] = std::ranges::mismatch(own->second, other, {}, ascii_upper, ascii_upper);
    if (in_other == other.end()) other = own->second;
    else if (in_own != own->second.end()) {
      diagnostics.add({.code = is_error ? code::invalid : code::ignored,
                       .severity = is_error ? Severity::error : Severity::warning,
                       .message = fmt::format("`{}` and `{}` would be one table, because only the last part of a name "
                                              "is used",
                                              qualified_name(other, name), qualified_name(own->second, name)),
                       .at = name.at,
                       .help = "rename one of the tables"});
    }
  }
}

void check_definitions(const Script& script, Diagnostics& diagnostics) {
  std::set<std::string> names, views;
  const auto define = [&](std::string_view kind, const Identifier& name) {
    if (names.insert(ascii_upper(name.text)).second) return;
    diagnostics.error(code::invalid, name.at, fmt::format("{} `{}` is defined twice", kind, name.text)).help =
        "rename or remove one of them";
  };
  for (const TableDefinition& table : script.tables) define("table", table.name);
  for (const ScriptQuery& query : script.queries) {
    const Identifier& name = query.named.alias.name;
    if (query.is_insert || name.text.empty()) continue;
    define("view", name);
    views.insert(ascii_upper(name.text));
  }
  for (const ScriptQuery& query : script.queries) {
    const Identifier& name = query.named.alias.name;
    if (!query.is_insert || !views.contains(ascii_upper(name.text))) continue;
    diagnostics.error(code::invalid, name.at, fmt::format("cannot insert into the view `{}`", name.text)).help =
        "insert into a table of another name";
  }
}

/// A table that is written and read becomes a view of its INSERT.
void check_written_and_read(const Script& script, const TableUses& uses, Diagnostics& diagnostics) {
  for (std::size_t i = 0; i < script.queries.size(); ++i) {
    if (!script.queries[i].is_insert) continue;
    const Identifier& name = script.queries[i].named.alias.name;
    const TableUse use = uses.of(name);
    if (use.readers.empty()) continue;
    if (use.readers.front() <= i) {
      diagnostics.error(code::unsupported, name.at, fmt::format("table `{}` is read before it is written", name.text))
          .help = "move the INSERT before the queries that read the table; if they are different tables, rename one";
    } else if (use.writers.front() != i) {
      diagnostics
          .error(code::unsupported, name.at,
                 fmt::format("a second INSERT into `{}` is not supported, because the script also reads it", name.text))
          .help = "combine the queries with UNION ALL in one INSERT";
    }
  }
}

}  // namespace

TableUses::TableUses(const Script& script) {
  for (std::size_t i = 0; i < script.queries.size(); ++i) {
    const NamedQuery& named = script.queries[i].named;
    if (script.queries[i].is_insert) mentions_.push_back({.name = named.alias.name, .query = i, .is_written = true});
    for (const Identifier& table : tables_read(*named.query)) {
      const auto hides = [&](const NamedQuery& item) {
        return is_same_name(item.alias.name, table) &&
               std::ranges::count(tables_read(*item.query), table.at, &Identifier::at) == 0;
      };
      if (std::ranges::none_of(named.query->with, hides)) mentions_.push_back({.name = table, .query = i});
    }
  }
}

TableUse TableUses::of(const Identifier& table) const {
  TableUse use;
  for (const Mention& each : mentions_) {
    if (is_same_name(each.name, table)) (each.is_written ? use.writers : use.readers).push_back(each.query);
  }
  return use;
}

std::vector<Identifier> TableUses::names() const {
  std::vector<Identifier> all;
  all.reserve(mentions_.size());
  for (const Mention& each : mentions_) all.push_back(each.name);
  return all;
}

void check_script_names(const Script& script, const TableUses& uses, std::string_view text, Diagnostics& diagnostics) {
  const std::size_t errors = diagnostics.count(Severity::error);
  check_catalog_names(script, uses.names(), text, diagnostics);
  if (diagnostics.count(Severity::error) > errors) return;
  check_definitions(script, diagnostics);
  check_written_and_read(script, uses, diagnostics);
}

}  // namespace varpulis::sql
