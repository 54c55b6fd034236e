// What can be written at a place. The text is analysed with a word put there, so that it is a whole program but for what is wrong elsewhere.
#include <algorithm>
#include <set>

#include <nlohmann/json.hpp>

#include "base/name.h"
#include "lsp/descriptions.h"
#include "lsp/features.h"
#include "lsp/tokens.h"

namespace varpulis::lsp {
namespace {

using Kind = vpl::TokenKind;
using catalog::ParameterKind;

/// Numbers of the protocol.
enum class ItemKind : std::uint8_t { method = 2, function = 3, field = 5, variable = 6, class_name = 7, module = 9, property = 10, value = 12, keyword = 14, snippet = 15, parameter = 25 };

class Completion {
  using enum ItemKind;

 public:
  Completion(Workspace& workspace, const std::string& uri, const ProgramView& program, Position at) : workspace_(workspace), catalog_(workspace.host().catalog), uri_(uri), program_(program), text_(program.document.text()) {
    offset_ = program.document.offset(at);
    word_begins_ = offset_;
    while (word_begins_ > 0 && is_of_word(text_[word_begins_ - 1])) --word_begins_;
    tokens_ = tokens_of(text_);
    while (before_ < tokens_.size() && tokens_[before_].kind != Kind::end && tokens_[before_].end <= word_begins_) ++before_;
  }

  Json run() {
    const std::vector<OpenCall> calls = open_calls(text_, tokens_, word_begins_);
    const Kind previous = kind(1);
    const bool is_member = previous == Kind::dot || previous == Kind::question_dot;
    if (is_in_text_or_comment()) return items_;
    if (is_member && is_operator_place(calls)) {
      add_operators();
    } else if (is_member) {
      add_members();
    } else if (calls.empty()) {
      add_at_top_level();
    } else {
      add_arguments(calls);
    }
    return std::move(items_);
  }

 private:
  static bool is_of_word(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || static_cast<unsigned char>(c) >= 0x80U; }

  /// Of the n-th token before the word.
  [[nodiscard]] Kind kind(std::size_t n) const { return before_ >= n ? tokens_[before_ - n].kind : Kind::end; }
  [[nodiscard]] std::string_view word(std::size_t n) const { return before_ >= n ? text_of(text_, tokens_[before_ - n]) : std::string_view(); }

  [[nodiscard]] bool is_in_text_or_comment() const {
    const bool is_in_text = before_ < tokens_.size() && tokens_[before_].kind == Kind::text && tokens_[before_].begin < offset_;
    const auto& comments = program_.compilation.program.comments;
    return is_in_text || std::ranges::any_of(comments, [&](const vpl::Comment& each) { return each.at.begin < offset_ && offset_ <= each.at.end; });
  }

  /// A dot that continues a chain: at the beginning of a line, behind a bracket, or behind the source of a stream.
  [[nodiscard]] bool is_operator_place(const std::vector<OpenCall>& calls) const {
    if (before_ >= 1 && tokens_[before_ - 1].first_on_line) return true;
    if (kind(2) == Kind::right_paren || kind(2) == Kind::colon) return true;
    const bool is_behind_alias = std::ranges::any_of(program_.names().symbols(), [&](const Symbol& each) { return each.kind == SymbolKind::alias && each.name == word(2); });
    return !is_behind_alias && (calls.empty() || calls.front().name == "merge" || calls.front().name == "join" ||
                                calls.front().name == "asof_join");
  }

  void add(std::string_view label, ItemKind kind, std::string_view detail, std::string documentation = {}, std::string_view snippet_text = {}) {
    if (!given_.insert(std::string(label)).second) return;
    Json item = {{"label", label}, {"kind", kind}, {"sortText", fmt::format("{:02}{}", rank_, label)}};
    if (!detail.empty()) item["detail"] = detail;
    if (!documentation.empty()) item["documentation"] = markdown(std::move(documentation));
    if (!snippet_text.empty()) {
      item["insertText"] = snippet_text;
      item["insertTextFormat"] = 2;
    } else if (const std::string written = written_name(label); written != label && (kind == field || kind == variable || kind == class_name)) {
      item["insertText"] = written;
    }
    items_.push_back(std::move(item));
  }
  /// What is added next stands behind what is there.
  void next() { ++rank_; }

  void add_operators() {
    for (const catalog::OperatorDescriptor* each : catalog_.operators()) {
      if (each->name == "->" || each->name.ends_with(')') || !each->unavailable.empty()) continue;
      const bool has_arguments = !each->parameters.empty() || each->traits.open_arguments;
      add(each->name, method, each->summary, description(*each), has_arguments ? fmt::format("{}($1)$0", each->name) : fmt::format("{}()", each->name));
    }
  }

  /// The fields behind `alias.`
  void add_members() {
    const sema::Visible visible = look_around();
    const std::string owner = name_meant(word(2));
    if (const auto alias = visible.aliases.find(owner); alias != visible.aliases.end()) add_fields(alias->second, owner);
    else if (const auto event = program_.notes.events.find(owner); event != program_.notes.events.end()) add_fields(event->second, owner);
  }
  void add_fields(const sema::KnownFields& known, std::string_view of) {
    for (const auto& [name, kind] : known.fields) {
      if (name.find('.') != std::string::npos) continue;  // of a match: written behind the alias
      add(name, field, kind_name(kind), of.empty() ? std::string() : fmt::format("Field of `{}`", of));
    }
  }

  void add_at_top_level() {
    const bool is_new_line = before_ >= tokens_.size() || word_begins_ == 0 || text_[word_begins_ - 1] == '\n';
    const Kind previous = kind(1);
    if (is_new_line || previous == Kind::end) return add_statements();
    if (previous == Kind::colon || word(1) == "extends") return previous == Kind::colon ? add_types() : add_rows();
    if (previous == Kind::arrow) return is_result_of_function() ? add_types() : add_steps();
    if (previous == Kind::equals && kind(3) == Kind::name) {
      const std::string_view declares = word(3);
      if (declares == "stream" || declares == "table") return add_sources();
      if (declares == "connector") return add_connector_types();
      if (declares == "pattern") return add_steps();
    }
    if (word(1) == "as") return;  // a new name
    if (previous == Kind::name && tokens_[before_ - 1].first_on_line && language_word(word(1)) != nullptr && !language_word(word(1))->snippet.empty()) return;
    if (previous == Kind::name && is_name_of_rows(word(1))) {
      for (const std::string_view each : {"as", "where"}) add_word(each);
      return;
    }
    add_values(look_around());
  }

  [[nodiscard]] bool is_result_of_function() const {
    std::size_t i = before_;
    while (i > 0 && !tokens_[i - 1].first_on_line) --i;
    return i > 0 && text_of(text_, tokens_[i - 1]) == "fn";
  }
  [[nodiscard]] bool is_name_of_rows(std::string_view name) const {
    return std::ranges::any_of(program_.names().symbols(), [&](const Symbol& each) { return each.kind == SymbolKind::rows && each.name == name; });
  }

  void add_word(std::string_view name) {
    if (const LanguageWord* known = language_word(name)) add(name, keyword, known->summary, description(*known));
  }
  void add_statements() {
    for (const LanguageWord& each : language_words()) {
      if (!each.snippet.empty()) add(each.word, snippet, each.summary, description(each), each.snippet);
    }
  }
  void add_rows() {
    for (const Symbol& each : program_.names().symbols()) {
      if (each.kind != SymbolKind::rows || (each.declarations.empty() && is_being_written(each))) continue;
      add(each.name, class_name, each.declarations.empty() ? "event" : each.declarations.front().keyword, description(program_, each, sema::StaticKind::unknown));
    }
  }
  /// The word at the cursor is no name that is used elsewhere.
  [[nodiscard]] bool is_being_written(const Symbol& symbol) const {
    return std::ranges::none_of(program_.names().occurrences(), [&](const Occurrence& each) {
      return &program_.names().symbol(each) == &symbol && (each.at.file != 0 || each.at.begin != word_begins_);
    });
  }
  void add_sources() {
    add_rows();
    next();
    for (const std::string_view each : {"merge", "join", "asof_join", "sequence", "timer"}) add_word(each);
  }
  void add_steps() {
    add_rows();
    next();
    for (const std::string_view each : {"all", "NOT", "SEQ"}) add_word(each);
  }
  void add_types() {
    for (const std::string_view each : {"int", "float", "bool", "str", "timestamp", "duration", "list", "map", "any"}) add(each, class_name, "type");
    for (const Symbol& each : program_.names().symbols()) {
      if (each.kind == SymbolKind::type) add(each.name, class_name, "type");
    }
  }
  void add_connector_types() {
    for (const catalog::ConnectorDescriptor* each : catalog_.connectors()) add(each->name, module, each->summary, description(*each), fmt::format("{}($1)", each->name));
  }
  void add_connectors() {
    for (const Symbol& each : program_.names().symbols()) {
      if (each.kind == SymbolKind::connector) add(each.name, module, "connector", description(program_, each, sema::StaticKind::unknown));
    }
  }

  void add_arguments(const std::vector<OpenCall>& calls) {
    const OpenCall& call = calls.front();
    if (call.declared == "connector") return add_connector_parameters(call.name, false, false);
    const catalog::OperatorDescriptor* operation = call.is_operator ? catalog_.find_operator(call.name) : nullptr;
    const bool is_source = call.is_operator && call.name == "from";
    const bool is_connected = is_source || call.name == "to" || call.name == "enrich";
    if (is_connected && call.argument == 0) return add_connectors();
    if (is_connected) add_parameters_of_connection(call, is_source);
    if (!call.is_operator && (call.name == "merge" || call.name == "join" || call.name == "left_join" ||
                              call.name == "right_join" || call.name == "full_join" || call.name == "asof_join"))
      return add_rows();
    if (!call.is_operator && (call.name == "SEQ" || call.name == "sequence")) return add_steps();
    if (operation != nullptr && call.argument_name.empty()) {
      for (const catalog::Parameter& each : operation->parameters) {
        if (each.named) add(each.name, parameter, each.summary, {}, fmt::format("{}: $0", each.name));
      }
      next();
    }
    if (operation != nullptr && operation->name == "not") return add_rows();
    if (operation != nullptr && operation->name == "context") return add_contexts();
    add_values(look_around());
  }
  void add_contexts() {
    for (const Symbol& each : program_.names().symbols()) {
      if (each.kind == SymbolKind::context) add(each.name, module, "context");
    }
  }

  void add_parameters_of_connection(const OpenCall& call, bool is_source) {
    const Symbol* connector = program_.names().find(SymbolKind::connector, name_meant(call.first));
    if (connector == nullptr || !call.argument_name.empty()) return;
    for (const vpl::Statement& statement : program_.compilation.program.statements) {
      const auto* node = std::get_if<vpl::ConnectorDeclaration>(&statement.node);
      if (node != nullptr && node->name.text == connector->name) add_connector_parameters(node->type.text, is_source, !is_source);
    }
    next();
  }
  void add_connector_parameters(std::string_view type, bool in_from, bool in_to) {
    const catalog::ConnectorDescriptor* descriptor = catalog_.connector(type);
    if (descriptor == nullptr) return;
    for (const catalog::ConnectorParameter& each : descriptor->parameters) {
      if (in_from ? !each.in_from : in_to ? !each.in_to : !each.in_declaration) continue;
      const std::string_view place = each.kind == ParameterKind::text ? "\"$1\"" : each.kind == ParameterKind::boolean ? "${1:true}" : "$1";
      add(each.name, property, each.summary, {}, fmt::format("{}: {}", each.name, place));
    }
  }

  void add_values(const sema::Visible& visible) {
    for (const std::string& each : visible.locals) add(each, variable, "local variable");
    add_fields(visible.event, {});
    for (const auto& [name, known] : visible.aliases) {
      const Symbol* const declared = program_.names().find(SymbolKind::rows, name);
      add(name, variable, declared == nullptr ? "event of this pattern" : "current event");
    }
    for (const auto& [name, kind] : program_.notes.variables) add(name, variable, kind_name(kind));
    next();
    if (visible.is_of_aggregate || is_in_aggregate()) add_aggregates();
    for (const Symbol& each : program_.names().symbols()) {
      if (each.kind == SymbolKind::function) add(each.name, function, "fn", description(program_, each, sema::StaticKind::unknown), fmt::format("{}($1)", each.name));
    }
    next();
    for (const catalog::FunctionDescriptor* each : catalog_.functions()) add(each->name, function, each->summary, description(*each), fmt::format("{}($1)", each->name));
    next();
    for (const std::string_view each : {"and", "or", "not", "in", "true", "false", "null", "if"}) add(each, keyword, "");
  }
  [[nodiscard]] bool is_in_aggregate() const {
    return std::ranges::any_of(open_calls(text_, tokens_, word_begins_), [](const OpenCall& each) { return each.is_operator && each.name == "aggregate"; });
  }
  void add_aggregates() {
    for (const catalog::AggregateDescriptor* each : catalog_.aggregates()) add(each->name, function, each->summary, description(*each), fmt::format("{}($1)", each->name));
  }

  /// What an expression at the cursor can name.
  [[nodiscard]] sema::Visible look_around() const {
    std::string text = text_.substr(0, word_begins_) + "placeholder__";
    std::size_t rest = offset_;
    while (rest < text_.size() && is_of_word(text_[rest])) ++rest;
    text.append(text_, rest);
    sema::Notes notes = workspace_.notes_at(uri_, text, word_begins_);
    return notes.visible ? std::move(*notes.visible) : sema::Visible();
  }

  Workspace& workspace_;
  const catalog::Catalog& catalog_;
  const std::string& uri_;
  const ProgramView& program_;
  const std::string& text_;
  std::uint32_t offset_ = 0, word_begins_ = 0;
  std::vector<vpl::Token> tokens_;
  std::size_t before_ = 0;  // tokens that end before the word
  Json items_ = Json::array();
  std::set<std::string> given_;
  int rank_ = 0;
};

}  // namespace

Json completion(Workspace& workspace, const std::string& uri, Position at) {
  const ProgramView* program = workspace.program(uri);
  return program == nullptr ? Json::array() : Completion(workspace, uri, *program, at).run();
}

Json signature_help(const ProgramView& program, const catalog::Catalog& catalog, Position at) {
  const std::string& text = program.document.text();
  const std::vector<vpl::Token> tokens = tokens_of(text);
  for (const OpenCall& call : open_calls(text, tokens, program.document.offset(at))) {
    Signature signature;
    std::string_view summary;
    std::span<const catalog::Parameter> parameters;
    const auto* operation = call.is_operator ? catalog.find_operator(call.name) : nullptr;
    const auto* function = call.is_operator ? nullptr : catalog.function(call.name);
    const auto* aggregate = call.is_operator ? nullptr : catalog.aggregate(call.name);
    if (operation != nullptr) std::tie(parameters, summary) = std::pair(std::span<const catalog::Parameter>(operation->parameters), operation->summary);
    else if (function != nullptr) std::tie(parameters, summary) = std::pair(std::span<const catalog::Parameter>(function->parameters), function->summary);
    else if (aggregate != nullptr) std::tie(parameters, summary) = std::pair(std::span<const catalog::Parameter>(aggregate->parameters), aggregate->summary);
    else continue;
    signature = signature_of(fmt::format("{}{}", call.is_operator ? "." : "", call.name), parameters);
    std::size_t active = std::min(call.argument, parameters.empty() ? 0 : parameters.size() - 1);
    for (std::size_t i = 0; i < parameters.size(); ++i) {
      if (!call.argument_name.empty() && parameters[i].name == call.argument_name) active = i;
    }
    Json described = Json::array();
    for (std::size_t i = 0; i < parameters.size(); ++i) {
      described.push_back({{"label", {signature.parameters[i].first, signature.parameters[i].second}}, {"documentation", markdown(std::string(parameters[i].summary))}});
    }
    return {{"signatures", Json::array({{{"label", signature.text}, {"documentation", markdown(std::string(summary))}, {"parameters", described}}})}, {"activeSignature", 0}, {"activeParameter", active}};
  }
  return nullptr;
}

}  // namespace varpulis::lsp
