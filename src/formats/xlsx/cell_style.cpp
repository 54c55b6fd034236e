#include "formats/xlsx/cell_style.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>

namespace varpulis::formats::xlsx {

// ECMA-376, part 1, section 18.8.30.
CellStyle style_of_builtin(std::size_t id) {
  const auto is_in = [id](std::size_t first, std::size_t last) { return id >= first && id <= last; };
  if (id == 22) return CellStyle::date_time;
  if (id == 46 || id == 79) return CellStyle::elapsed;
  if (is_in(18, 21) || is_in(32, 33) || id == 45 || id == 47) return CellStyle::time;
  return is_in(14, 17) || is_in(27, 36) || is_in(50, 58) || is_in(71, 74) ? CellStyle::date : CellStyle::number;
}

CellStyle style_of_code(std::string_view code) {
  std::string letters;
  for (std::size_t i = 0; i < code.size() && code[i] != ';'; ++i) {
    if (code[i] == '\\' || code[i] == '_' || code[i] == '*') {
      ++i;
    } else if (code[i] == '"' || code[i] == '[') {
      const std::size_t end = std::min(code.find(code[i] == '[' ? ']' : '"', i + 1), code.size());
      if (code[i] == '[' && code.find_first_not_of("hmsHMS", i + 1) == end)
        return end > i + 1 ? CellStyle::elapsed : CellStyle::number;
      i = end;
    } else {
      letters += code[i];
    }
  }
  const auto has = [&letters](const char* any) { return letters.find_first_of(any) != std::string::npos; };
  if (has("hsHS")) return has("dyDY") ? CellStyle::date_time : CellStyle::time;
  return has("dmyDMY") ? CellStyle::date : CellStyle::number;
}

std::optional<std::string> serial_date_text(double days, CellStyle style, bool counts_from_1904) {
  constexpr std::int64_t day_ms = 86'400'000, days_1900_to_1970 = 25'569, days_1904_to_1970 = 24'107,
                         leap_day_1900 = 60;
  constexpr double year_10000 = 2'958'466;
  if (std::isnan(days) || days < 0 || days >= year_10000) return std::nullopt;
  const std::int64_t total = std::llround(days * day_ms), ms = total % day_ms;
  std::int64_t day = total / day_ms;
  std::string time = fmt::format("{:02}:{:02}:{:02}", ms / 3'600'000, ms / 60'000 % 60, ms / 1000 % 60);
  if (ms % 1000 != 0) time += fmt::format(".{:03}", ms % 1000);
  if (day == 0 && style == CellStyle::time) return time;
  if (!counts_from_1904 && day < leap_day_1900) ++day;  // Excel counts a 29 February 1900
  day -= counts_from_1904 ? days_1904_to_1970 : days_1900_to_1970;
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(day))};
  return fmt::format("{}-{:02}-{:02}{}", int{date.year()}, unsigned{date.month()}, unsigned{date.day()},
                     ms == 0 && style == CellStyle::date ? "" : "T" + time);
}

}  // namespace varpulis::formats::xlsx
