#pragma once
// Turns the binary records of one type into events. The JSON line of a record defines its meaning; decode() writes the
// same event directly to columns, unless something has to be converted, counted or reported.
#include "formats/shared/schema/language.h"
#include "formats/shared/time/own_time.h"

namespace varpulis::schema {

/// Appends the JSON line of an event. `members` are JSON and precede the fields. `time` may be absent.
void append_event_line(std::string& json, std::string_view type, const data::Value& time, std::string_view members,
                       const data::Map& fields);

class EventDecoder {
 public:
  /// The references outlive the decoder. Events have the type DecodeOptions::event_type, unless the field `event_type`
  /// of all records holds `named_type`. That field and `timestamp` are then an envelope, as in JSON.
  EventDecoder(const RecordType& record, const codec::DecodeOptions& options, codec::Faults& faults,
               std::string_view named_type = {});

  /// Starts a run of decode() calls, between which nothing else uses the builder.
  void begin_run(data::EpochBuilder& builder);
  /// Columns keep `owner` for their views into `bytes`; without one they copy.
  /// `scanned` is the time, if a scan has found it.
  /// False: nothing was written, and the record needs its JSON line.
  [[nodiscard]] bool decode(std::string_view bytes, const std::shared_ptr<const void>& owner,
                            data::EpochBuilder& builder, const EventTime* scanned = nullptr);
  /// Takes the time of a record as decode() does. None: it needs its JSON line.
  [[nodiscard]] std::optional<EventTime> scan(std::string_view bytes);

  /// The time of a record, read with `times` instead of the decoder's state. None: it needs its JSON line.
  [[nodiscard]] std::optional<EventTime> peek_time(std::string_view bytes, codec::InputTimes& times);

  /// All fields, for append_event_line(). Errors: the record is corrupt.
  [[nodiscard]] Result<data::Map> fields_of(std::string_view bytes) const;
  /// The time for append_event_line().
  [[nodiscard]] data::Value own_time_of(const data::Map& fields) const;

 private:
  struct Output {
    std::size_t field = 0;
    bool is_declared_number = false;
    data::ColumnBuilder* column = nullptr;  // null: not known to be in the builder's current layout
  };
  struct Row {
    std::size_t number;
    std::string_view bytes;
    const std::shared_ptr<const void>& owner;
  };
  void project(const data::Projection::Type* wanted);
  void write_with_lookup(const Row& row);
  void write(const Cell& cell, const Output& output, const Row& row);
  void write_converted(const Cell& cell, const Output& output, std::size_t row);
  /// False: the record needs its JSON line.
  [[nodiscard]] bool read(Cursor& from, std::span<Cell> cells) const;
  [[nodiscard]] bool take_time(std::span<const Cell> cells, EventTime& time);
  [[nodiscard]] std::optional<EventTime> parsed_time(const Cell& cell, codec::TimeReader& reader);
  [[nodiscard]] bool is_envelope_field(std::string_view name) const {
    return is_envelope_ && (name == "event_type" || name == "timestamp");
  }
  [[nodiscard]] bool find_time(std::span<const Cell> cells, codec::TimeReader& reader, codec::InputTimes& times,
                               EventTime& time);

  const RecordType& record_;
  const codec::DecodeOptions& options_;
  codec::Faults& faults_;
  std::string event_type_;
  bool is_envelope_;
  const codec::DeclaredTime* declared_time_;
  codec::TimeSpelling spelling_;
  codec::TimeReader time_reader_;
  codec::TimeKeeper time_keeper_;
  std::optional<std::size_t> time_field_;
  std::string time_members_;  // the path within that field, as in `.header.time`
  bool is_time_asked_ = false;
  std::size_t json_bytes_max_;

  /// Integer times in this range have one unit.
  struct {
    std::int64_t min = 1, max = 0, unit_ns = 0;
  } counted_times_;

  std::vector<Cell> cells_, time_cells_;  // of the latter, only the time is wanted
  bool checks_outputs_ = true;            // some output lacks its column or is a declared number
  std::vector<Output> outputs_;
  data::TypeBuilder* type_ = nullptr;
  std::uint64_t epoch_ = UINT64_MAX;  // its first position; the projection can change between epochs
  std::string time_text_;
};

}  // namespace varpulis::schema
