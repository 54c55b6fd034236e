// date_trunc(unit, time, zone).
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "data/text.h"
#include "functions/instant.h"
#include "functions/zone_argument.h"

namespace varpulis::functions {
namespace {

enum class TruncationUnit : std::uint8_t { second, minute, hour, day, week, month, quarter, year };
constexpr std::array<std::string_view, 8> truncation_units{"second", "minute", "hour",    "day",
                                                           "week",   "month",  "quarter", "year"};

std::optional<TruncationUnit> truncation_unit(const Value& word) {
  if (word.kind() != Kind::text) return std::nullopt;
  const auto* const found = std::ranges::find(truncation_units, word.as_text());
  return found == truncation_units.end() ? std::nullopt
                                         : std::optional(static_cast<TruncationUnit>(found - truncation_units.begin()));
}

std::optional<EventTime> start_of_unit(TruncationUnit unit, EventTime local) {
  CivilTime civil = civil_time(local);
  civil.nanosecond = 0;
  if (unit >= TruncationUnit::minute) civil.second = 0;
  if (unit >= TruncationUnit::hour) civil.minute = 0;
  if (unit >= TruncationUnit::day) civil.hour = 0;
  if (unit >= TruncationUnit::month) civil.day = 1;
  if (unit == TruncationUnit::quarter) civil.month -= (civil.month - 1) % 3;
  if (unit == TruncationUnit::year) civil.month = 1;
  std::optional<EventTime> start = event_time(civil);
  if (start && unit == TruncationUnit::week &&
      __builtin_sub_overflow(start->ns, (civil.day_of_week - 1) * ns_per_day, &start->ns))
    return std::nullopt;
  return start;
}

Value call_date_trunc(Arguments arguments, const CallContext& context) {
  const std::optional<TruncationUnit> unit = truncation_unit(arguments[0]);
  const std::optional<EventTime> time = instant(arguments[1]);
  const TimeZone* const zone =
      context.prepared != nullptr ? static_cast<const TimeZone*>(context.prepared) : zone_argument(arguments, 2);
  if (!unit || !time || zone == nullptr) return {};
  const std::optional<EventTime> start = start_of_unit(*unit, zone->to_local(*time));
  if (!start) return {};
  // Within a repeated hour, an hour or less starts in the same occurrence.
  const std::optional<EventTime> repeated = *unit <= TruncationUnit::hour ? zone->repetition_of(*start) : std::nullopt;
  return Value::timestamp(repeated && *repeated <= *time ? *repeated : zone->to_utc(*start));
}

std::shared_ptr<const void> prepare_zone(Constants constants) {
  if (constants.size() > 2 && constants[2] == nullptr) return nullptr;
  const TimeZone* const zone = zone_argument(constants.size() > 2 ? Arguments(constants[2], 1) : Arguments(), 0);
  return {std::shared_ptr<const void>(), zone};  // zones are never freed
}

std::optional<std::string> check_truncation(Constants constants) {
  if (constants[0] != nullptr && !constants[0]->is_absent() && !truncation_unit(*constants[0])) {
    return fmt::format("unknown unit `{}`: use one of the units \"{}\"", data::display(*constants[0]),
                       fmt::join(truncation_units, "\", \""));
  }
  return check_zone_argument(constants, 2);
}

}  // namespace

FunctionDescriptor date_trunc_function() {
  return {
      .name = "date_trunc",
      .parameters = {{.name = "unit", .summary = "A string: second, minute, hour, day, week, month, quarter or year."},
                     {.name = "time", .summary = "A timestamp, or a string as for timestamp().", .is_time = true},
                     {.name = "zone", .required = false, .summary = "The time zone of the calendar. Default: UTC."}},
      .result = "timestamp",
      .summary = "The start of the calendar unit that contains a point in time.",
      .details = "Weeks start on Monday. No value for an unknown unit or zone.",
      .example = R"(date_trunc("month", "2024-02-29T10:30:00Z"))",
      .example_result = "@2024-02-01T00:00:00Z",
      .category = "time",
      .call = &call_date_trunc,
      .prepare = &prepare_zone,
      .check = &check_truncation,
  };
}

}  // namespace varpulis::functions
