#include "formats/shared/time/own_time.h"

#include <algorithm>

#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {

bool TimeKeeper::needs_sample(const OwnTime& own) const {
  const InputTimes& times = faults_.times;
  if (own.time) return false;
  // Judging settles the order of such a date in any case, so nothing is judged twice for the same.
  if (times.order == DateOrder::unknown && has_open_order(own.text)) return true;
  return !times.is_judged && (!knows_times() || is_day(own.text));
}

void TimeKeeper::keep_local(EventTime time) {
  InputTimes& times = faults_.times;
  times.has_stepped_back = times.has_stepped_back || time < times.last || faults_.counts.times_back > 0;
  const auto doubt = std::ranges::find(times.doubts, time, &DoubtfulTime::time);
  if (doubt != times.doubts.end()) {
    ++(doubt->is_skipped ? faults_.counts.times_nonexistent : faults_.counts.times_ambiguous);
    const std::string_view topic = doubt->is_skipped ? "time-nonexistent" : "time-ambiguous";
    if (faults_.wants(topic)) {
      std::string local = format_time(doubt->local);
      local.pop_back();
      const std::string_view fault =
          doubt->is_skipped ? "does not exist, because clocks skip it; it is read with the offset before the change"
                            : "occurs twice, because clocks go back. In an ordered input a step back starts the second "
                              "occurrence; otherwise "
                              "the first is used";
      faults_.tell(topic, fmt::format("{}: local time {} {}. Hint: write times in UTC or with their offset",
                                      faults_.source(), local, fault));
    }
  }
  times.doubts.clear();
}

EventTime TimeKeeper::time_of_doubtful(const OwnTime& own, std::uint64_t line) {
  if (own.field.data() == nullptr && !is_asked_) {
    if (faults_.times.arrival) return keep(*faults_.times.arrival);
    ++faults_.untimed;
    return own.time.value_or(EventTime{0});
  }
  if (needs_sample(own)) {
    faults_.await_sample();
    return {};
  }
  static constexpr std::string_view topic = "time";
  ++faults_.counts.times_unread;
  const bool is_like_before = !own.time && faults_.times.last != EventTime::min();
  const std::optional<EventTime> arrival = faults_.times.arrival;
  const EventTime time = arrival          ? keep(*arrival)
                         : is_like_before ? faults_.times.last
                         : own.time       ? keep(*own.time)
                                          : EventTime{0};
  if (!faults_.wants(topic)) return time;
  const std::string field = own.field.data() == nullptr ? options_.time_field : std::string(own.field);
  const std::string found =
      own.text.data() == nullptr ? fmt::format("missing field `{}`, which {}", field,
                                               options_.is_time_found ? "holds the timestamp of other events"
                                               : own.is_declared ? "the event declaration specifies as the timestamp"
                                                                 : "--time-field specifies")
      : own.text.empty()         ? fmt::format("the timestamp in `{}` is empty", field)
                                 : fmt::format("cannot parse timestamp `{}` in `{}`", excerpt(own.text), field);
  const std::string formats = own.text.empty() || knows_times() ? std::string() : usual_formats_of(own.text);
  const std::string remedy =
      own.text.data() == nullptr ? std::string(
                                       "Hint: check the spelling of the field and that every event has it, or select "
                                       "another field with --time-field NAME")
      : formats.empty()
          ? std::string(
                "Hint: use 2026-03-02T09:00:00Z, 2026-03-02 09:00:00 or a Unix timestamp, specify another format with "
                "--time-format, or select another field with --time-field NAME")
          : fmt::format("Hint: use --time-format {}", formats);
  faults_.misread(line, topic,
                  fmt::format("{}: {} {}. {}", found,
                              arrival          ? "using the arrival time,"
                              : is_like_before ? "using the timestamp of the previous event,"
                                               : "the event time defaults to",
                              format_time(time), remedy));
  return time;
}

EventTime TimeKeeper::time_of_line(const OwnTime& own, std::uint64_t line) {
  if (own.time) return keep(*own.time);
  if (needs_sample(own)) {
    faults_.await_sample();
    return {};
  }
  static constexpr std::string_view topic = "time";
  ++faults_.counts.times_unread;
  if (faults_.wants(topic)) {
    faults_.tell(
        topic,
        fmt::format("{}, line {} has no timestamp at the expected position and inherits that of the previous line{}",
                    faults_.source(), line,
                    options_.is_multiline ? "" : ". Use --multiline to append such lines to the previous record"),
        Severity::note);
  }
  return faults_.times.last == EventTime::min() ? EventTime{0} : faults_.times.last;
}

}  // namespace varpulis::codec
