#include "formats/windows/evtx/evtx_record.h"

#include <algorithm>

#include "codec/input.h"

namespace varpulis::formats::windows {
namespace {

/// A template can repeat a value, and a value can be a template, so a record could expand exponentially.
constexpr std::size_t evtx_expansion_max(std::size_t record_bytes) { return 16384 + 128 * record_bytes; }

constexpr std::size_t evtx_text_block_bytes = 512U << 10U;

constexpr std::string_view evtx_malformed = "the Binary XML of the record is malformed",
                           evtx_too_large = "the record is nested too deeply or expands to too much text";

bool is_removed_by_null(const EvtxNode& node, const EvtxValue* values) {
  if (node.pieces.size() != 1) return false;
  const EvtxPiece& piece = node.pieces.front();
  return piece.is_optional && values[*piece.slot].type == EvtxType::null && node.children.empty();
}

bool is_single_value(const EvtxValue& value) {
  return value.type != EvtxType::null && value.type != EvtxType::binary_xml && !value.is_array();
}

/// Null unless the content is one substitution.
const EvtxValue* sole_value(const EvtxNode& node, const EvtxValue* values) {
  return node.pieces.size() == 1 && node.pieces.front().slot ? &values[*node.pieces.front().slot] : nullptr;
}

}  // namespace

void EvtxRecordReader::begin_chunk(std::string_view chunk) {
  chunk_ = chunk;
  templates_.begin_chunk(chunk);
}

void EvtxRecordReader::fail(std::string_view error) {
  if (error_.empty()) error_ = error;
  budget_ = 0;
}

inline bool EvtxRecordReader::spend(std::size_t bytes) {
  const bool has_enough = bytes <= budget_;
  if (has_enough) budget_ -= bytes;
  else fail(evtx_too_large);
  return has_enough;
}

[[gnu::always_inline]] inline std::string_view EvtxRecordReader::write(const EvtxValue& value) {
  char* const begin = text_end_;
  char* const end = spend(evtx_text_bytes_max(value.bytes.size())) ? write_evtx_value(begin, value) : nullptr;
  if (end != nullptr) text_end_ = end;
  else fail("a value of the record has an invalid type or size");
  return {begin, text_end_};
}

void EvtxRecordReader::write(std::string_view text) {
  if (spend(text.size())) text_end_ = std::ranges::copy(text, text_end_).out;
}

std::string_view EvtxRecordReader::joined_text_of(const EvtxNode& node, Scope scope) {
  char* const begin = text_end_;
  for (const EvtxPiece& piece : node.pieces) {
    if (!piece.slot) {
      write(piece.text);
      continue;
    }
    EvtxValue value = scope.values[*piece.slot];
    if (!value.is_array()) write(value);
    while (value.is_array() && !value.bytes.empty() && error_.empty()) {
      write(value.take_element());
      if (!value.bytes.empty()) write("\n");
    }
  }
  return {begin, text_end_};
}

inline std::string_view EvtxRecordReader::text_of(const EvtxNode& node, Scope scope) {
  if (node.pieces.size() == 1 && !node.pieces.front().slot) return node.pieces.front().text;
  return joined_text_of(node, scope);
}

[[gnu::always_inline]] inline void EvtxRecordReader::add(const EvtxNode& node, std::string_view name, Scope scope,
                                                         std::string_view text) {
  if (text.size() == 1 && text[0] == '\n') text.remove_suffix(1);  // Event Viewer shows such an element as empty
  if (scope.section == EvtxSection::system) event_.set(node.field, text);
  else if (scope.section != EvtxSection::rendering_info) event_.add_item(name, text);
  else if (name == "Message") event_.set(SystemField::message, text);
}

[[gnu::always_inline]] inline void EvtxRecordReader::add_content(const EvtxNode& node, std::string_view name,
                                                                 Scope scope) {
  if (scope.section == EvtxSection::system &&
      (node.field == SystemField::none || (node.field == SystemField::time && !event_.get(node.field).empty())))
    return;
  const EvtxValue* const value = sole_value(node, scope.values);
  if (value == nullptr || !value->is_array())
    return add(node, name, scope, value == nullptr ? text_of(node, scope) : write(*value));
  for (EvtxValue rest = *value; spend(name.size() + 1);) {
    add(node, name, scope, write(rest.take_element()));
    if (rest.bytes.empty()) break;
  }
}

[[gnu::always_inline]] inline std::string_view EvtxRecordReader::read_attributes(const EvtxNode& element, Scope scope) {
  std::string_view name = element.name;
  for (const EvtxNode& attribute : element.attributes) {
    if (is_removed_by_null(attribute, scope.values)) continue;
    if (scope.section == EvtxSection::event_data && attribute.is_item_name) name = text_of(attribute, scope);
    else if (scope.section == EvtxSection::system || (scope.section == EvtxSection::user_data && scope.depth > 1))
      add_content(attribute, attribute.name, scope);
  }
  return name;
}

[[gnu::always_inline]] inline bool EvtxRecordReader::read_element(const EvtxNode& element, Scope scope) {
  if (scope.depth == 1) scope.section = element.section;
  if (is_removed_by_null(element, scope.values)) return false;
  const std::string_view name = read_attributes(element, scope);
  const EvtxValue* const value = sole_value(element, scope.values);
  const bool is_plain = value != nullptr && value->type != EvtxType::binary_xml && element.children.empty();
  if ((is_plain || !read_children(element, scope)) && scope.depth > 1) add_content(element, name, scope);
  return true;
}

bool EvtxRecordReader::read_children(const EvtxNode& element, Scope scope) {
  ++scope.depth;
  bool has_children = false;
  const bool has_items = scope.section == EvtxSection::event_data && scope.depth > 1;
  for (const EvtxNode& child : element.children) {
    // Most elements of a record are such items, so they skip the general case.
    const bool is_item = has_items && child.item_slot && is_single_value(scope.values[*child.item_slot]);
    if (is_item) add(child, child.item_name, scope, write(scope.values[*child.item_slot]));
    has_children |= is_item || read_element(child, scope);
  }
  for (const EvtxPiece& piece : element.pieces) {
    if (!piece.slot) continue;
    const EvtxValue& value = scope.values[*piece.slot];
    if (value.type != EvtxType::binary_xml || value.bytes.empty()) continue;
    read_fragment(value.bytes, scope);
    has_children = true;
  }
  return has_children;
}

const EvtxTemplate* EvtxRecordReader::read_instance(EvtxCursor& cursor, std::vector<EvtxValue>& values) {
  cursor.take(6);  // the token, a version and part of the GUID
  const std::string_view definition = cursor.follow(chunk_, [](EvtxCursor& header) {
    header.take(20);  // a link and the GUID
    return header.take(header.number<std::uint32_t>());
  });
  const std::string_view descriptors = cursor.take(4 * cursor.number<std::uint32_t>());
  values.resize(descriptors.size() / 4);
  std::size_t at = 0;
  for (EvtxValue& value : values) {
    value.type = evtx_number<EvtxType>(descriptors, at + 2);
    value.bytes = cursor.take(evtx_number<std::uint16_t>(descriptors, at));
    at += 4;
  }
  return cursor.ok() ? templates_.of_definition(definition) : nullptr;
}

void EvtxRecordReader::read_fragment(std::string_view fragment, Scope scope) {
  if (scope.depth > evtx_depth_max || !spend(fragment.size())) return fail(evtx_too_large);
  EvtxCursor cursor(fragment);
  skip_fragment_header(cursor);
  std::vector<EvtxValue>& values = values_[scope.depth];
  const bool is_instance = cursor.rest().starts_with(static_cast<char>(EvtxToken::Kind::instance));
  if (!is_instance) values.clear();
  const EvtxTemplate* const form =
      is_instance ? read_instance(cursor, values) : templates_.of_element(fragment, values);
  if (form == nullptr || values.size() < form->slots) return fail(evtx_malformed);
  if (scope.depth == 0 && form->time_slot && !values[*form->time_slot].is_array())
    event_.set(SystemField::time, write(values[*form->time_slot]));
  scope.values = values.data();
  if (!event_.is_satisfied() && spend(form->cost)) read_element(form->root, scope);
}

std::string_view EvtxRecordReader::read(std::string_view binary_xml) {
  budget_ = evtx_expansion_max(binary_xml.size());
  if (budget_ > static_cast<std::size_t>(block_end_ - text_begin_)) {
    const std::size_t size = budget_ + evtx_text_block_bytes;
    auto block = std::make_unique_for_overwrite<char[]>(size + codec::Input::padding);
    text_begin_ = block.get();
    block_end_ = text_begin_ + size;
    block_ = std::shared_ptr<char[]>(std::move(block));
  }
  text_end_ = text_begin_;
  error_ = {};
  read_fragment(binary_xml, {});
  if (event_.get(SystemField::event_id).empty() && !event_.is_satisfied()) fail("the event has no System/EventID");
  return error_;
}

}  // namespace varpulis::formats::windows
