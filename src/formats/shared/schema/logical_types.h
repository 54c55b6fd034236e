#pragma once
// Conversions between values and the times, decimals and integers of binary formats.
#include <optional>

#include "formats/shared/schema/cell.h"

namespace varpulis::schema {

inline constexpr std::size_t decimal_bytes_max = 64;

/// `count` units after 1970, plus `extra_ns`. Outside the years 0 to 9999 the cell is the integer `count`.
/// `unit_ns` divides a second or is a day.
void set_time(Cell& cell, std::int64_t count, std::int64_t unit_ns, std::int64_t extra_ns = 0);
/// As codec::decimal_of(), but `unscaled` is big-endian. The cursor counts a loss of digits.
[[nodiscard]] data::Value decimal_value(std::string_view unscaled, std::int64_t scale, Cursor& from);
/// The reverse, rounded to the scale, in the fewest bytes. None: it is not a finite number of `precision` digits.
[[nodiscard]] std::optional<std::string> decimal_bytes(const data::Value& number, std::size_t scale,
                                                       std::size_t precision);

/// Of a timestamp or its text.
[[nodiscard]] std::optional<EventTime> time_in(const data::Value& value);
/// Of an int, a whole float, or the nanoseconds of a timestamp or duration, if it is in the range.
[[nodiscard]] std::optional<std::int64_t> integer_in(const data::Value& value, std::int64_t min = INT64_MIN,
                                                     std::int64_t max = INT64_MAX);
/// Of a number or a wide integer.
[[nodiscard]] std::optional<double> double_in(const data::Value& value);
/// The nearest 32-bit float of a number that does not overflow it.
[[nodiscard]] std::optional<float> float_in(const data::Value& value);
/// Of a string or a timestamp.
[[nodiscard]] std::optional<std::string> string_in(const data::Value& value);
/// Of a string in Base64.
[[nodiscard]] std::optional<std::string> bytes_in(const data::Value& value);

[[nodiscard]] inline std::int64_t floor_divide(std::int64_t number, std::int64_t divisor) {
  return number / divisor - (number % divisor < 0 ? 1 : 0);
}
[[nodiscard]] inline std::int64_t floor_remainder(std::int64_t number, std::int64_t divisor) {
  return (number % divisor + divisor) % divisor;
}

}  // namespace varpulis::schema
