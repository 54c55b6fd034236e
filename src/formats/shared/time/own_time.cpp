#include "formats/shared/time/own_time.h"

#include <algorithm>

#include "data/any_case.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::codec {
namespace {

bool is_time_column(const OwnTime& own, const DecodeOptions& options) {
  return own.is_declared && std::ranges::any_of(options.declared_times, [&](const DeclaredTime& each) {
           return each.spelling.is_sql_column && each.field == own.field;
         });
}

/// Why the record has no time.
std::string time_fault(const OwnTime& own, const DecodeOptions& options) {
  const std::string_view field = own.field.data() == nullptr ? options.time_field : data::unmarked(own.field);
  if (!own.text.empty()) return fmt::format("cannot parse timestamp `{}` in `{}`", excerpt(own.text), field);
  if (own.text.data() != nullptr) return fmt::format("the timestamp in `{}` is empty", field);
  return fmt::format("missing field `{}`, which {}", field,
                     is_time_column(own, options) ? "the query selects as the time column"
                     : options.is_time_found      ? "holds the timestamp of other events"
                     : own.is_declared            ? "the event declaration specifies as the timestamp"
                                                  : "--time-field specifies");
}

std::string time_remedy(const OwnTime& own, bool is_column, bool knows_times) {
  const std::string_view where = is_column ? "in the query" : "with --time-field NAME";
  if (is_column && own.text.data() == nullptr && data::equal_in_any_case(data::unmarked(own.field), "rowtime"))
    return "Hint: name the time column of the input, or write `$rowtime` for the event time";
  if (own.text.data() == nullptr)
    return fmt::format("Hint: check the spelling of the field and that every event has it, or select another field {}",
                       where);
  const std::string formats = own.text.empty() || knows_times ? std::string() : usual_formats_of(own.text);
  if (!formats.empty()) return fmt::format("Hint: use --time-format {}", formats);
  return fmt::format(
      "Hint: use 2026-03-02T09:00:00Z, 2026-03-02 09:00:00 or a Unix timestamp, specify another format with "
      "--time-format, or select another field {}",
      where);
}

}  // namespace

bool TimeKeeper::needs_sample(const OwnTime& own) const {
  const InputTimes& times = faults_.times;
  if (own.time) return false;
  // Judging settles the order of such a date in any case, so nothing is judged twice for the same.
  if (times.order == DateOrder::unknown && has_open_order(own.text)) return true;
  return !times.is_judged && (!knows_times() || is_day(own.text));
}

bool TimeKeeper::needs_time_column(const OwnTime& own) const {
  if (options_.accepts_untimed_rows || !is_time_column(own, options_)) return false;
  // `timestamp` is the event time itself, for which a broker or the server has a default.
  if (own.text.data() == nullptr) return !data::name_matches(own.field, "timestamp");
  return own.text.empty() || !needs_sample(own);
}

std::string TimeKeeper::rejection(const OwnTime& own) const {
  const std::string_view column = data::unmarked(own.field);
  if (own.text.empty())
    return fmt::format(
        "the time column `{}` is missing or null. Hint: send it with every event, or select another column in the "
        "query; `proctime` stands for the arrival order",
        column);
  return fmt::format(
      "cannot parse timestamp `{}` in the time column `{}`. Hint: send the format that the query declares; by default, "
      "2026-03-02T09:00:00Z, 2026-03-02 09:00:00 or a Unix timestamp",
      excerpt(own.text), column);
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
  const bool is_column = is_time_column(own, options_);
  if (is_column && !faults_.times.arrival && !knows_times()) {
    faults_.fail(Error(ErrorCode::invalid_data, fmt::format("{}, line {}: {}. {}", faults_.source(), line,
                                                            time_fault(own, options_), time_remedy(own, true, false))));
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
  faults_.misread(line, topic,
                  fmt::format("{}: {} {}. {}", time_fault(own, options_),
                              arrival          ? "using the arrival time,"
                              : is_like_before ? "using the timestamp of the previous event,"
                                               : "the event time defaults to",
                              format_time(time), time_remedy(own, is_column, knows_times())));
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
