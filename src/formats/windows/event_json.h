#pragma once
#include "codec/decoder.h"
#include "codec/json_scanner.h"
#include "formats/windows/event.h"

namespace varpulis::formats::windows {

/// Reads the JSON of evtx_dump, Winlogbeat and NXLog. Other top-level members become fields under their own names.
class EventJsonReader {
 public:
  /// Both outlive the reader.
  EventJsonReader(const codec::DecodeOptions& options, FlatEvent& event);

  /// Returns why the object is invalid, or nothing. The event refers to the reader's memory until the next call.
  [[nodiscard]] std::string_view read(std::string_view json, codec::ReadCounts& counts);

 private:
  /// The part of the event that a value belongs to.
  enum class Section : std::uint8_t { top, system, data, data_attributes, rendering, winlog, ignored };

  bool value(Section section, std::string_view name, std::size_t depth);
  bool object(Section section, std::string_view name, std::size_t depth);
  bool array(Section section, std::string_view name, std::size_t depth);
  bool member(Section section, std::string_view name, std::size_t depth);
  bool top_member(std::string_view name, std::size_t depth);
  bool keep_value(std::string_view name);
  void add_scalar(Section section, std::string_view name, std::string_view text);
  bool string(std::string_view& text);
  bool take(char c);

  const codec::DecodeOptions& options_;
  FlatEvent& event_;
  codec::ReadCounts counts_;
  codec::JsonScanner scanner_;
  std::vector<std::string_view> kept_sections_;  // those that the program also reads unflattened
  std::string buffer_;                           // the object on one line; strings are unescaped in place
};

}  // namespace varpulis::formats::windows
