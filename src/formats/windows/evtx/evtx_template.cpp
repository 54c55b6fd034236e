#include "formats/windows/evtx/evtx_template.h"

#include <algorithm>

#include "formats/windows/evtx/evtx_value.h"

namespace varpulis::formats::windows {
namespace {

std::string evtx_token_text(const EvtxToken& token) {
  std::string text(evtx_text_bytes_max(token.text.size()), '\0');
  return {text.data(), write_evtx_value(text.data(), {.type = EvtxType::string, .bytes = token.text})};
}

std::string evtx_entity_text(const std::string& name) {
  static constexpr std::pair<std::string_view, const char*> entities[] = {
      {"lt", "<"}, {"gt", ">"}, {"amp", "&"}, {"quot", "\""}, {"apos", "'"}};
  for (const auto& [entity, text] : entities) {
    if (name == entity) return text;
  }
  return '&' + name + ';';
}

void name_evtx_node(EvtxNode& node, std::string_view name) {
  static constexpr std::string_view sections[] = {"System", "EventData", "UserData", "RenderingInfo"};
  node.name = name;
  node.field = system_field(name);
  node.section = static_cast<EvtxSection>(std::ranges::find(sections, name) - std::begin(sections));
  node.is_item_name = name == "Name";
}

void take_evtx_pieces(const EvtxToken*& token, std::vector<EvtxPiece>& pieces) {
  using Kind = EvtxToken::Kind;
  for (;; ++token) {
    switch (token->kind) {
      case Kind::substitution: pieces.push_back({.slot = token->slot}); break;
      case Kind::optional_substitution: pieces.push_back({.slot = token->slot, .is_optional = true}); break;
      case Kind::text: pieces.push_back({.text = evtx_token_text(*token)}); break;
      case Kind::entity: pieces.push_back({.text = evtx_entity_text(evtx_token_text(*token))}); break;
      case Kind::instruction_target:
      case Kind::instruction_data: break;
      default: return;
    }
  }
}

void recognize_named_item(EvtxNode& element) {
  if (!element.children.empty() || element.pieces.size() != 1 || element.attributes.size() != 1) return;
  const EvtxNode& attribute = element.attributes.front();
  if (!attribute.is_item_name || attribute.pieces.size() != 1 || attribute.pieces.front().slot) return;
  element.item_slot = element.pieces.front().slot;
  element.item_name = attribute.pieces.front().text;
}

/// Stays within the tokens, because each element has its end among them.
bool take_evtx_element(const EvtxToken*& token, EvtxNode& element, std::size_t depth) {
  using Kind = EvtxToken::Kind;
  const std::string tag = evtx_token_text(*token++);
  if (tag.empty() || depth > evtx_depth_max) return false;
  name_evtx_node(element, std::string_view(tag).substr(tag.rfind(':') + 1));
  while (token->kind == Kind::attribute) {
    EvtxNode attribute;
    name_evtx_node(attribute, evtx_token_text(*token++));
    take_evtx_pieces(token, attribute.pieces);
    if (!attribute.name.starts_with("xmlns")) element.attributes.push_back(std::move(attribute));
  }
  if (const Kind kind = token++->kind; kind != Kind::content) return kind == Kind::empty_end;
  for (take_evtx_pieces(token, element.pieces); token->kind == Kind::element; take_evtx_pieces(token, element.pieces)) {
    if (!take_evtx_element(token, element.children.emplace_back(), depth + 1)) return false;
  }
  recognize_named_item(element);
  return token++->kind == Kind::end;
}

std::optional<std::uint16_t> find_time_slot(const EvtxNode& event) {
  const auto system = std::ranges::find(event.children, EvtxSection::system, &EvtxNode::section);
  if (system == event.children.end()) return std::nullopt;
  for (const EvtxNode& child : system->children) {
    const auto time = std::ranges::find(child.attributes, SystemField::time, &EvtxNode::field);
    if (time != child.attributes.end() && time->pieces.size() == 1) return time->pieces[0].slot;
  }
  return std::nullopt;
}

}  // namespace

std::optional<EvtxTemplate> compile_evtx_template(std::span<const EvtxToken> tokens) {
  static constexpr std::size_t token_cost = 8;
  EvtxTemplate compiled;
  if (const EvtxToken* next = tokens.data(); !take_evtx_element(next, compiled.root, 0)) return std::nullopt;
  for (const EvtxToken& token : tokens) {
    compiled.cost += token_cost + token.text.size() / 2;
    if (token.kind == EvtxToken::Kind::substitution || token.kind == EvtxToken::Kind::optional_substitution)
      compiled.slots = std::max(compiled.slots, std::size_t{token.slot} + 1);
  }
  compiled.time_slot = find_time_slot(compiled.root);
  return compiled;
}

}  // namespace varpulis::formats::windows
