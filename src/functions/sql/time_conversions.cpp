// Conversions between times and text, numbers since 1970, and time zones.
#include <cmath>

#include <fmt/format.h>

#include "base/time_format.h"
#include "data/amount.h"
#include "data/value_limits.h"
#include "functions/integers.h"
#include "functions/kernel.h"
#include "functions/sql/prepared_pattern.h"
#include "functions/sql/time_pattern.h"
#include "functions/zone_argument.h"

namespace varpulis::functions {
namespace {

Result<TimePattern> pattern_of_to_char(std::string_view text) { return oracle_pattern(text, false); }

Result<TimeFormat> pattern_for_reading(std::string_view text) {
  VARPULIS_TRY(const TimePattern pattern,
               is_oracle_pattern(text) ? oracle_pattern(text, true) : java_or_mysql_pattern(text));
  VARPULIS_TRY(const std::string specifiers, strptime_format(pattern));
  Result<TimeFormat> format = TimeFormat::compile(specifiers);
  const auto is_year = [](const TimeField& field) { return field.letter == 'y' || field.letter == 'u'; };
  if (format && std::ranges::any_of(pattern, is_year)) return format;
  return Error(
      ErrorCode::invalid_argument,
      fmt::format("the time pattern '{:.80}' lacks the year, month or day; write 'yyyy-MM-dd HH:mm:ss'", text));
}

Value time_as_text(Arguments x, const TimePattern& pattern) {
  const Value& time = data::for_calculation(x[0]);
  if (time.kind() != Kind::timestamp) return {};
  data::LimitedText text;
  text.append(written_by_pattern(pattern, time.as_time()));
  return text.finish();
}

Value text_as_time(Arguments x, const TimeFormat& format) {
  if (const Value& typed = data::for_calculation(x[0]); typed.kind() == Kind::timestamp) return typed;
  if (x[0].kind() != Kind::text && x[0].kind() != Kind::integer) return {};
  const std::optional<WrittenTime> written = format.read(data::display(x[0]));
  const std::optional<EventTime> time = written ? event_time_of(*written) : std::nullopt;
  return time ? Value::timestamp(*time) : Value();
}

std::int64_t epoch_unit_ns(const Value& word) {
  if (word.as_text() == "second") return ns_per_s;
  return word.as_text() == "millisecond" ? ns_per_ms : ns_per_us;
}

/// 0 if it is invalid.
std::int64_t precision_unit_ns(const Value& precision) {
  constexpr std::array<std::int64_t, 10> units{ns_per_s, 0, 0, ns_per_ms, 0, 0, ns_per_us, 0, 0, 1};
  return precision.kind() == Kind::integer && precision.bits() < units.size() ? units[precision.bits()] : 0;
}

Value time_since_1970(const Value& given, std::int64_t unit_ns) {
  const Value& number = data::for_calculation(given);
  if (!number.is_number() || unit_ns == 0) return {};
  const bool is_integer = number.kind() == Kind::integer;
  const std::optional<std::int64_t> whole = is_integer ? number.as_integer() : truncated(number.as_real());
  std::int64_t ns = 0;
  if (!whole || __builtin_mul_overflow(*whole, unit_ns, &ns)) return {};
  // A float holds no more than the microseconds of a current time.
  const double fraction = is_integer ? 0 : number.as_real() - static_cast<double>(*whole);
  const std::int64_t rest = std::llround(fraction * static_cast<double>(unit_ns) / 1e3) * ns_per_us;
  return __builtin_add_overflow(ns, rest, &ns) ? Value() : Value::timestamp({ns});
}

Value sql_from_epoch(Arguments x, const CallContext&) { return time_since_1970(x[1], epoch_unit_ns(x[0])); }
Value sql_to_timestamp_ltz(Arguments x, const CallContext&) { return time_since_1970(x[0], precision_unit_ns(x[1])); }

ColumnPtr times_since_1970(ColumnArguments x, std::size_t rows) {
  const auto has_integers = [](const ColumnPtr& column) {
    return column->kind == ColumnKind::number && column->numbers == Numbers::integers;
  };
  if (!std::ranges::all_of(x, has_integers) || !x[1]->complete()) return nullptr;
  ColumnDraft result = draft(ColumnKind::timestamp, x, rows);
  for (std::size_t row = 0; row < rows; ++row) {
    const std::int64_t unit = precision_unit_ns(Value::integer(x[1]->as_integers()[row]));
    std::int64_t ns = 0;
    if (unit == 0 || __builtin_mul_overflow(x[0]->as_integers()[row], unit, &ns)) return nullptr;
    result->words[row] = word(ns);
  }
  return finish(std::move(result));
}

std::optional<std::string> check_precision(Constants x) {
  if (x[1] == nullptr || precision_unit_ns(*x[1]) != 0) return std::nullopt;
  return "the precision must be 0 for seconds, 3 for milliseconds, 6 or 9, found " + data::display(*x[1]);
}

Value sql_to_epoch(Arguments x, const CallContext&) {
  if (x[1].kind() != Kind::timestamp) return {};
  const std::int64_t ns = x[1].as_time().ns, unit = epoch_unit_ns(x[0]);
  return Value::integer(ns / unit - (ns % unit < 0 ? 1 : 0));
}

/// (time, from, to). The time is what clocks show in the first zone, so the zone of the input does not apply.
Value sql_convert_tz(Arguments x, const CallContext& context) {
  using Zones = std::array<const TimeZone*, 2>;
  const auto [from, to] = context.prepared != nullptr ? *static_cast<const Zones*>(context.prepared)
                                                      : Zones{zone_argument(x, 1), zone_argument(x, 2)};
  const Value& value = data::for_calculation(x[0]);
  std::optional<EventTime> time = value.kind() == Kind::text ? parse_any_time(value.as_text()) : std::nullopt;
  if (value.kind() == Kind::timestamp) time = value.as_time();
  return time && from != nullptr && to != nullptr ? Value::timestamp(to->to_local(from->to_utc(*time))) : Value();
}

std::shared_ptr<const void> prepare_zones(Constants x) {
  if (x[1] == nullptr || x[2] == nullptr) return nullptr;
  return std::make_shared<const std::array<const TimeZone*, 2>>(
      std::array{zone_argument({x[1], 1}, 0), zone_argument({x[2], 1}, 0)});
}

std::optional<std::string> check_zones(Constants x) {
  const std::optional<std::string> fault = check_zone_argument(x, 1);
  return fault ? fault : check_zone_argument(x, 2);
}

}  // namespace

FunctionDescriptor sql_date_format_function() {
  return with_pattern<&java_or_mysql_pattern, &time_as_text>("sql.date_format");
}
FunctionDescriptor sql_to_char_function() { return with_pattern<&pattern_of_to_char, &time_as_text>("sql.to_char"); }
FunctionDescriptor sql_to_timestamp_function() {
  return with_pattern<&pattern_for_reading, &text_as_time>("sql.to_timestamp");
}
FunctionDescriptor sql_from_epoch_function() { return {.name = "sql.from_epoch", .call = &sql_from_epoch}; }
FunctionDescriptor sql_to_epoch_function() { return {.name = "sql.to_epoch", .call = &sql_to_epoch}; }
FunctionDescriptor sql_to_timestamp_ltz_function() {
  return {.name = "sql.to_timestamp_ltz",
          .call = &sql_to_timestamp_ltz,
          .columns = &times_since_1970,
          .check = &check_precision};
}
FunctionDescriptor sql_convert_tz_function() {
  return {.name = "sql.convert_tz", .call = &sql_convert_tz, .prepare = &prepare_zones, .check = &check_zones};
}

}  // namespace varpulis::functions
