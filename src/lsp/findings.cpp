#include "lsp/findings.h"

#include <nlohmann/json.hpp>

#include "vpl/apply_fixes.h"

namespace varpulis::lsp {
namespace {

int severity_of(Severity severity) { return severity == Severity::error ? 1 : severity == Severity::warning ? 2 : 3; }

/// At least one character, so that there is something to see.
Range visible_range(const Document& document, SourceSpan at) {
  Range range = document.range(at);
  if (range.start == range.end) ++range.end.character;
  return range;
}

/// The first import of the main program; the finding is in it or in what it imports.
SourceSpan place_of_import(const ProgramView& program, std::uint32_t file) {
  const std::string& name = program.compilation.sources.name(file);
  SourceSpan first;
  for (const vpl::Statement& statement : program.compilation.program.statements) {
    const auto* import = std::get_if<vpl::ImportStatement>(&statement.node);
    if (import == nullptr || statement.at.file != 0) continue;
    if (name.ends_with(import->path)) return import->path_at;
    if (first.empty()) first = import->path_at;
  }
  return first;
}

Json diagnostic_of(const ProgramView& program, const Diagnostic& found) {
  const bool is_here = found.at.file == 0;
  std::string message = found.message;
  if (!is_here) {
    const vpl::Position place = program.compilation.sources.position(found.at.file, found.at.begin);
    message = fmt::format("{}:{}:{}: {}", program.compilation.sources.name(found.at.file), place.line, place.column, message);
  }
  if (!found.help.empty()) message += "\n\nHint: " + found.help;
  Json json = {{"range", json_of(visible_range(program.document, is_here ? found.at : place_of_import(program, found.at.file)))},
               {"severity", severity_of(found.severity)},
               {"code", found.code},
               {"source", "varpulis"},
               {"message", std::move(message)}};
  Json related = Json::array();
  for (const Label& label : found.labels) related.push_back({{"location", {{"uri", program.uri_of(label.at.file)}, {"range", json_of(program.range(label.at))}}}, {"message", label.message}});
  if (!related.empty()) json["relatedInformation"] = std::move(related);
  return json;
}

bool touches(Range a, Range b) { return a.start <= b.end && b.start <= a.end; }

}  // namespace

Json diagnostics_of(const ProgramView& program) {
  Json all = Json::array();
  for (const Diagnostic& found : program.compilation.diagnostics.all()) all.push_back(diagnostic_of(program, found));
  return all;
}

Json code_actions(const ProgramView& program, Range range) {
  Json actions = Json::array();
  for (const Diagnostic& found : program.compilation.diagnostics.all()) {
    if (found.at.file != 0 || !touches(visible_range(program.document, found.at), range)) continue;
    for (const Fix& fix : found.fixes) {
      if (fix.at.file != 0) continue;
      const Json edit = {{"range", json_of(program.document.range(fix.at))}, {"newText", fix.replacement}};
      actions.push_back({{"title", fix.title},
                         {"kind", "quickfix"},
                         {"diagnostics", Json::array({diagnostic_of(program, found)})},
                         {"isPreferred", fix.applicability == Applicability::machine_applicable},
                         {"edit", {{"changes", {{program.uri, Json::array({edit})}}}}}});
    }
  }
  const vpl::FixedText fixed = vpl::apply_fixes(program.document.text(), 0, program.compilation.diagnostics);
  if (fixed.applied > 0) {
    const Json edit = {{"range", json_of(program.document.range({.file = 0, .begin = 0, .end = static_cast<std::uint32_t>(program.document.text().size())}))}, {"newText", fixed.text}};
    actions.push_back({{"title", "Apply all safe fixes"},
                       {"kind", "source.fixAll"},
                       {"edit", {{"changes", {{program.uri, Json::array({edit})}}}}}});
  }
  return actions;
}

}  // namespace varpulis::lsp
