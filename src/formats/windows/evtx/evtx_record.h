#pragma once
#include "formats/windows/evtx/evtx_template_cache.h"

namespace varpulis::formats::windows {

/// Fills the template of a record with its values. The event gets what read_event_xml() would find in the record's XML.
/// Time and memory are linear in the size of the record.
class EvtxRecordReader {
 public:
  explicit EvtxRecordReader(FlatEvent& event) : event_(event) {}

  /// `chunk` stays valid until the next call.
  void begin_chunk(std::string_view chunk);
  /// Reads the Binary XML of a record of the chunk. Returns why it is invalid, or nothing. The event's text is valid
  /// until the next call.
  [[nodiscard]] std::string_view read(std::string_view binary_xml);
  /// The values of the last record, as text.
  [[nodiscard]] std::string_view text() const { return {text_begin_, text_end_}; }
  /// Prevents later records from overwriting text(), which then lives as long as the current text_owner().
  void keep_text() { text_begin_ = text_end_; }
  [[nodiscard]] const std::shared_ptr<const void>& text_owner() const { return block_; }

 private:
  struct Scope {
    const EvtxValue* values = nullptr;
    std::uint32_t depth = 0;
    EvtxSection section = EvtxSection::other;
  };

  void read_fragment(std::string_view fragment, Scope scope);
  [[nodiscard]] const EvtxTemplate* read_instance(EvtxCursor& cursor, std::vector<EvtxValue>& values);
  /// False: a null value removes the element.
  bool read_element(const EvtxNode& element, Scope scope);
  /// Whether the element has any, in the template or in its values.
  [[nodiscard]] bool read_children(const EvtxNode& element, Scope scope);
  /// Returns the name of the element's item.
  [[nodiscard]] std::string_view read_attributes(const EvtxNode& element, Scope scope);
  void add(const EvtxNode& node, std::string_view name, Scope scope, std::string_view text);
  /// Adds the node once, or once for each element of an array.
  void add_content(const EvtxNode& node, std::string_view name, Scope scope);
  [[nodiscard]] std::string_view text_of(const EvtxNode& node, Scope scope);
  [[nodiscard]] std::string_view joined_text_of(const EvtxNode& node, Scope scope);
  /// These append to text().
  std::string_view write(const EvtxValue& value);
  void write(std::string_view text);
  [[nodiscard]] bool spend(std::size_t bytes);
  void fail(std::string_view error);

  FlatEvent& event_;
  std::string_view chunk_;
  EvtxTemplateCache templates_;
  std::array<std::vector<EvtxValue>, evtx_depth_max + 1> values_;  // of the open fragments, by depth
  std::shared_ptr<const void> block_;  // at least budget_ bytes are free, so a record needs no second one
  char *text_begin_ = nullptr, *text_end_ = nullptr, *block_end_ = nullptr;
  std::size_t budget_ = 0;
  std::string_view error_;
};

}  // namespace varpulis::formats::windows
