// What stands beside the text of a program: what operators keep, kinds of values, and what can be done with a stream.
#include <nlohmann/json.hpp>

#include "lsp/descriptions.h"
#include "lsp/features.h"
#include "sema/parser_options.h"
#include "vpl/format.h"

namespace varpulis::lsp {

Json inlay_hints(const ProgramView& program, const SampleResults& results, Range range) {
  Json hints = Json::array();
  const auto add = [&](std::uint32_t offset, const std::string& label, const std::string& tooltip = {}) {
    const Position at = program.document.position(offset);
    if (at < range.start || range.end < at) return;
    Json hint = {{"position", json_of(at)}, {"label", label}, {"paddingLeft", true}};
    if (!tooltip.empty()) hint["tooltip"] = tooltip;
    hints.push_back(std::move(hint));
  };
  if (program.compilation.plan != nullptr) {
    for (const plan::Stage& stage : program.compilation.plan->stages) {
      for (const catalog::BoundOperator& each : stage.operators) {
        const std::string kept = plan::state_text(*each.spec);
        if (!kept.empty() && each.at.file == 0) add(each.at.end, "state: " + kept);
      }
    }
  }
  for (const Symbol& symbol : program.names().symbols()) {
    if (const auto found = results.find(symbol.name); symbol.kind == SymbolKind::rows && found != results.end()) {
      for (const Declaration& each : symbol.declarations) {
        if (each.keyword == "stream" && each.name.file == 0) add(each.whole.end, label_of(found->second), found->second.last);
      }
    }
    if (symbol.kind != SymbolKind::variable) continue;
    const auto known = program.notes.variables.find(symbol.name);
    if (known == program.notes.variables.end() || !sema::is_known(known->second)) continue;
    for (const Declaration& each : symbol.declarations) {
      if (each.name.file == 0) add(each.name.end, fmt::format(": {}", kind_name(known->second)));
    }
  }
  return hints;
}

Json code_lenses(const ProgramView& program, const Host& host) {
  Json lenses = Json::array();
  if (host.run == nullptr || program.compilation.plan == nullptr) return lenses;
  const std::string events = host.events_of ? host.events_of(program.path) : std::string();
  for (const Symbol& symbol : program.names().symbols()) {
    for (const Declaration& each : symbol.declarations) {
      if (each.keyword != "stream" || each.name.file != 0) continue;
      const auto add = [&](std::string_view title, std::string_view command) {
        lenses.push_back({{"range", json_of(program.document.range(each.name))}, {"command", {{"title", title}, {"command", command}, {"arguments", Json::array({program.uri, symbol.name, events})}}}});
      };
      if (lenses.empty()) {  // they are about the whole file
        add("test coverage", "varpulis.coverage");
        add("mutations", "varpulis.mutate");
      }
      add("explain", "varpulis.explain");
      if (events.empty()) continue;
      add("run on events", "varpulis.run");
      add("why not?", "varpulis.whynot");
    }
  }
  return lenses;
}

Result<Json> formatting(const ProgramView& program, const catalog::Catalog& catalog) {
  std::string text = program.document.text();
  const bool has_returns = text.find("\r\n") != std::string::npos;
  std::erase(text, '\r');
  Diagnostics diagnostics;
  std::optional<std::string> formatted = vpl::format(text, sema::parser_options(catalog), diagnostics);
  if (!formatted)
    return Error(ErrorCode::invalid_data, "cannot format a program with syntax errors. Hint: fix the errors first");
  if (has_returns) {
    for (std::size_t at = formatted->find('\n'); at != std::string::npos; at = formatted->find('\n', at + 2)) formatted->insert(at, 1, '\r');
  }
  Json edits = Json::array();
  if (*formatted == program.document.text()) return edits;
  const SourceSpan whole{.file = 0, .begin = 0, .end = static_cast<std::uint32_t>(program.document.text().size())};
  edits.push_back({{"range", json_of(program.document.range(whole))}, {"newText", std::move(*formatted)}});
  return edits;
}

}  // namespace varpulis::lsp
