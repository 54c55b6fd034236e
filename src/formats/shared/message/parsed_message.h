#pragma once
// The records of non-JSON messages between parsing and decoding, packed into strings. They are never stored: checkpoints and dead
// letters hold the JSON line of a record, which also defines its meaning.
#include "formats/shared/time/asked_time.h"

namespace varpulis::codec {

/// A packed record begins with one of these that has its type as name, its time as text, and the size of its fields as number.
struct ParsedField {
  enum class Kind : std::uint8_t { text, number, json };
  Kind kind = Kind::text;
  std::string_view name = {};
  std::string_view text = {};
  Number number = {};

  void append_to(std::string& packed) const;
  /// The views point into `packed`.
  [[nodiscard]] static ParsedField take(std::string_view& packed);
};

/// Appends packed fields as the members of a JSON object.
void append_parsed_members(std::string& json, std::string_view fields);
/// Appends the JSON line of the record at the front of `packed`, with `members` before its fields.
void append_parsed_line(std::string& json, std::string_view packed, std::string_view members);

/// Writes packed records to columns, where TextDecoder would take their JSON lines without converting or reporting anything.
class ParsedDecoder {
 public:
  /// `options` and `faults` outlive the decoder.
  ParsedDecoder(const DecodeOptions& options, Faults& faults);
  /// Decodes the record at the front of `packed`. False: nothing was written, and the record needs TextDecoder.
  [[nodiscard]] bool decode(std::string_view packed, data::EpochBuilder& builder);
  /// Only the time of that record. None: it needs TextDecoder.
  [[nodiscard]] std::optional<EventTime> peek_time(std::string_view packed);

 private:
  [[nodiscard]] bool take_fields(std::string_view type, std::string_view packed);
  [[nodiscard]] std::optional<EventTime> find_time(std::string_view text);

  const DecodeOptions& options_;
  Faults& faults_;
  TimeReader time_reader_;
  TimeKeeper time_keeper_;
  bool is_enabled_;
  std::vector<ParsedField> fields_;  // of the current record
};

}  // namespace varpulis::codec
