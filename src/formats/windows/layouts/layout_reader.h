#pragma once
#include "formats/windows/event_json.h"

namespace varpulis::formats::windows {

/// Completes an event whose members were read from JSON or CSV, with whichever of layouts.h applies.
class LayoutReader {
 public:
  /// Both outlive the reader.
  LayoutReader(const codec::DecodeOptions& options, FlatEvent& event) : event_(event), payload_(options, event) {}

  /// Returns why the embedded event is invalid, or nothing. The event refers to the reader until the next call.
  [[nodiscard]] std::string_view read(EventJsonReader::Found found, codec::LogRecord& record);
  /// Whether that record was a Windows event, or in a known wrapper.
  [[nodiscard]] bool is_recognized() const { return is_wrapped_ || !event_.get(SystemField::event_id).empty(); }

 private:
  [[nodiscard]] std::string_view read_payload(std::string_view json, codec::LogRecord& record);

  FlatEvent& event_;
  EventJsonReader payload_;
  bool is_wrapped_ = false;
};

}  // namespace varpulis::formats::windows
