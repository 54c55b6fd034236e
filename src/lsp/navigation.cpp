// Where names are declared and used, and how they get another one.
#include <nlohmann/json.hpp>

#include "base/name.h"
#include "lsp/features.h"
#include "sql/expression_syntax.h"
#include "sql/translate.h"

namespace varpulis::lsp {
namespace {

Json location(const ProgramView& program, SourceSpan at) { return {{"uri", program.uri_of(at.file)}, {"range", json_of(program.range(at))}}; }

const Occurrence* name_at(const ProgramView& program, Position at) { return program.names().at(program.document.offset(at)); }

/// Fields are called as their events call them.
bool can_be_renamed(const ProgramView& program, const Occurrence& name) {
  const Symbol& symbol = program.names().symbol(name);
  return symbol.kind != SymbolKind::field && !symbol.declarations.empty();
}

/// SQL may spell a name in any case.
bool occurs_in_sql(const ProgramView& program, const Symbol& symbol) {
  const sql::Identifier name{.text = symbol.name};
  return std::ranges::any_of(program.names().occurrences(), [&](const Occurrence& each) {
    const Symbol& other = program.names().symbol(each);
    return other.kind == symbol.kind && name.refers_to(other.name) &&
           sql::is_sql(program.compilation.sources.text(each.at.file));
  });
}

}  // namespace

Json definition(const ProgramView& program, Position at) {
  const Occurrence* name = name_at(program, at);
  Json found = Json::array();
  if (name == nullptr) return found;
  for (const Declaration& each : program.names().symbol(*name).declarations) found.push_back(location(program, each.name));
  return found;
}

Json references(const ProgramView& program, Position at, bool with_declarations) {
  const Occurrence* name = name_at(program, at);
  Json found = Json::array();
  if (name == nullptr) return found;
  for (const Occurrence& each : program.names().occurrences()) {
    if (each.symbol == name->symbol && (with_declarations || !each.is_declaration)) found.push_back(location(program, each.at));
  }
  return found;
}

Json highlights(const ProgramView& program, Position at) {
  const Occurrence* name = name_at(program, at);
  Json found = Json::array();
  if (name == nullptr) return found;
  for (const Occurrence& each : program.names().occurrences()) {
    if (each.symbol == name->symbol && each.at.file == 0) found.push_back({{"range", json_of(program.document.range(each.at))}, {"kind", each.is_declaration ? 3 : 2}});
  }
  return found;
}

Json prepare_rename(const ProgramView& program, Position at) {
  const Occurrence* name = name_at(program, at);
  if (name == nullptr || !can_be_renamed(program, *name)) return nullptr;
  return {{"range", json_of(program.document.range(name->at))}, {"placeholder", program.names().symbol(*name).name}};
}

Result<Json> rename(const ProgramView& program, Position at, const std::string& name) {
  const Occurrence* old = name_at(program, at);
  if (old == nullptr)
    return Error(ErrorCode::invalid_argument, "nothing to rename at this position. Hint: place the cursor on a name");
  const Symbol& symbol = program.names().symbol(*old);
  if (symbol.kind == SymbolKind::field)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("cannot rename `{}`: field names must match the input events. Hint: rename it in the "
                             "output instead, as in `.emit(new_name: old_name)`",
                             symbol.name));
  if (symbol.declarations.empty())
    return Error(
        ErrorCode::invalid_argument,
        fmt::format(
            "cannot rename `{}`: the name is not declared in this "
            "program and must match the input events. Hint: if the name changed in the input, use find and replace",
            symbol.name));
  if (occurs_in_sql(program, symbol))
    return Error(ErrorCode::unsupported,
                 fmt::format("cannot rename `{}`: imported SQL uses it. Hint: use find and replace", symbol.name));
  if (name.empty()) return Error(ErrorCode::invalid_argument, "the new name must not be empty");
  for (const Symbol& other : program.names().symbols()) {
    if (&other != &symbol && other.kind == symbol.kind && other.scope == symbol.scope && other.name == name && !other.declarations.empty()) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("`{}` is already declared. Hint: choose a different name", name));
    }
  }
  Json changes = Json::object();
  for (const Occurrence& each : program.names().occurrences()) {
    if (each.symbol != old->symbol) continue;
    changes[program.uri_of(each.at.file)].push_back({{"range", json_of(program.range(each.at))}, {"newText", written_name(name)}});
  }
  return Json{{"changes", std::move(changes)}};
}

}  // namespace varpulis::lsp
