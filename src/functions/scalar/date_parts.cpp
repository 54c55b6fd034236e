// year, month, day, hour, minute, second, day_of_week: parts of a point in time, in UTC or in a time zone.
#include "base/time_zone.h"
#include "functions/instant.h"
#include "functions/kernel.h"
#include "functions/zone_argument.h"

namespace varpulis::functions {
namespace {

/// x modulo n, never negative.
std::int64_t modulo(std::int64_t x, std::int64_t n) { return (x % n + n) % n; }

std::int64_t year(EventTime time) { return civil_time(time).year; }
std::int64_t month(EventTime time) { return civil_time(time).month; }
std::int64_t day(EventTime time) { return civil_time(time).day; }
std::int64_t hour(EventTime time) { return modulo(time.ns, ns_per_day) / ns_per_hour; }
std::int64_t minute(EventTime time) { return modulo(time.ns, ns_per_hour) / ns_per_minute; }
std::int64_t second(EventTime time) { return modulo(time.ns, ns_per_minute) / ns_per_s; }
std::int64_t day_of_week(EventTime time) { return civil_time(time).day_of_week; }

using Part = std::int64_t (*)(EventTime);

/// Looks a zone up again only when its name is another one than the last time.
class Zone {
 public:
  /// False: there is no such zone.
  bool turn_to(std::string_view name) {
    if (name == name_) return zone_ != nullptr;
    name_ = name;
    const Result<const TimeZone*> found = find_time_zone(name);
    zone_ = found ? *found : nullptr;
    return zone_ != nullptr;
  }
  /// What clocks there show, written as if it were UTC.
  [[nodiscard]] EventTime local(EventTime time) const { return zone_->to_local(time); }

 private:
  std::string name_;
  const TimeZone* zone_ = nullptr;
};

template <Part part>
Value call(Arguments arguments, const CallContext&) {
  const auto time = instant(arguments[0]);
  if (!time) return {};
  if (arguments.size() == 1) return Value::integer(part(*time));
  Zone zone;
  if (arguments[1].kind() != data::Kind::text || !zone.turn_to(arguments[1].as_text())) return {};
  return Value::integer(part(zone.local(*time)));
}

template <Part part>
ColumnPtr columns(ColumnArguments arguments, std::size_t rows) {
  const Column& x = *arguments[0];
  if (x.kind != ColumnKind::timestamp && x.kind != ColumnKind::text) return nullptr;
  const Column* const zones = arguments.size() == 1 ? nullptr : arguments[1].get();
  if (zones != nullptr && zones->kind != ColumnKind::text) return nullptr;
  Zone zone;
  ColumnDraft result = draft(ColumnKind::number, arguments, rows);
  result->numbers = Numbers::integers;
  for (std::size_t row = 0; row < rows; ++row) {
    auto time = x.kind == ColumnKind::timestamp ? EventTime{x.as_integers()[row]} : parse_any_time(x.texts[row].view());
    if (time && zones != nullptr) time = zone.turn_to(zones->texts[row].view()) ? std::optional(zone.local(*time)) : std::nullopt;
    if (time) result->words[row] = word(part(*time));
    else drop(*result, row);
  }
  return finish(std::move(result));
}

std::optional<std::string> check_zone(Constants constants) { return check_zone_argument(constants, 1); }

template <Part part>
FunctionDescriptor describe(std::string_view name, std::string_view summary, std::string_view example, std::string_view example_result) {
  return {
      .name = name,
      .parameters = {{.name = "time",
                      .summary = "A timestamp, or a string such as 2024-02-29 10:30:15.",
                      .is_time = true},
                     {.name = "zone",
                      .required = false,
                      .summary = "The time zone, such as \"Europe/Copenhagen\". Default: UTC."}},
      .result = "int",
      .summary = summary,
      .details = "A string is parsed as by timestamp(). No value for other types, or for an unknown zone.",
      .example = example,
      .example_result = example_result,
      .category = "time",
      .call = &call<part>,
      .columns = &columns<part>,
      .check = &check_zone,
  };
}

}  // namespace

FunctionDescriptor year_function() { return describe<&year>("year", "The year of a point in time.", "year(\"2024-02-29\")", "2024"); }

FunctionDescriptor month_function() {
  return describe<&month>("month", "The month of a point in time, 1 to 12.", "month(\"2024-02-29\")", "2");
}

FunctionDescriptor day_function() {
  return describe<&day>("day", "The day of the month of a point in time, 1 to 31.", "day(\"2024-02-29\")", "29");
}

FunctionDescriptor hour_function() {
  return describe<&hour>("hour", "The hour of a point in time, 0 to 23.", "hour(\"2024-02-29 10:30:15\")", "10");
}

FunctionDescriptor minute_function() {
  return describe<&minute>("minute", "The minute of a point in time, 0 to 59.", "minute(\"2024-02-29 10:30:15\")", "30");
}

FunctionDescriptor second_function() {
  return describe<&second>("second", "The second of a point in time, 0 to 59, without fraction.", "second(\"2024-02-29 10:30:15\")", "15");
}

FunctionDescriptor day_of_week_function() {
  return describe<&day_of_week>("day_of_week", "The day of the week of a point in time: 1 is Monday, 7 Sunday.",
                                "day_of_week(\"2024-02-29\")", "4");
}

}  // namespace varpulis::functions
