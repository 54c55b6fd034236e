#include "lsp/descriptions.h"

#include <algorithm>

namespace varpulis::lsp {
namespace {

using catalog::Parameter;

std::string code(std::string_view text) { return fmt::format("```vpl\n{}\n```\n", text); }

std::string described(std::string_view heading, std::string_view summary, std::string_view details, std::string_view example) {
  std::string text = code(heading);
  text += fmt::format("{}\n", summary);
  if (!details.empty()) text += fmt::format("\n{}\n", details);
  if (!example.empty()) text += "\n" + code(example);
  return text;
}

std::string list_of(std::span<const Parameter> parameters) {
  std::string list;
  for (const Parameter& each : parameters) {
    if (!each.summary.empty()) list += fmt::format("\n* `{}{}`{}: {}", each.name, each.named ? ":" : "", each.required ? "" : " (optional)", each.summary);
  }
  return list;
}

std::string fields_text(const sema::KnownFields& known) {
  std::string text;
  for (const auto& [name, kind] : known.fields) {
    text += fmt::format("\n* `{}`{}", name, sema::is_known(kind) ? fmt::format(": {}", kind_name(kind)) : "");
  }
  return text;
}

std::string_view what(const Symbol& symbol) {
  switch (symbol.kind) {
    case SymbolKind::alias: return "alias of an event";
    case SymbolKind::local: return "local variable";
    case SymbolKind::field: return "field";
    default: return {};
  }
}

/// The declaration as it is written, as long as that is short.
std::string declaration_text(const ProgramView& program, const Declaration& declaration) {
  constexpr std::size_t lines_max = 8;
  const std::string_view text = program.compilation.sources.text(declaration.whole);
  std::size_t end = 0, lines = 0;
  while (end < text.size() && lines < lines_max) {
    end = std::min(text.find('\n', end), text.size()) + 1;
    ++lines;
  }
  const bool is_cut = end < text.size();
  return std::string(text.substr(0, end)) + (is_cut ? "..." : "");
}

}  // namespace

std::string_view kind_name(sema::StaticKind kind) {
  if (!sema::is_known(kind)) return {};
  const std::string_view words = sema::describe(kind);  // "an int"
  return words.substr(words.find(' ') + 1);
}

Signature signature_of(std::string_view name, std::span<const Parameter> parameters) {
  Signature signature{.text = fmt::format("{}(", name), .parameters = {}};
  for (const Parameter& each : parameters) {
    if (signature.text.back() != '(') signature.text += ", ";
    const std::size_t begin = signature.text.size();
    signature.text += fmt::format("{}{}{}{}", each.name, each.named ? ":" : "", each.repeated ? "..." : "", each.required ? "" : "?");
    signature.parameters.emplace_back(begin, signature.text.size());
  }
  signature.text += ')';
  return signature;
}

std::string description(const catalog::OperatorDescriptor& descriptor) {
  const std::string heading = descriptor.name == "->" ? "A -> B" : signature_of(fmt::format(".{}", descriptor.name), descriptor.parameters).text;
  std::string text = described(heading, descriptor.summary, descriptor.details, descriptor.example);
  if (!descriptor.unavailable.empty())
    text += fmt::format("\nNot supported in this release: {}\n", descriptor.unavailable);
  return text + list_of(descriptor.parameters);
}

std::string description(const catalog::FunctionDescriptor& descriptor) {
  const std::string example = descriptor.example.empty() ? std::string() : fmt::format("{}  # {}", descriptor.example, descriptor.example_result);
  return described(fmt::format("{}: {}", descriptor.signature(), descriptor.result), descriptor.summary, descriptor.details, example);
}

std::string description(const catalog::AggregateDescriptor& descriptor) {
  return described(fmt::format("{}: {}", signature_of(descriptor.name, descriptor.parameters).text, descriptor.result), descriptor.summary, descriptor.details,
                   descriptor.example.empty() ? std::string() : fmt::format(".aggregate({})", descriptor.example));
}

std::string description(const catalog::ConnectorDescriptor& descriptor) {
  std::string text = described(fmt::format("connector NAME = {}(...)", descriptor.name), descriptor.summary, {}, descriptor.example);
  for (const catalog::ConnectorParameter& each : descriptor.parameters) {
    if (each.summary.empty()) continue;
    text += fmt::format("\n* `{}`{}: {}", each.name, each.required ? "" : " (optional)", each.summary);
  }
  return text;
}

std::string description(const LanguageWord& word) { return fmt::format("**{}**\n\n{}\n\n{}", word.word, word.summary, code(word.example)); }

std::string description(const ProgramView& program, const Symbol& symbol, sema::StaticKind type) {
  std::string text;
  if (!what(symbol).empty()) text = code(sema::is_known(type) ? fmt::format("{}: {}", symbol.name, kind_name(type)) : symbol.name) + fmt::format("{}\n", what(symbol));
  for (const Declaration& declaration : symbol.declarations) {
    const vpl::Position place = program.compilation.sources.position(declaration.name.file, declaration.name.begin);
    const std::string file = declaration.name.file == 0 ? "" : fmt::format(" of {}", program.compilation.sources.name(declaration.name.file));
    if (symbol.kind == SymbolKind::field) {
      text += fmt::format("\nDeclared in `{}`, line {}{}\n", declaration.keyword, place.line, file);
    } else if (symbol.kind == SymbolKind::alias) {
      text += fmt::format("\nAlias of `{}`, line {}{}\n", declaration.keyword, place.line, file);
    } else {
      text += code(declaration_text(program, declaration)) + fmt::format("Line {}{}\n", place.line, file);
    }
  }
  std::string_view shape = symbol.name;
  if (symbol.kind == SymbolKind::alias && !symbol.declarations.empty()) shape = symbol.declarations.front().keyword;
  const auto known = program.notes.events.find(shape);
  const bool has_fields = symbol.kind == SymbolKind::rows || symbol.kind == SymbolKind::alias;
  if (has_fields && known != program.notes.events.end() && !known->second.fields.empty())
    text += "\nEvent fields:" + fields_text(known->second) + "\n";
  return text;
}

}  // namespace varpulis::lsp
