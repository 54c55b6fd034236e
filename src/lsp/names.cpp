#include "lsp/names.h"

#include <algorithm>
#include <array>
#include <map>
#include <tuple>

#include "base/name.h"
#include "lsp/tokens.h"
#include "sema/stream_graph.h"
#include "sql/translate.h"

namespace varpulis::lsp {
namespace {

using sema::StaticKind;

/// What a function or stream declares for itself.
class Collector {
 public:
  Collector(const engine::Compilation& program, const sema::Notes& notes) : program_(program), notes_(notes) {}

  void run() {
    for (const vpl::Statement& statement : program_.program.statements) statements_.push_back(statement.at);
    std::ranges::stable_sort(statements_);
    for (const vpl::Statement& statement : program_.program.statements) {
      statement_ = statement.at;
      std::visit([&](const auto& node) { this->declare(node); }, statement.node);
    }
    for (const sema::NamedValue& value : notes_.values) use(value);
    for (std::uint32_t file = 0; file < program_.sources.size(); ++file) use_names_of(file);
    std::ranges::stable_sort(occurrences, [](const Occurrence& a, const Occurrence& b) {
      return std::tie(a.at, b.is_declaration) < std::tie(b.at, a.is_declaration);
    });
    const auto repeated = std::ranges::unique(occurrences, {}, &Occurrence::at);
    occurrences.erase(repeated.begin(), repeated.end());
  }

  std::vector<Symbol> symbols;
  std::vector<Occurrence> occurrences;

 private:
  using Key = std::tuple<SymbolKind, std::string, std::optional<SourceSpan>>;

  std::uint32_t symbol(SymbolKind kind, const std::string& name, std::optional<SourceSpan> scope = {}) {
    const auto [known, is_new] = numbers_.try_emplace(Key(kind, name, scope), static_cast<std::uint32_t>(symbols.size()));
    if (is_new) symbols.push_back({.kind = kind, .name = name, .scope = scope, .declarations = {}});
    return known->second;
  }
  [[nodiscard]] std::optional<std::uint32_t> known(SymbolKind kind, const std::string& name, std::optional<SourceSpan> scope = {}) const {
    const auto found = numbers_.find(Key(kind, name, scope));
    return found == numbers_.end() ? std::nullopt : std::optional(found->second);
  }

  void declare(SymbolKind kind, const vpl::Name& name, std::string_view keyword, std::optional<SourceSpan> scope = {}, std::optional<SourceSpan> whole = {}) {
    if (name.at.empty()) return;
    const std::uint32_t number = symbol(kind, name.text, scope);
    symbols[number].declarations.push_back({.name = name.at, .whole = whole.value_or(statement_), .keyword = keyword});
    occurrences.push_back({.at = name.at, .symbol = number, .is_declaration = true});
  }

  template <typename Node>
  void declare(const Node& /*node*/) {}
  void declare(const vpl::ConnectorDeclaration& node) { declare(SymbolKind::connector, node.name, "connector"); }
  void declare(const vpl::ContextDeclaration& node) { declare(SymbolKind::context, node.name, "context"); }
  void declare(const vpl::EventDeclaration& node) {
    declare(SymbolKind::rows, node.name, "event");
    for (const vpl::Field& field : node.fields) declare(SymbolKind::field, field.name, node.name.text, {}, field.at);
  }
  void declare(const vpl::TypeDeclaration& node) {
    declare(SymbolKind::type, node.name, "type");
    for (const vpl::Field& field : node.fields) declare(SymbolKind::field, field.name, node.name.text, {}, field.at);
  }
  void declare(const vpl::VariableDeclaration& node) {
    declare(SymbolKind::variable, node.name, node.kind == vpl::VariableKind::var ? "var" : node.kind == vpl::VariableKind::let ? "let" : "const");
  }
  void declare(const vpl::AssignStatement& node) {
    if (!known(SymbolKind::variable, node.name.text)) declare(SymbolKind::variable, node.name, ":=");
  }
  void declare(const vpl::FunctionDeclaration& node) {
    declare(SymbolKind::function, node.name, "fn");
    for (const vpl::Field& parameter : node.parameters) declare(SymbolKind::local, parameter.name, "parameter", statement_, parameter.at);
    declare_locals(node.body);
  }
  void declare_locals(const vpl::Block& block) {
    for (const vpl::Statement& statement : block) {
      if (const auto* variable = std::get_if<vpl::VariableDeclaration>(&statement.node)) {
        declare(SymbolKind::local, variable->name, "variable", statement_, statement.at);
      } else if (const auto* set = std::get_if<vpl::AssignStatement>(&statement.node)) {
        if (!known(SymbolKind::local, set->name.text, statement_)) declare(SymbolKind::local, set->name, "variable", statement_, statement.at);
      } else if (const auto* each = std::get_if<vpl::ForStatement>(&statement.node)) {
        declare(SymbolKind::local, each->variable, "variable", statement_, each->variable.at);
        declare_locals(each->body);
      } else if (const auto* loop = std::get_if<vpl::WhileStatement>(&statement.node)) {
        declare_locals(loop->body);
      } else if (const auto* choice = std::get_if<vpl::IfStatement>(&statement.node)) {
        for (const vpl::IfBranch& branch : choice->branches) declare_locals(branch.body);
        if (choice->otherwise) declare_locals(*choice->otherwise);
      }
    }
  }

  void declare(const vpl::PatternDeclaration& node) {
    declare(SymbolKind::rows, node.name, "pattern");
    std::vector<const vpl::Step*> steps;
    sema::collect_steps(node.pattern, steps);
    declare_aliases(steps);
  }
  void declare(const vpl::StreamDeclaration& node) {
    declare(SymbolKind::rows, node.name, node.keyword());
    std::vector<const vpl::Step*> steps;
    if (const auto* event = std::get_if<vpl::EventSource>(&node.source.node)) steps.push_back(&event->step);
    if (const auto* sequence = std::get_if<vpl::SequenceSource>(&node.source.node)) {
      for (const vpl::Step& step : sequence->steps) steps.push_back(&step);
    }
    if (const auto* several = std::get_if<vpl::CompositeSource>(&node.source.node)) {
      for (const vpl::SourceItem& item : several->items) {
        static_cast<void>(symbol(SymbolKind::rows, item.type.text));
        if (item.alias) declare(SymbolKind::alias, *item.alias, item.type.text, statement_, item.at);
      }
    }
    if (node.is_sql && !steps.empty())
      occurrences.push_back(
          {.at = steps.front()->type.at, .symbol = symbol(SymbolKind::rows, steps.front()->type.text)});
    for (const vpl::Link& link : node.links) sema::collect_steps(link, steps);
    declare_aliases(steps);
  }
  void declare_aliases(const std::vector<const vpl::Step*>& steps) {
    for (const vpl::Step* step : steps) {
      // Undeclared events have a name as well.
      static_cast<void>(symbol(SymbolKind::rows, step->type.text));
      if (step->alias) declare(SymbolKind::alias, *step->alias, step->type.text, statement_, step->at);
    }
  }

  /// The top-level statement around a place.
  [[nodiscard]] std::optional<SourceSpan> statement_around(SourceSpan at) const {
    const auto after = std::ranges::upper_bound(statements_, SourceSpan{.file = at.file, .begin = at.begin, .end = 0xffffffffU});
    if (after == statements_.begin()) return std::nullopt;
    const SourceSpan& found = *std::prev(after);
    return found.file == at.file && at.end <= found.end ? std::optional(found) : std::nullopt;
  }

  void use(const sema::NamedValue& value) {
    std::optional<std::uint32_t> number;
    if (value.what == sema::ValueName::variable) number = known(SymbolKind::variable, value.name);
    if (value.what == sema::ValueName::local) number = known(SymbolKind::local, value.name, statement_around(value.at));
    if (value.what == sema::ValueName::alias) number = known(SymbolKind::alias, value.name, statement_around(value.at));
    if (value.what == sema::ValueName::alias && !number) number = known(SymbolKind::rows, value.name);  // `Reading.celsius`
    if (!number && value.what != sema::ValueName::field) return;
    occurrences.push_back({.at = value.at, .symbol = number ? *number : symbol(SymbolKind::field, value.name), .type = value.type});
  }

  /// Names that are no values: of types, connectors, contexts, functions.
  void use_names_of(std::uint32_t file) {
    std::vector<SourceSpan> told;
    for (const Occurrence& each : occurrences) {
      if (each.at.file == file) told.push_back(each.at);
    }
    std::ranges::stable_sort(told);
    const std::string_view text = program_.sources.text(file);
    if (sql::is_sql(text)) return;
    const std::vector<vpl::Token> tokens = tokens_of(text);
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
      if (tokens[i].kind != vpl::TokenKind::name) continue;
      const SourceSpan at{.file = file, .begin = tokens[i].begin, .end = tokens[i].end};
      if (std::ranges::binary_search(told, at)) continue;
      const vpl::TokenKind before = i == 0 ? vpl::TokenKind::end : tokens[i - 1].kind, after = tokens[i + 1].kind;
      if (before == vpl::TokenKind::dot || after == vpl::TokenKind::colon) continue;  // an operator, the name of an argument
      const std::string name = name_meant(text.substr(at.begin, at.size()));
      if (const std::optional<std::uint32_t> alias = known(SymbolKind::alias, name, statement_around(at))) {  // `count(warmer)`
        occurrences.push_back({.at = at, .symbol = *alias});
        continue;
      }
      const bool is_called = after == vpl::TokenKind::left_paren;
      const bool is_type = before == vpl::TokenKind::colon || before == vpl::TokenKind::arrow;
      const std::array<SymbolKind, 6> order = is_called ? std::array{SymbolKind::function, SymbolKind::rows, SymbolKind::connector, SymbolKind::context, SymbolKind::type, SymbolKind::variable}
                                              : is_connector_expected(text, tokens, i) ? std::array{SymbolKind::connector, SymbolKind::rows, SymbolKind::type, SymbolKind::context, SymbolKind::function, SymbolKind::variable}
                                              : is_type ? std::array{SymbolKind::type, SymbolKind::rows, SymbolKind::connector, SymbolKind::context, SymbolKind::function, SymbolKind::variable}
                                                        : std::array{SymbolKind::rows, SymbolKind::connector, SymbolKind::context, SymbolKind::type, SymbolKind::function, SymbolKind::variable};
      for (const SymbolKind kind : order) {
        const std::optional<std::uint32_t> number = known(kind, name);
        if (!number) continue;
        occurrences.push_back({.at = at, .symbol = *number});
        break;
      }
    }
  }

  static bool is_connector_expected(std::string_view text, const std::vector<vpl::Token>& tokens, std::size_t i) {
    if (i < 2) return false;
    if (tokens[i - 1].kind == vpl::TokenKind::colon) return text_of(text, tokens[i - 2]) == "to";
    const std::string_view operation = text_of(text, tokens[i - 2]);
    return tokens[i - 1].kind == vpl::TokenKind::left_paren && (operation == "from" || operation == "to" || operation == "enrich");
  }

  const engine::Compilation& program_;
  const sema::Notes& notes_;
  std::map<Key, std::uint32_t> numbers_;
  std::vector<SourceSpan> statements_;
  SourceSpan statement_;  // being looked at
};

}  // namespace

Names::Names(const engine::Compilation& program, const sema::Notes& notes) {
  Collector collector(program, notes);
  collector.run();
  symbols_ = std::move(collector.symbols);
  occurrences_ = std::move(collector.occurrences);
}

const Occurrence* Names::at(std::uint32_t offset) const {
  const auto after = std::ranges::upper_bound(occurrences_, SourceSpan{.file = 0, .begin = offset, .end = 0xffffffffU}, {}, &Occurrence::at);
  if (after == occurrences_.begin()) return nullptr;
  const Occurrence& found = *std::prev(after);
  return found.at.file == 0 && offset <= found.at.end ? &found : nullptr;
}

const Symbol* Names::find(SymbolKind kind, std::string_view name) const {
  const auto found = std::ranges::find_if(symbols_, [&](const Symbol& each) { return each.kind == kind && each.name == name && !each.declarations.empty(); });
  return found == symbols_.end() ? nullptr : &*found;
}

}  // namespace varpulis::lsp
