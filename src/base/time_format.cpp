#include "base/time_format.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>

#include <fmt/format.h>

#include "base/time_cursor.h"

namespace varpulis {
namespace {

constexpr std::string_view known_letters = "aAbBdefhHIjmMnpsStyYzZ%";

/// Serial day 25569 is the first of 1970; milliseconds are as exact as spreadsheets are.
std::optional<WrittenTime> read_serial_day(std::string_view text) {
  static constexpr double day_of_1970 = 25'569, days_max = 2'958'465;  // the last one of the year 9999
  double day = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), day);
  if (error != std::errc() || end != text.data() + text.size() || !(day >= 0 && day <= days_max)) return std::nullopt;
  const double ms = std::round((day - day_of_1970) * 86'400'000);
  if (std::fabs(ms) > 9.2e12) return std::nullopt;
  WrittenTime written;
  written.civil = civil_time({static_cast<std::int64_t>(ms) * ns_per_ms});
  return written;
}

/// What a format collects before it is a time.
struct Parts {
  WrittenTime written;
  std::optional<bool> is_evening;
  std::optional<int> day_of_year;
  std::optional<EventTime> moment;  // %s
};

bool in_range(std::optional<int> value, int min, int max) { return value && *value >= min && *value <= max; }

/// Reads one letter of a format.
bool read_part(char letter, TimeCursor& cursor, Parts& parts) {
  CivilTime& civil = parts.written.civil;
  const auto number = [&cursor](std::size_t digits, int min, int max, int& to) {
    const auto value = cursor.take_number(1, digits);
    to = value.value_or(0);
    return in_range(value, min, max);
  };
  switch (letter) {
    case 'a':
    case 'A': return cursor.take_day_of_week();
    case 'b':
    case 'B':
    case 'h': {
      const auto month = cursor.take_month();
      civil.month = month.value_or(0);
      return month.has_value();
    }
    case 'd':
    case 'e': cursor.take_blanks(); return number(2, 1, 31, civil.day);
    case 'm': return number(2, 1, 12, civil.month);
    case 'H': cursor.take_blanks(); return number(2, 0, 23, civil.hour);
    case 'I': cursor.take_blanks(); return number(2, 1, 12, civil.hour);
    case 'M': return number(2, 0, 59, civil.minute);
    case 'S': return number(2, 0, 60, civil.second);
    case 'f': {
      const auto fraction = cursor.take_fraction();
      civil.nanosecond = fraction.value_or(0);
      return fraction.has_value();
    }
    case 'p': parts.is_evening = cursor.take_meridiem(); return parts.is_evening.has_value();
    case 'y': {
      const auto year = cursor.take_number(2, 2);
      civil.year = year.value_or(0) + (year.value_or(0) < 69 ? 2000 : 1900);  // as POSIX has it
      parts.written.has_year = true;
      return year.has_value();
    }
    case 'Y': {
      const auto year = cursor.take_number(4, 4);
      civil.year = year.value_or(0);
      parts.written.has_year = true;
      return year.has_value();
    }
    case 'j': {
      int day = 0;
      const bool is_day = number(3, 1, 366, day);
      parts.day_of_year = day;
      return is_day;
    }
    case 's': {
      const auto seconds = cursor.take_integer();
      EventTime time;
      if (!seconds || __builtin_mul_overflow(*seconds, ns_per_s, &time.ns)) return false;
      parts.moment = time;
      return true;
    }
    case 'z':
    case 'Z': {
      const bool is_utc = cursor.take_utc();
      parts.written.east_ns = is_utc ? 0 : letter == 'z' ? cursor.take_offset() : std::nullopt;
      return parts.written.east_ns.has_value();
    }
    case '%': return cursor.take('%');
    default: return false;
  }
}

/// The letters that follow a `%`, in order.
std::string letters_of(std::string_view parts) {
  std::string letters;
  for (std::size_t i = 0; i + 1 < parts.size(); ++i) {
    if (parts[i] == '%') letters += parts[++i];
  }
  return letters;
}

std::string written_part(char letter, EventTime time, const CivilTime& civil, std::int64_t east_ns) {
  static constexpr std::string_view day_names[] = {"Monday", "Tuesday",  "Wednesday", "Thursday",
                                                   "Friday", "Saturday", "Sunday"};
  static constexpr std::string_view month_names[] = {"January",   "February", "March",    "April",
                                                     "May",       "June",     "July",     "August",
                                                     "September", "October",  "November", "December"};
  const std::int64_t east_minutes = std::abs(east_ns) / ns_per_minute;
  switch (letter) {
    case 'a': return std::string(day_names[civil.day_of_week - 1].substr(0, 3));
    case 'A': return std::string(day_names[civil.day_of_week - 1]);
    case 'b':
    case 'h': return std::string(month_names[civil.month - 1].substr(0, 3));
    case 'B': return std::string(month_names[civil.month - 1]);
    case 'd': return fmt::format("{:02}", civil.day);
    case 'e': return fmt::format("{:2}", civil.day);
    case 'f': return fmt::format("{:06}", civil.nanosecond / 1000);
    case 'H': return fmt::format("{:02}", civil.hour);
    case 'I': return fmt::format("{:02}", (civil.hour + 11) % 12 + 1);
    case 'j': {
      static constexpr int days_before[] = {0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334};
      const bool is_leap = civil.year % 4 == 0 && (civil.year % 100 != 0 || civil.year % 400 == 0);
      return fmt::format("{:03}", days_before[civil.month - 1] + civil.day + (is_leap && civil.month > 2 ? 1 : 0));
    }
    case 'm': return fmt::format("{:02}", civil.month);
    case 'M': return fmt::format("{:02}", civil.minute);
    case 'p': return civil.hour < 12 ? "AM" : "PM";
    case 's': return fmt::format("{}", time.ns / ns_per_s - (time.ns % ns_per_s < 0 ? 1 : 0));
    case 'S': return fmt::format("{:02}", civil.second);
    case 'y': return fmt::format("{:02}", civil.year % 100);
    case 'Y': return fmt::format("{:04}", civil.year);
    case 'Z':
      if (east_ns == 0) return "UTC";
      [[fallthrough]];
    case 'z': return fmt::format("{}{:02}{:02}", east_ns < 0 ? '-' : '+', east_minutes / 60, east_minutes % 60);
    default: return {letter};
  }
}

}  // namespace

Result<TimeFormat> TimeFormat::compile_for_writing(std::string_view format) {
  TimeFormat result;
  result.text_ = format;
  for (std::size_t i = 0; i < format.size(); ++i) {
    const char c = format[i];
    if (c != '%') {
      result.parts_ += c;
      continue;
    }
    const char letter = ++i < format.size() ? format[i] : '\0';
    static constexpr std::pair<char, std::string_view> abbreviations[] = {
        {'D', "%m/%d/%y"}, {'F', "%Y-%m-%d"}, {'R', "%H:%M"}, {'T', "%H:%M:%S"}, {'n', " "}, {'t', " "}};
    const auto* const abbreviation =
        std::ranges::find(abbreviations, letter, &std::pair<char, std::string_view>::first);
    if (abbreviation != std::end(abbreviations)) {
      result.parts_ += abbreviation->second;
    } else if (letter != '\0' && known_letters.find(letter) != std::string_view::npos) {
      result.parts_ += {'%', letter};
    } else {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("the time format `{}` has the unknown specifier `%{}`; use strptime specifiers: "
                               "%Y-%m-%d %H:%M:%S, %d.%m.%y, %I:%M "
                               "%p, %b (Mar), %f (fraction), %z (zone)",
                               format, letter == '\0' ? std::string() : std::string(1, letter)));
    }
  }
  return result;
}

Result<TimeFormat> TimeFormat::compile(std::string_view format) {
  VARPULIS_TRY(TimeFormat result, compile_for_writing(format));
  if (format == "excel") {
    result.parts_.clear();
    return result;
  }
  const std::string letters = letters_of(result.parts_);
  const bool has_day = letters.find_first_of("dejs") != std::string::npos;
  const bool has_month = letters.find_first_of("mbBhjs") != std::string::npos;
  if (!has_day || !has_month) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the time format `{}` has no {}; use a format such as %d/%m/%Y %H:%M:%S, or excel", format,
                             has_month ? "day (%d)" : "month (%m or %b)"));
  }
  return result;
}

std::optional<WrittenTime> TimeFormat::read(std::string_view text) const {
  TimeCursor cursor(text);
  cursor.take_blanks();
  if (parts_.empty()) return read_serial_day(cursor.rest().substr(0, cursor.rest().find_last_not_of(' ') + 1));
  Parts parts;
  parts.written.has_year = false;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const char c = parts_[i];
    if (c == ' ') cursor.take_blanks();
    else if (c == '%' ? !read_part(parts_[++i], cursor, parts) : !cursor.take(c)) return std::nullopt;
  }
  cursor.take_blanks();
  if (!cursor.at_end()) return std::nullopt;
  WrittenTime& written = parts.written;
  if (parts.moment) {
    const int nanosecond = written.civil.nanosecond;
    written.civil = civil_time(*parts.moment);
    written.civil.nanosecond = nanosecond;
    written.has_year = true;
    written.east_ns = 0;
  }
  if (parts.is_evening) written.civil.hour = written.civil.hour % 12 + (*parts.is_evening ? 12 : 0);
  if (parts.day_of_year) {
    namespace chrono = std::chrono;
    const chrono::year year(static_cast<int>(written.civil.year));
    const chrono::year_month_day date(chrono::sys_days(year / 1 / 1) + chrono::days(*parts.day_of_year - 1));
    if (!written.has_year || date.year() != year) return std::nullopt;
    written.civil.month = static_cast<int>(static_cast<unsigned>(date.month()));
    written.civil.day = static_cast<int>(static_cast<unsigned>(date.day()));
  }
  return written;
}

std::string TimeFormat::write(EventTime time, std::int64_t east_ns) const {
  EventTime local;
  if (__builtin_add_overflow(time.ns, east_ns, &local.ns)) local = time;
  const CivilTime civil = civil_time(local);
  std::string text;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    if (parts_[i] == '%') text += written_part(parts_[++i], time, civil, east_ns);
    else text += parts_[i];
  }
  return text;
}

DateOrder TimeFormat::order() const {
  const std::string letters = letters_of(parts_);
  const std::size_t day = letters.find_first_of("de"), month = letters.find('m');
  if (day == std::string::npos || month == std::string::npos || letters.find_first_of("yY") < std::min(day, month))
    return DateOrder::unknown;
  return day < month ? DateOrder::day_first : DateOrder::month_first;
}

std::string usual_formats_of(std::string_view text) {
  static constexpr std::string_view dates[] = {"%d/%m/%y", "%m/%d/%y", "%d.%m.%y", "%d-%m-%y", "%m-%d-%y", "%d-%b-%y",
                                               "%d %b %y", "%Y-%m-%d", "%Y/%m/%d", "%d/%m/%Y", "%m/%d/%Y", "%d-%m-%Y",
                                               "%m-%d-%Y", "%d.%m.%Y", "%d-%b-%Y", "%y%m%d",   "%Y%m%d",   "%d%m%Y",
                                               "%Y_%m_%d", "%y/%m/%d", "%y-%m-%d", "%y.%m.%d"};
  static constexpr std::string_view times[] = {"",          " %H:%M",       " %H:%M:%S", " %H:%M:%S.%f", " %H:%M:%S:%f", " %I:%M %p",
                                               " %I:%M:%S %p", " %H.%M",       " %H.%M.%S", "-%H.%M.%S",    "-%H.%M.%S.%f", "-%H:%M:%S",
                                               "_%H%M%S",      "_%H-%M-%S",    " %H%M",     " %H%M%S",      "-%H%M%S",      "%H%M",
                                               "%H%M%S",       "T%H:%M:%S:%f", "_%H:%M:%S", " %Hh%M"};
  static constexpr int formats_max = 3;  // day, month or year first
  std::string found;
  int fitting = 0;
  for (const std::string_view date : dates) {
    for (const std::string_view time : times) {
      const std::string format = fmt::format("{}{}", date, time);
      const auto read = TimeFormat::compile(format)->read(text);
      if (!read || !event_time_of(*read)) continue;
      found += fmt::format("{}'{}'", found.empty() ? "" : " or ", format);
      if (++fitting == formats_max) return found;
      break;
    }
  }
  return found;
}

}  // namespace varpulis
