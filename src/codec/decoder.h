#pragma once
#include <memory>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "codec/bad_record.h"
#include "codec/limits.h"
#include "codec/log_time.h"
#include "codec/record_path.h"
#include "codec/time_text.h"
#include "data/epoch_builder.h"

namespace varpulis::codec {

/// Input that decoders take records from. The byte behind it is a line feed, and Input::padding bytes behind it are readable.
struct Chunk {
  std::string_view bytes;
  bool is_last = false;                                // no more will come: the last record may lack its line end
  bool has_paused = false;                             // no more came for a while: what holds_back() has to do with this
  bool ends_record = false;                            // a record that awaits_lines() ends with the last complete line
  const std::shared_ptr<const void>* owner = nullptr;  // what columns keep for views into the bytes
};

/// A record found by scan(): enough to decode it later, in another order.
struct Record {
  EventTime time;
  std::string_view body;  // without what only tells the time; points into the chunk
  std::uint64_t line = 0;
  std::uint64_t offset = 0;
};

/// What texts of some fields of a declared event are.
enum class DeclaredKind : std::uint8_t { text, integer, real };
struct DeclaredFields {
  std::string event;
  std::vector<std::pair<std::string, DeclaredKind>> fields;
};

/// The fields that hold the time where the user names no other, in the order in which they count.
inline constexpr std::string_view own_time_fields[] = {"@timestamp", "UtcTime", "TimeCreated", "_timestamp",
                                                       "timestamp"};

/// What a DeclaredTime means for the records of its type.
enum class TimeNeed : std::uint8_t {
  required,
  optional,  // a record without the field has the time that it would have without the declaration
  none,      // no record has a time
};

/// Where the time of one event type is, and how it is written, by its declaration.
struct DeclaredTime {
  std::string event;
  std::string field;  // empty: the format's own rule
  TimeSpelling spelling;
  bool any_case_event = false;  // `event` matches regardless of ASCII case
  TimeNeed need = TimeNeed::required;
};

/// What all decoders are told.
struct DecodeOptions {
  EventLimits limits;
  std::string event_type;  // for records that name none; empty: such a record is bad
  bool is_event_type_explicit = false;  // the user specified it: records with another type are reported
  bool ignores_type_members = false;    // `event_type`, `type` and `EventID` are ordinary fields
  bool reads_sigma_events = false;      // see sigma_input.h
  bool detects_layouts = false;         // also unwraps the events of log shippers, and keeps raw lines
  bool is_message = false;              // the input is one message of a connector
  bool is_multiline = false;            // a log line without a time continues the record before it
  std::string time_field;  // what holds the event time, see TimePlace; empty: the format's own rule
  bool is_sql_time = false;  // see TimeSpelling::is_sql_column
  bool finds_time = true;  // where that rule finds none in a file, a sample of it says where it is (found_times.h)
  bool is_time_found = false;               // that sample has named `time_field`, not the user
  std::optional<LogTimeForm> time_in_line;  // what it has shown of a log
  std::string time_use;                     // an operator that asks for time, in words for messages; empty: there is none
  TimeUnit time_unit = TimeUnit::automatic;
  bool is_utf8 = false;    // the input was made UTF-8 already: what is not is damaged
  /// What counts as a record is judged as release 0.1 did it: of an input that a run of that release began to read, the same events are to be
  /// passed over.
  bool counts_like_0_1 = false;
  /// An earlier release began to read this input, and its results must be reproduced: a bare NaN makes a record bad, members beside
  /// `data` are dropped, and a CSV always has a header.
  bool has_legacy_rules = false;
  /// Release 0.4 or an earlier one journaled these messages: one without a valid SQL time column has its arrival time.
  bool accepts_untimed_rows = false;
  std::shared_ptr<const TimeFormat> time_format;  // null: any that is read without being told
  const TimeZone* time_zone = nullptr;            // of times that name none; null: UTC
  std::vector<DeclaredTime> declared_times;       // of single event types, before all else
  std::vector<DeclaredFields> declared;           // for formats in which numbers may come as texts
  std::optional<RecordPath> records;              // the lists in JSON documents that hold the events; none: see names_read
  /// Fields and event types that the program reads by name: no list of that name, and no event.
  std::vector<std::string> names_read;
  // of that type, is taken apart unasked
  bool reads_parent = false;  // the program reads `_parent`, the members around the lists
  /// Set if `event_type` declares a field `type`: that member then selects an event type only if it names one of these.
  std::optional<std::vector<std::string>> selectable_types = std::nullopt;
  bool fast_paths = true;                         // off: each record is read the general way

  [[nodiscard]] TimeSpelling time_spelling() const {
    return {.unit = time_unit, .format = time_format, .zone = time_zone, .is_sql_column = is_sql_time};
  }
};

/// Turns the records of one input into events. A record that is none is reported to Faults and takes no position.
class Decoder {
 public:
  virtual ~Decoder() = default;
  /// Decodes records at the front of the chunk until `builder` holds `positions_max` positions, is full, or no whole record is left.
  /// Returns the bytes consumed.
  [[nodiscard]] virtual std::size_t decode(const Chunk& chunk, data::EpochBuilder& builder,
                                           std::size_t positions_max) = 0;
  /// Finds records at the front of the chunk, with their times, until `records` has `records_max`; reports bad ones.
  /// With `times_only` it may leave the rest of a record unchecked, so that a bad one may be among them. Returns the
  /// bytes consumed.
  [[nodiscard]] virtual std::size_t scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max,
                                         bool times_only) = 0;
  /// Decodes a record that scan() found. Its body must be followed by a line feed and padding, as in a chunk.
  virtual void decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                             data::EpochBuilder& builder) = 0;

  /// Whether records wait because what they mean is judged by many of them. When the input pauses, a chunk with `has_paused` has them
  /// judged by what is there.
  [[nodiscard]] virtual bool holds_back() const { return false; }
  /// Whether the last record is incomplete only because further lines may continue it.
  [[nodiscard]] virtual bool awaits_lines() const { return false; }
  /// What was judged so far, for a later run, which follow()s it instead of judging anew; to be called before the first record. Empty:
  /// nothing.
  [[nodiscard]] virtual std::string verdict() const { return {}; }
  virtual void follow(std::string_view /*verdict*/) {}
};

}  // namespace varpulis::codec
