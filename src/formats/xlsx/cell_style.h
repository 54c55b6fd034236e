#pragma once
// A date in a workbook is a number of days. Only its number format distinguishes it from other numbers.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::formats::xlsx {

/// An `elapsed` time, such as `[h]:mm`, does not wrap around after a day.
enum class CellStyle : std::uint8_t { number, date, time, date_time, elapsed };

[[nodiscard]] CellStyle style_of_builtin(std::size_t id);
[[nodiscard]] CellStyle style_of_code(std::string_view code);
/// ISO 8601 without a zone, rounded to milliseconds. None: the number is not a date that Excel can show.
[[nodiscard]] std::optional<std::string> serial_date_text(double days, CellStyle style, bool counts_from_1904);

}  // namespace varpulis::formats::xlsx
