#include "base/written_time.h"

#include <algorithm>
#include <charconv>

#include "base/time_cursor.h"

namespace varpulis {
namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }

class Reader {
 public:
  explicit Reader(std::string_view text) : cursor_(text) {}

  std::optional<WrittenTime> read() {
    cursor_.take_blanks();
    if (cursor_.take("/Date(")) return ticks();
    if (cursor_.take_day_of_week()) {
      cursor_.take_one_of(",.");
      cursor_.take_blanks();
    }
    if (!date()) return std::nullopt;
    cursor_.take_blanks();
    if (!cursor_.at_end() && !(has_time_ || time())) return std::nullopt;
    if (!zone() || !year_at_end()) return std::nullopt;
    cursor_.take_blanks();
    if (!cursor_.at_end()) return std::nullopt;
    return written_;
  }

 private:
  /// Milliseconds since 1970; an offset behind them only tells where they were written.
  std::optional<WrittenTime> ticks() {
    const bool is_negative = cursor_.take('-');
    if (cursor_.digits() == 0) return std::nullopt;
    const std::optional<std::int64_t> ms = cursor_.take_integer();
    if (!ms) return std::nullopt;
    if ((cursor_.peek() == '+' || cursor_.peek() == '-') && !cursor_.take_offset()) return std::nullopt;
    EventTime time;
    if (!cursor_.take(")/") || __builtin_mul_overflow(is_negative ? -*ms : *ms, ns_per_ms, &time.ns))
      return std::nullopt;
    cursor_.take_blanks();
    if (!cursor_.at_end()) return std::nullopt;
    written_.civil = civil_time(time);
    written_.east_ns = 0;
    return written_;
  }

  bool date() {
    switch (const std::size_t digits = cursor_.digits(); digits) {
      case 0: return month_name_first();
      case 1:
      case 2: return day_or_month_first(digits);
      case 4: return year_first();
      case 8:
      case 14: return digits_alone(digits);
      default: return false;
    }
  }

  bool set_date(std::optional<int> year, std::optional<int> month, std::optional<int> day) {
    if (!year || !month || !day) return false;
    written_.civil.year = *year;
    written_.civil.month = *month;
    written_.civil.day = *day;
    return true;
  }

  bool year_first() {
    const auto year = cursor_.take_number(4, 4);
    const char separator = cursor_.peek();
    if (separator != '-' && separator != '/' && separator != '.') return false;
    cursor_.take(separator);
    const auto month = cursor_.take_number(1, 2);
    return month && cursor_.take(separator) && set_date(year, month, cursor_.take_number(1, 2)) && date_ends();
  }

  /// `20260302`, `20260302T090000`, `20260302090000`, `20260302-09:00:00.100`.
  bool digits_alone(std::size_t digits) {
    const auto year = cursor_.take_number(4, 4), month = cursor_.take_number(2, 2), day = cursor_.take_number(2, 2);
    if (!set_date(year, month, day) || *year < 1900) return false;
    if (digits == 8 && cursor_.take('-')) return time();  // FIX
    if (digits == 8 && cursor_.peek() != 'T') return cursor_.at_end();
    cursor_.take('T');
    const auto hour = cursor_.take_number(2, 2), minute = cursor_.take_number(2, 2);
    if (!hour || !minute) return false;
    const auto second = cursor_.take_number(2, 2);
    return set_time(*hour, *minute, second.value_or(0)) && fraction();
  }

  bool day_or_month_first(std::size_t digits) {
    const char separator = cursor_.peek(digits);
    const int first = *cursor_.take_number(1, 2);
    if (separator == ' ') {
      cursor_.take_blanks();
    } else if (separator != '.' && separator != '/' && separator != '-') {
      return false;
    } else {
      cursor_.take(separator);
    }
    if (separator == '.') cursor_.take_blanks();  // 2. March 2026
    if (const auto month = cursor_.take_month()) {
      cursor_.take_one_of(".,");
      if (separator == ' ' || separator == '.') cursor_.take_blanks();
      else if (!cursor_.take(separator)) return false;
      return set_date(cursor_.take_number(4, 4), month, first) && date_ends();
    }
    const auto second = cursor_.take_number(1, 2);
    if (separator == ' ' || !second || !cursor_.take(separator)) return false;
    written_.has_open_order = separator != '.';
    return set_date(cursor_.take_number(4, 4), second, first) && date_ends();
  }

  /// `Mar  2 09:00:01`, `Mar 2, 2026`.
  bool month_name_first() {
    const auto month = cursor_.take_month();
    if (!month) return false;
    cursor_.take('.');
    cursor_.take_blanks();
    const auto day = cursor_.take_number(1, 2);
    if (!day) return false;
    cursor_.take(',');
    cursor_.take_blanks();
    const bool has_year = cursor_.digits() == 4;
    written_.has_year = has_year;
    return set_date(has_year ? cursor_.take_number(4, 4) : 0, month, day) && (!has_year || date_ends());
  }

  [[nodiscard]] bool date_ends() const { return !is_digit(cursor_.peek()); }

  bool set_time(int hour, int minute, int second) {
    if (hour > 23 || minute > 59 || second > 60) return false;
    has_time_ = true;
    written_.civil.hour = hour;
    written_.civil.minute = minute;
    written_.civil.second = second;
    return true;
  }

  bool fraction() {
    if (!cursor_.take_one_of(".,")) return true;
    const auto nanoseconds = cursor_.take_fraction();
    written_.civil.nanosecond = nanoseconds.value_or(0);
    return nanoseconds.has_value();
  }

  bool time() {
    cursor_.take_one_of("Tt:,");
    cursor_.take_blanks();
    const auto hour = cursor_.take_number(1, 2);
    if (!hour || !cursor_.take(':')) return false;
    const auto minute = cursor_.take_number(2, 2);
    if (!minute) return false;
    std::optional<int> second = 0;
    const bool has_seconds = cursor_.take(':');
    if (has_seconds) second = cursor_.take_number(2, 2);
    if (!second || !set_time(*hour, *minute, *second) || (has_seconds && !fraction())) return false;
    return meridiem();
  }

  bool meridiem() {
    cursor_.take_blanks();
    const auto is_evening = cursor_.take_meridiem();
    if (!is_evening) return true;
    written_.has_meridiem = true;
    int& hour = written_.civil.hour;
    if (hour < 1 || hour > 12) return false;
    hour = hour % 12 + (*is_evening ? 12 : 0);
    return true;
  }

  bool zone() {
    cursor_.take_blanks();
    // `Z+0200`, as mosquitto writes it: Z says nothing there.
    const bool has_word = cursor_.take_utc();
    if (has_word) written_.east_ns = 0;
    if (cursor_.peek() != '+' && cursor_.peek() != '-') return true;
    written_.east_ns = cursor_.take_offset();
    if (!written_.east_ns || !has_time_) return false;
    cursor_.take_blanks();
    if (has_word && cursor_.take('(')) {  // GMT+0100 (Central European Standard Time)
      while (!cursor_.at_end() && !cursor_.take(')')) cursor_.take(cursor_.peek());
    }
    return true;
  }

  bool year_at_end() {
    if (written_.has_year) return true;
    cursor_.take_blanks();
    if (cursor_.digits() != 4) return has_time_;
    written_.civil.year = *cursor_.take_number(4, 4);
    written_.has_year = true;
    return true;
  }

  TimeCursor cursor_;
  WrittenTime written_;
  bool has_time_ = false;
};

}  // namespace

DateOrder WrittenTime::possible_order() const {
  if (civil.day > 12) return DateOrder::day_first;
  return civil.month > 12 ? DateOrder::month_first : DateOrder::unknown;
}

std::optional<WrittenTime> WrittenTime::in_order(DateOrder order) const {
  WrittenTime settled = *this;
  settled.has_open_order = false;
  if (order == DateOrder::month_first) std::swap(settled.civil.day, settled.civil.month);
  if (order == DateOrder::unknown || settled.civil.month > 12) return std::nullopt;
  return settled;
}

std::optional<WrittenTime> read_written_time(std::string_view text) { return Reader(text).read(); }

std::optional<EventTime> event_time_of(const WrittenTime& written) {
  if (written.has_open_order || !written.has_year) return std::nullopt;
  CivilTime civil = written.civil;
  const bool is_leap_second = civil.second == 60;  // RFC 3339 allows 23:59:60; it counts as the next second
  if (is_leap_second) civil.second = 59;
  auto time = event_time(civil);
  if (!time) return std::nullopt;
  const std::int64_t shift = written.east_ns.value_or(0) - (is_leap_second ? ns_per_s : 0);
  if (__builtin_sub_overflow(time->ns, shift, &time->ns)) return std::nullopt;
  return time;
}

std::optional<EventTime> day_of_digits(std::int64_t number) {
  if (number < 19'000'101 || number > 99'991'231) return std::nullopt;
  CivilTime civil;
  civil.year = number / 10'000;
  civil.month = static_cast<int>(number / 100 % 100);
  civil.day = static_cast<int>(number % 100);
  return event_time(civil);
}

std::optional<EventTime> parse_any_time(std::string_view text) {
  if (const auto time = parse_time(text)) return time;
  if (const auto written = read_written_time(text)) return event_time_of(*written);
  if (text.size() < 10 || text.size() > 19 || !std::ranges::all_of(text, is_digit)) return std::nullopt;
  EventTime time;
  std::int64_t count = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), count).ec != std::errc()) return std::nullopt;
  if (__builtin_mul_overflow(count, likely_unit_ns(static_cast<double>(count)), &time.ns)) return std::nullopt;
  return time;
}

}  // namespace varpulis
