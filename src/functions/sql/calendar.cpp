// The time functions of SQL, in UTC. Units are constant strings in lower case, and times are already parsed.
#include <chrono>
#include <cmath>

#include "data/sql_value.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

struct SqlTimeUnit {
  std::string_view name;
  std::int64_t ns = 0;
  std::int64_t in_next = 0;  // how many make the next unit of a clock
  std::int64_t months = 0;
};
constexpr auto sql_time_units = std::to_array<SqlTimeUnit>({
    {"second", ns_per_s, 60},
    {"minute", ns_per_minute, 60},
    {"hour", ns_per_hour, 24},
    {"day", ns_per_day},
    {"week", 7 * ns_per_day},
    {.name = "month", .months = 1},
    {.name = "quarter", .months = 3},
    {.name = "year", .months = 12},
    {"millisecond", ns_per_ms, 1000},
});

const SqlTimeUnit* sql_time_unit(const Value& word) {
  const auto* const found = std::ranges::find(sql_time_units, word.as_text(), &SqlTimeUnit::name);
  return found == sql_time_units.end() ? nullptr : found;
}

/// A day that the new month lacks becomes its last day.
std::optional<EventTime> months_later(EventTime time, std::int64_t months) {
  constexpr std::int64_t months_max = 12'000;  // beyond the range of timestamps
  if (months < -months_max || months > months_max) return std::nullopt;
  CivilTime civil = civil_time(time);
  const std::int64_t index = civil.year * 12 + civil.month - 1 + months;
  civil.year = index / 12;
  civil.month = static_cast<int>(index % 12) + 1;
  while (civil.day > 28 && !event_time(civil)) --civil.day;
  return event_time(civil);
}

Value sql_date_add(Arguments x, const CallContext&) {
  const SqlTimeUnit* const unit = sql_time_unit(x[0]);
  if (unit == nullptr || x[1].kind() != Kind::integer || x[2].kind() != Kind::timestamp) return {};
  std::int64_t amount = 0;
  if (__builtin_mul_overflow(x[1].as_integer(), unit->ns + unit->months, &amount)) return {};
  if (unit->months == 0)
    return __builtin_add_overflow(x[2].as_time().ns, amount, &amount) ? Value() : Value::timestamp({amount});
  const std::optional<EventTime> later = months_later(x[2].as_time(), amount);
  return later ? Value::timestamp(*later) : Value();
}

/// Counts complete units.
Value sql_date_diff(Arguments x, const CallContext&) {
  const SqlTimeUnit* const unit = sql_time_unit(x[0]);
  if (unit == nullptr || x[1].kind() != Kind::timestamp || x[2].kind() != Kind::timestamp) return {};
  std::int64_t ns = 0;
  if (__builtin_sub_overflow(x[2].as_time().ns, x[1].as_time().ns, &ns)) return {};
  if (unit->months == 0) return Value::integer(ns / unit->ns);
  const auto [earlier, later] = std::minmax({x[1].as_time(), x[2].as_time()});
  const CivilTime from = civil_time(earlier), to = civil_time(later);
  std::int64_t months = (to.year - from.year) * 12 + to.month - from.month;
  if (months_later(earlier, months).value_or(EventTime::max()) > later) --months;
  return Value::integer((ns < 0 ? -months : months) / unit->months);
}

/// Of the day that is `offset` days after `time`.
std::int64_t ordinal_day(EventTime time, int offset) {
  using std::chrono::days;
  const std::chrono::sys_days date(std::chrono::floor<days>(std::chrono::nanoseconds(time.ns)) + days(offset));
  return (date - std::chrono::sys_days(std::chrono::year_month_day(date).year() / 1 / 1)).count() + 1;
}

Value part_of_date(std::string_view part, EventTime time) {
  const CivilTime civil = civil_time(time);
  if (part == "year") return Value::integer(civil.year);
  if (part == "quarter") return Value::integer((civil.month + 2) / 3);
  if (part == "month") return Value::integer(civil.month);
  if (part == "week") return Value::integer((ordinal_day(time, 4 - civil.day_of_week) + 6) / 7);  // of its Thursday
  if (part == "day" || part == "day_of_month") return Value::integer(civil.day);
  if (part == "dow" || part == "day_of_week") return Value::integer(civil.day_of_week);
  return part == "doy" || part == "day_of_year" ? Value::integer(ordinal_day(time, 0)) : Value();
}

Value sql_extract(Arguments x, const CallContext&) {
  const bool is_time = x[1].kind() == Kind::timestamp;
  const std::optional<std::int64_t> ns = is_time ? x[1].as_time().ns : data::interval_ns(x[1]);
  if (!ns) return {};
  if (x[0].as_text() == "epoch") {
    const std::int64_t seconds = *ns / ns_per_s;
    return Value::real(static_cast<double>(seconds) + static_cast<double>(*ns % ns_per_s) / 1e9);
  }
  if (const SqlTimeUnit* const unit = sql_time_unit(x[0]); unit != nullptr && unit->in_next > 0)
    return Value::integer((is_time ? *ns % ns_per_day + ns_per_day : *ns) / unit->ns % unit->in_next);
  if (is_time) return part_of_date(x[0].as_text(), {*ns});
  return x[0].as_text() == "day" ? Value::integer(*ns / ns_per_day) : Value();
}

Value sql_from_unixtime(Arguments x, const CallContext&) {
  if (!x[0].is_number() || !(std::fabs(x[0].as_double()) < 9.2e9)) return {};
  return Value::timestamp({std::llround(x[0].as_double() * 1e3) * ns_per_ms});
}

std::optional<std::string> check_sql_unit(Constants x) {
  if (sql_time_unit(*x[0]) != nullptr) return std::nullopt;
  return fmt::format("unknown unit `{}`: use millisecond, second, minute, hour, day, week, month, quarter or year",
                     x[0]->as_text());
}

std::optional<std::string> check_sql_part(Constants x) {
  return sql_extract(std::array{*x[0], Value::timestamp({})}, {}).is_missing() ? check_sql_unit(x) : std::nullopt;
}

}  // namespace

FunctionDescriptor sql_date_add_function() {
  return {.name = "sql.date_add", .call = &sql_date_add, .check = &check_sql_unit};
}
FunctionDescriptor sql_date_diff_function() {
  return {.name = "sql.date_diff", .call = &sql_date_diff, .check = &check_sql_unit};
}
FunctionDescriptor sql_extract_function() {
  return {.name = "sql.extract", .call = &sql_extract, .check = &check_sql_part};
}
FunctionDescriptor sql_from_unixtime_function() { return {.name = "sql.from_unixtime", .call = &sql_from_unixtime}; }

}  // namespace varpulis::functions
