#pragma once
// The time that a record tells itself, and what is said when it does not.
#include <optional>
#include <string_view>

#include "base/time.h"
#include "codec/decoder.h"

namespace varpulis::codec {

/// Of the fields that may hold the time, the one that counts: the field that the reader was told, else the first of the format's own.
/// The views point into the record.
struct OwnTime {
  std::optional<EventTime> time;
  bool is_asked = false;   // from the field that the reader was told
  std::string_view field;  // one that should hold the time, and holds `text` instead; no data: there is none
  std::string_view text;   // no data: there is no such field
  bool is_declared = false;  // `field` is the one that the event's declaration names
};

/// Gives each record of one input a time, and reports the records that have none although they should: a field that may hold the time
/// holds something else, or the field that the reader was told is not there. Such a record has the time of the next best field, else that
/// of the record before; in an input none of whose times can be read it is of the epoch, like records without any field for it.
class TimeKeeper {
 public:
  /// `options` and `faults` outlive it.
  TimeKeeper(const DecodeOptions& options, Faults& faults)
      : options_(options), faults_(faults), is_asked_(!options.time_field.empty()) {}

  /// The record is from line `line`. Where it takes further records to tell, the faults are halted afterwards.
  [[nodiscard]] EventTime time_of(const OwnTime& own, std::uint64_t line) {
    if (own.time && (own.is_asked || !is_asked_)) [[likely]]
      return keep(*own.time);
    return time_of_doubtful(own, line);
  }
  /// To be called with times that the input tells in another way.
  EventTime keep(EventTime time) {
    InputTimes& times = faults_.times;
    if (times.is_local) keep_local(time);
    faults_.counts.times_back += time < times.last ? 1U : 0U;
    faults_.counts.times_forward += time > times.last ? 1U : 0U;
    return times.last = time;
  }
  /// Whether a text stands in the place of the time that is none, while other records of the input have times.
  [[nodiscard]] bool refuses(const OwnTime& own) const { return !own.time && !own.text.empty() && knows_times() && !needs_sample(own); }
  /// Whether a record of live input is bad because its SQL time column has no time.
  [[nodiscard]] bool rejects(const OwnTime& own) const {
    return !own.time && own.is_declared && faults_.times.arrival && needs_time_column(own);
  }
  /// The cause of that, with a hint.
  [[nodiscard]] std::string rejection(const OwnTime& own) const;
  /// Of a line of a log that may have none by right, such as the rest of a stack trace: the time of the line before then.
  [[nodiscard]] EventTime time_of_line(const OwnTime& own, std::uint64_t line);

 private:
  [[nodiscard]] bool knows_times() const { return faults_.times.has_times || faults_.times.last != EventTime::min(); }
  [[nodiscard]] bool needs_sample(const OwnTime& own) const;
  [[nodiscard]] bool needs_time_column(const OwnTime& own) const;
  void keep_local(EventTime time);
  EventTime time_of_doubtful(const OwnTime& own, std::uint64_t line);

  const DecodeOptions& options_;
  Faults& faults_;
  bool is_asked_;
};

}  // namespace varpulis::codec
