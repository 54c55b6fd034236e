#pragma once
#include "codec/decoder.h"
#include "codec/json_scanner.h"
#include "formats/windows/event.h"

namespace varpulis::formats::windows {

/// The objects that remain fields only if the program reads them by these names.
inline constexpr std::array<std::string_view, 6> flattened_members = {"Event",    "System", "EventData",
                                                                      "UserData", "winlog", "_source"};

/// Reads the JSON of evtx_dump, Winlogbeat and NXLog. Other top-level members become fields under their own names.
class EventJsonReader {
 public:
  /// What the last object contained.
  struct Found {
    bool winlog = false;
    bool items = false;       // in `EventData` or `UserData`
    bool underscore = false;  // a scalar with a name such as `_raw`
  };

  /// Both outlive the reader.
  EventJsonReader(const codec::DecodeOptions& options, FlatEvent& event);

  /// Returns why the object is invalid, or nothing. The event refers to the reader's memory until the next call.
  [[nodiscard]] std::string_view read(std::string_view json, codec::ReadCounts& counts);
  [[nodiscard]] Found found() const { return found_; }
  /// Whether objects name their event type, and may have their members in `data`.
  void expect_envelope(bool has_envelope) { has_envelope_ = has_envelope; }

 private:
  /// The part of the event that a value belongs to.
  enum class Section : std::uint8_t { top, system, data, data_attributes, rendering, winlog, ignored };

  bool value(Section section, std::string_view name, std::size_t depth);
  bool object(Section section, std::string_view name, std::size_t depth);
  bool array(Section section, std::string_view name, std::size_t depth);
  bool member(Section section, std::string_view name, std::size_t depth);
  bool top_member(std::string_view name, std::size_t depth);
  bool envelope_member(std::string_view name);
  bool is_kept(std::string_view section);
  bool keep_value(std::string_view name);
  void add_scalar(Section section, std::string_view name, std::string_view text);
  bool string(std::string_view& text);
  bool take(char c);

  const codec::DecodeOptions& options_;
  FlatEvent& event_;
  codec::ReadCounts counts_;
  codec::JsonScanner scanner_;
  std::array<std::optional<bool>, flattened_members.size()> is_kept_;  // looked up on first use
  Found found_;
  bool has_envelope_ = false;
  std::string buffer_;  // the object on one line; strings are unescaped in place
};

}  // namespace varpulis::formats::windows
