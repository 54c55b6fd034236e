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
  /// All arguments outlive the decoder. Events have the type DecodeOptions::event_type.
  EventDecoder(const RecordType& record, const codec::DecodeOptions& options, codec::Faults& faults);

  /// Starts a run of decode() calls, between which nothing else uses the builder.
  void begin_run(data::EpochBuilder& builder);
  /// Columns keep `owner` for their views into `bytes`.
  /// False: nothing was written, and the record needs its JSON line.
  [[nodiscard]] bool decode(std::string_view bytes, const std::shared_ptr<const void>& owner,
                            data::EpochBuilder& builder);

  /// The time of a record, read with `times` instead of the decoder's state. None: it needs its JSON line.
  [[nodiscard]] std::optional<EventTime> peek_time(std::string_view bytes, codec::InputTimes& times);

  /// All fields. Errors: the record is corrupt.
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
  void write(const Cell& cell, data::ColumnBuilder& column, const Row& row);
  [[nodiscard]] bool find_time(codec::TimeReader& reader, codec::InputTimes& times, EventTime& time);

  const RecordType& record_;
  const codec::DecodeOptions& options_;
  codec::Faults& faults_;
  const codec::DeclaredTime* declared_time_;
  codec::TimeSpelling spelling_;
  codec::TimeReader time_reader_;
  codec::TimeKeeper time_keeper_;
  std::optional<std::size_t> time_field_;
  bool is_time_asked_ = false;
  std::size_t json_bytes_max_;

  std::vector<Cell> cells_;
  std::vector<Output> outputs_;
  data::TypeBuilder* type_ = nullptr;
  std::uint64_t epoch_ = UINT64_MAX;  // its first position; the projection can change between epochs
  std::string time_text_;
};

}  // namespace varpulis::schema
