// What a file consists of: symbols, and ranges that can be folded.
#include <nlohmann/json.hpp>

#include "lsp/features.h"

namespace varpulis::lsp {
namespace {

/// Of the protocol.
enum class SymbolNumber : std::uint8_t { package = 4, field = 8, interface = 11, function = 12, variable = 13, constant = 14, structure = 23, event = 24, operation = 25 };

class Outline {
  using enum SymbolNumber;

 public:
  explicit Outline(const ProgramView& program) : program_(program) {}

  Json run() {
    for (const vpl::Statement& statement : program_.compilation.program.statements) {
      if (statement.at.file != 0) continue;
      whole_ = statement.at;
      std::visit([&](const auto& node) { this->add(node); }, statement.node);
    }
    return std::move(symbols_);
  }

 private:
  Json symbol(const vpl::Name& name, SymbolNumber kind, std::string_view detail, SourceSpan whole) const {
    return {{"name", name.text.empty() ? "?" : name.text},
            {"detail", detail},
            {"kind", kind},
            {"range", json_of(program_.document.range(whole))},
            {"selectionRange", json_of(program_.document.range(name.at.empty() ? whole : name.at))}};
  }
  void add(const vpl::Name& name, SymbolNumber kind, std::string_view detail, Json children = Json::array()) {
    Json found = symbol(name, kind, detail, whole_);
    if (!children.empty()) found["children"] = std::move(children);
    symbols_.push_back(std::move(found));
  }
  Json fields_of(const std::vector<vpl::Field>& fields) const {
    Json children = Json::array();
    for (const vpl::Field& each : fields) children.push_back(symbol(each.name, SymbolNumber::field, program_.compilation.sources.text(each.type.at), each.at));
    return children;
  }

  template <typename Node>
  void add(const Node& /*node*/) {}
  void add(const vpl::ConnectorDeclaration& node) { add(node.name, interface, node.type.text); }
  void add(const vpl::ContextDeclaration& node) { add(node.name, package, "context"); }
  void add(const vpl::EventDeclaration& node) { add(node.name, event, "event", fields_of(node.fields)); }
  void add(const vpl::TypeDeclaration& node) { add(node.name, structure, "type", fields_of(node.fields)); }
  void add(const vpl::VariableDeclaration& node) { add(node.name, node.kind == vpl::VariableKind::var ? variable : constant, ""); }
  void add(const vpl::FunctionDeclaration& node) { add(node.name, function, "fn"); }
  void add(const vpl::PatternDeclaration& node) { add(node.name, operation, "pattern"); }
  void add(const vpl::StreamDeclaration& node) { add(node.name, operation, node.keyword()); }

  const ProgramView& program_;
  SourceSpan whole_;
  Json symbols_ = Json::array();
};

}  // namespace

Json document_symbols(const ProgramView& program) { return Outline(program).run(); }

Json folding_ranges(const ProgramView& program) {
  Json ranges = Json::array();
  const auto add = [&](SourceSpan at, std::string_view kind) {
    const Range range = program.document.range(at);
    if (range.start.line >= range.end.line) return;
    Json found = {{"startLine", range.start.line}, {"endLine", range.end.line}};
    if (!kind.empty()) found["kind"] = kind;
    ranges.push_back(std::move(found));
  };
  for (const vpl::Statement& statement : program.compilation.program.statements) {
    if (statement.at.file == 0) add(statement.at, {});
  }
  // Comments that follow each other line by line belong together.
  std::optional<SourceSpan> block;
  for (const vpl::Comment& comment : program.compilation.program.comments) {
    if (!comment.own_line) continue;
    if (block && program.document.position(comment.at.begin).line == program.document.position(block->end).line + 1) {
      block->end = comment.at.end;
      continue;
    }
    if (block) add(*block, "comment");
    block = comment.at;
  }
  if (block) add(*block, "comment");
  return ranges;
}

}  // namespace varpulis::lsp
