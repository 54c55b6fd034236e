#pragma once
// A compiled template: its text is UTF-8 and its names are classified, so that reading a record compares no names.
#include <optional>
#include <span>

#include "formats/windows/event.h"
#include "formats/windows/evtx/evtx_tokens.h"

namespace varpulis::formats::windows {

inline constexpr std::size_t evtx_depth_max = 32;

/// Literal text, or a substitution.
struct EvtxPiece {
  std::optional<std::uint16_t> slot = {};
  bool is_optional = false;  // a null value removes the element or attribute
  std::string text = {};
};

/// The children of `Event`.
enum class EvtxSection : std::uint8_t { system, event_data, user_data, rendering_info, other };

/// An element or attribute. Its meaning depends on the section, which a nested template learns only from the record.
struct EvtxNode {
  std::string name;
  std::vector<EvtxPiece> pieces;
  std::vector<EvtxNode> attributes, children;
  SystemField field = SystemField::none;     // within `System`
  EvtxSection section = EvtxSection::other;  // as a child of `Event`
  bool is_item_name = false;                 // as an attribute within `EventData`
  std::optional<std::uint16_t> item_slot;    // if the element is `<Data Name="literal">substitution</Data>`
  std::string item_name;                     // that literal
};

struct EvtxTemplate {
  EvtxNode root;
  std::size_t slots = 0;                   // a record needs this many values
  std::size_t cost = 0;                    // of visiting all nodes and copying their text, in bytes
  std::optional<std::uint16_t> time_slot;  // of `System/TimeCreated`, if the root is the event
};

/// Requires the result of read_evtx_tokens(). No result: the elements are malformed or nested too deeply.
[[nodiscard]] std::optional<EvtxTemplate> compile_evtx_template(std::span<const EvtxToken> tokens);

}  // namespace varpulis::formats::windows
