#pragma once
// Windows events among other JSON records: in messages, in requests, and in files that are read as JSON.
#include "formats/shared/time/own_time.h"
#include "formats/windows/layouts/layout_reader.h"

namespace varpulis::formats::windows {

/// A JSON object that reaches Sigma rules as the format `windows` would read it.
class SigmaRecord {
 public:
  static constexpr std::string_view event_type = "SigmaEvent";

  /// A quick test by the strings in the object, which is padded. False: it is an ordinary record.
  [[nodiscard]] static bool may_be(const codec::DecodeOptions& options, std::string_view json) {
    return options.detects_layouts && options.reads_sigma_events && has_marker(options, json);
  }
  /// Null: the object is an ordinary record, or is not valid JSON.
  [[nodiscard]] static std::unique_ptr<SigmaRecord> read(const codec::DecodeOptions& options, std::string_view json);

  explicit SigmaRecord(const codec::DecodeOptions& options)
      : options_(options), json_(options, event_), layouts_(options, event_) {}

  /// Why the embedded event is invalid, or nothing. The text is a constant.
  [[nodiscard]] std::string_view error() const { return record_.error; }
  /// The result refers to `text`, which receives the time as it is written.
  [[nodiscard]] codec::OwnTime time(codec::TimeReader& reader, std::string& text);
  /// Writes the fields to the current row, unless `type` is null.
  void write(data::TypeBuilder* type, codec::Faults& faults);

 private:
  [[nodiscard]] static bool has_marker(const codec::DecodeOptions& options, std::string_view json);

  const codec::DecodeOptions& options_;
  codec::LogRecord record_;
  FlatEvent event_;
  EventJsonReader json_;
  LayoutReader layouts_;
};

}  // namespace varpulis::formats::windows
