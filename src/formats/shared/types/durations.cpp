#include "formats/shared/types/durations.h"

#include <cmath>

#include "codec/annotation.h"
#include "codec/number.h"
#include "data/amount.h"

namespace varpulis::codec {
namespace {

constexpr double seconds_of_day = 86'400;

/// Removes a number and the `unit` after it. None: the text does not begin with them.
std::optional<double> take_time_part(std::string_view& text, std::string_view unit) {
  const std::size_t end = std::min(text.find_first_not_of("0123456789."), text.size());
  const std::optional<Number> number = end == 0 ? std::nullopt : loose_number(text.substr(0, end));
  if (!number || !text.substr(end).starts_with(unit)) return std::nullopt;
  text.remove_prefix(end + unit.size());
  return number->is_integer ? static_cast<double>(number->as_integer()) : number->as_real();
}

std::optional<double> seconds_of_clock(std::string_view text) {
  const std::optional<double> hours = take_time_part(text, ":");
  const std::optional<double> minutes = take_time_part(text, ":");
  const std::optional<double> seconds = take_time_part(text, "");
  if (!hours || !minutes || !seconds || !text.empty()) return std::nullopt;
  return (*hours * 60 + *minutes) * 60 + *seconds;
}

std::optional<double> seconds_of_period(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(is_negative ? 1 : 0);
  if (!text.starts_with('P') || text.find_first_of("DHMS") == std::string_view::npos) return std::nullopt;
  text.remove_prefix(1);
  double seconds = take_time_part(text, "D").value_or(0) * seconds_of_day;
  if (text.starts_with('T')) {
    text.remove_prefix(1);
    seconds += take_time_part(text, "H").value_or(0) * 3600;
    seconds += take_time_part(text, "M").value_or(0) * 60;
    seconds += take_time_part(text, "S").value_or(0);
  }
  if (!text.empty()) return std::nullopt;
  return is_negative ? -seconds : seconds;
}

std::optional<double> seconds_of_cell(const data::Value& cell) {
  if (const data::Value& days = data::for_calculation(cell); days.is_number()) return days.as_double() * seconds_of_day;
  if (cell.kind() != data::Kind::text) return std::nullopt;
  const std::optional<double> clock = seconds_of_clock(cell.as_text());
  return clock ? clock : seconds_of_period(cell.as_text());
}

/// False: the member is not an int, or the sum overflows.
bool add_interval_part(const data::Value* count, std::int64_t unit_ns, std::int64_t& ns) {
  std::int64_t part = 0;
  return count != nullptr && count->kind() == data::Kind::integer &&
         !__builtin_mul_overflow(count->as_integer(), unit_ns, &part) && !__builtin_add_overflow(ns, part, &ns);
}

}  // namespace

data::Value duration_of_cell(const data::Value& cell) {
  constexpr double seconds_max = 9e9;
  const std::optional<double> seconds = seconds_of_cell(cell);
  if (!seconds || std::isnan(*seconds) || std::abs(*seconds) >= seconds_max) return cell;
  return duration_of_number(data::Value::integer(std::llround(*seconds * 1000) * ns_per_ms));
}

data::Value duration_of_interval(const data::Value& interval) {
  if (interval.kind() != data::Kind::map || interval.as_map().size() != 3) return interval;
  const data::Map& parts = interval.as_map();
  std::int64_t ns = 0;
  if (!add_interval_part(parts.find("months"), 1, ns) || ns != 0) return interval;
  const data::Value* const ms = parts.find("milliseconds");
  const bool is_valid =
      add_interval_part(parts.find("days"), ns_per_day, ns) &&
      (ms != nullptr ? add_interval_part(ms, ns_per_ms, ns) : add_interval_part(parts.find("nanoseconds"), 1, ns));
  return is_valid ? duration_of_number(data::Value::integer(ns)) : interval;
}

}  // namespace varpulis::codec
