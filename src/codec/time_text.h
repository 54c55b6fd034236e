#pragma once
// Event times as inputs write them: RFC 3339 and its relatives, or numbers since the epoch in some unit.
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "base/time_format.h"
#include "base/time_zone.h"
#include "codec/number.h"

namespace varpulis::codec {

/// The unit of times given as numbers. `automatic` goes by magnitude: below 10^9 milliseconds, below 10^11 seconds, below 10^14
/// milliseconds, below 10^17 microseconds, else nanoseconds; eight digits may be a day.
enum class TimeUnit { automatic, seconds, milliseconds, microseconds, nanoseconds };

/// No result when it does not fit 64-bit nanoseconds.
[[nodiscard]] std::optional<EventTime> time_of_number(Number number, TimeUnit unit);
/// A number as it is written: decimal fractions are exact to the nanosecond. No result for anything but a finite decimal number.
[[nodiscard]] std::optional<EventTime> time_of_digits(std::string_view text, TimeUnit unit);

/// How the user says that times are written.
struct TimeSpelling {
  TimeUnit unit = TimeUnit::automatic;
  std::shared_ptr<const TimeFormat> format;  // null: any that is read without being told
  const TimeZone* zone = nullptr;            // of texts that name none; null: UTC
  bool is_sql_column = false;                // every record needs a time, and numbers must keep their order
};

/// A local time in an hour that daylight saving time repeats or skips.
struct DoubtfulTime {
  EventTime time;  // as it was read
  EventTime local;
  bool is_skipped = false;
};

/// What an input has shown of its times. Its readers share it; it belongs to the stored place of the input.
struct InputTimes {
  bool is_judged = false;                   // from a sample (time_sample.h); before that a time that is open is none
  bool has_times = false;                   // some record had one
  DateOrder order = DateOrder::unknown;     // of dates like 3/2/2026
  bool has_days = false;                    // numbers such as 20260302 are days
  TimeUnit sql_unit = TimeUnit::automatic;  // of the numbers in a SQL time column, by the first of them
  bool has_yearless = false;                // texts without a year
  std::optional<EventTime> written_before;  // the input was: texts without a year are of the one before that
  EventTime last = EventTime::min();        // time of the record before; min(): none had one
  std::optional<EventTime> arrival;         // of live input: when the records came, which is the time of those without one
  EventTime not_after = EventTime::max();   // of live input: a later time is a mistake, which would move the time of all
  std::int64_t ahead_max = ns_per_day;      // how far that is after the arrival, for the message
  bool reads_zone_names = false;            // `CEST` is a zone: in files, not in the messages of connectors
  std::string open_zone;                    // a first such name that several zones have, where the user names none
  std::string serial_day;                   // a first number like the days of a spreadsheet, taken for milliseconds
  bool has_stepped_back = false;            // some record was earlier than the one before it
  bool is_local = false;                    // some time was read in a named zone
  bool is_beside_event = false;             // the times are no event times, but fields of an event whose time is `last`
  std::vector<DoubtfulTime> doubts;         // of the record being read

  /// What a later run has to know to read the input alike; empty when there is nothing.
  [[nodiscard]] std::string save() const;
  void load(std::string_view saved);
};

/// Reads the times of one input. Remembers the last date: times of one input mostly are of one day.
class TimeReader {
 public:
  /// `input` outlives the reader.
  TimeReader(TimeSpelling spelling, InputTimes& input)
      : spelling_(std::move(spelling)), input_(input), bare_is_utc_(spelling_.zone == nullptr) {}

  /// A text: RFC 3339, what read_written_time() knows, or a number; or what the spelling says.
  [[nodiscard]] std::optional<EventTime> read(std::string_view text);
  /// The same without numbers since 1970.
  [[nodiscard]] std::optional<EventTime> read_written(std::string_view text);
  /// A number that is written as `text`.
  [[nodiscard]] std::optional<EventTime> read(Number number, std::string_view text) {
    static constexpr std::uint64_t day_min = 19'000'101, day_max = 99'991'231;
    const bool may_be_day = number.bits - day_min <= day_max - day_min;
    if (!number.is_integer || may_be_day || spelling_.format) return read_number(text);
    return time_of_number(number, spelling_.unit);
  }

 private:
  std::optional<EventTime> read_number(std::string_view text);
  std::optional<EventTime> read_unusual(std::string_view text);
  std::optional<EventTime> read_by_zone_name(std::string_view text);
  std::optional<EventTime> settled(WrittenTime written);
  EventTime in_zone(EventTime local);

  TimeSpelling spelling_;
  InputTimes& input_;
  bool bare_is_utc_;
  char date_[10] = {};  // "2024-02-29"
  std::int64_t date_ns_ = 0;
  bool has_date_ = false;
};

}  // namespace varpulis::codec
