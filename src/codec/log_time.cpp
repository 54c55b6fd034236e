#include "codec/log_time.h"

#include <algorithm>
#include <map>

#include "base/time_cursor.h"
#include "codec/number.h"
#include "codec/zone_name.h"

namespace varpulis::codec {
namespace {

using TimeKind = LogTimeForm::Kind;

constexpr std::uint8_t place_max = 4;       // `host app[12]: INFO`
constexpr std::size_t date_bytes_max = 32;  // `Wednesday, 30 September 2026, `
constexpr std::size_t time_bytes_max = 64;

bool is_ascii_letter(char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; }
bool is_word_character(char c) { return is_digit(c) || is_ascii_letter(c); }
bool opens_time(char c) { return c == '[' || c == '<'; }

/// From the next word on. Blanks and punctuation between words are no words.
std::string_view at_word(std::string_view rest) {
  return rest.substr(std::min(rest.find_first_not_of(" \t|:=-,"), rest.size()));
}

/// Behind the word in front, which ends at a blank or a bar, behind its brackets, or where a name ends: `INFO:root:`.
std::string_view behind_word(std::string_view rest) {
  std::size_t depth = 0, i = 0;
  for (; i < rest.size(); ++i) {
    const char c = rest[i];
    if (c == '[' || c == '(' || c == '{') {
      ++depth;
    } else if (depth > 0) {
      if ((c == ']' || c == ')' || c == '}') && --depth == 0) return rest.substr(i + 1);
    } else if (c == ' ' || c == '\t' || c == '|' || ((c == ':' || c == '=') && i > 0 && is_ascii_letter(rest[i - 1]))) {
      break;
    }
  }
  return rest.substr(i);
}

std::string_view without_opening(std::string_view word) {
  return !word.empty() && opens_time(word.front()) ? word.substr(1) : word;
}

/// Where the first time of day begins that has room for a date before it.
std::optional<std::size_t> find_clock(std::string_view text) {
  for (std::size_t colon = text.find(':'); colon <= date_bytes_max; colon = text.find(':', colon + 1)) {
    std::size_t begin = colon;
    while (begin > 0 && is_digit(text[begin - 1])) --begin;
    const bool is_hour = begin < colon && colon - begin <= 2;  // not the year of `02/Mar/2026:09:00:00`
    if (is_hour && TimeCursor(text.substr(colon + 1)).digits() == 2) return begin;
  }
  return std::nullopt;
}

/// `09:00:00,123`. A comma before fewer than three digits, or before another comma, separates cells.
void take_clock(TimeCursor& cursor) {
  cursor.take_number(1, 2);
  for (int part = 0; part < 2 && cursor.peek() == ':' && is_digit(cursor.peek(1)); ++part) {
    cursor.take(':');
    cursor.take_number(1, 2);
  }
  TimeCursor fraction = cursor;
  const bool has_comma = fraction.take(',');
  if (!has_comma && !fraction.take('.')) return;
  const std::size_t digits = fraction.digits();
  if (fraction.take_fraction() && (!has_comma || (digits >= 3 && fraction.peek() != ','))) cursor = fraction;
}

/// Takes what `take` takes behind blanks, if a word ends there.
template <typename Take>
bool take_word(TimeCursor& cursor, const Take& take) {
  TimeCursor behind = cursor;
  behind.take_blanks();
  if (!take(behind) || is_word_character(behind.peek())) return false;
  cursor = behind;
  return true;
}

bool take_zone(TimeCursor& cursor) {
  const bool is_utc = cursor.take_utc();
  if (cursor.peek() == '+' || cursor.peek() == '-') return cursor.take_offset().has_value();
  if (is_utc) return true;
  const std::string_view rest = cursor.rest();
  const std::string_view word(rest.begin(), std::ranges::find_if_not(rest, is_ascii_letter));
  return find_zone_name(word) != nullptr && cursor.take(word);
}

/// The text up to the end of the time of day that begins at `clock`, with those of the parts behind it that `form` allows. Leaves in `form`
/// the ones that are there. A zone without a blank before it always counts.
std::string_view up_to_end_of_time(std::string_view text, std::size_t clock, LogTimeForm& form) {
  TimeCursor cursor(text.substr(clock));
  take_clock(cursor);
  form.has_meridiem =
      form.has_meridiem && take_word(cursor, [](TimeCursor& at) { return at.take_meridiem().has_value(); });
  form.has_zone = (form.has_zone || cursor.peek() != ' ') && take_word(cursor, take_zone);
  form.has_year = form.has_year && take_word(cursor, [](TimeCursor& at) { return at.take_number(4, 4).has_value(); });
  return text.substr(0, text.size() - cursor.rest().size());
}

/// The longest front of the text that ends with a word and is accepted.
template <typename Accepts>
std::string_view longest_front(std::string_view text, const Accepts& accepts) {
  for (std::size_t size = std::min(text.size(), time_bytes_max); size > 0; --size) {
    const bool ends_word = text[size - 1] != ' ' && (size == text.size() || !is_word_character(text[size]));
    if (ends_word && accepts(text.substr(0, size))) return text.substr(0, size);
  }
  return {};
}

std::string_view told_time_in_front(std::string_view text, const TimeFormat& format) {
  return longest_front(text, [&format](std::string_view front) { return format.read(front).has_value(); });
}

/// A date, or a moment without colons: `20260302T090000`.
std::string_view day_in_front(std::string_view text) {
  return longest_front(text.substr(0, text.find(':')), [](std::string_view front) {
    const std::optional<WrittenTime> written = read_written_time(front);
    return written && written->has_year && !std::ranges::all_of(front, is_digit);
  });
}

bool looks_like_date(std::string_view text) {
  static constexpr std::ptrdiff_t digits_min = 4;
  const std::string_view word = text.substr(0, text.size() - 1);  // a blank or a `T` ends it
  return word.find_first_not_of("0123456789./-") == std::string_view::npos &&
         std::ranges::count_if(word, is_digit) >= digits_min;
}

std::optional<LineTime> time_in_front(std::string_view text) {
  if (const std::optional<std::size_t> clock = find_clock(text)) {
    LogTimeForm bare;
    const std::optional<WrittenTime> written = read_with_zone_name(up_to_end_of_time(text, *clock, bare));
    LogTimeForm form{
        .kind = TimeKind::moment, .has_meridiem = true, .has_zone = true, .has_year = written && !written->has_year};
    const std::string_view time = up_to_end_of_time(text, *clock, form);
    if (written) return LineTime{time, form};
    form.kind = *clock == 0 ? TimeKind::time_of_day : TimeKind::unknown;
    if (*clock == 0 ? read_with_zone_name("1970-01-01 " + std::string(time)).has_value()
                    : looks_like_date(text.substr(0, *clock)))
      return LineTime{time, form};
  }
  const std::string_view day = day_in_front(text);
  return day.empty() ? std::nullopt : std::optional(LineTime{day, {.kind = TimeKind::day}});
}

/// How many lines of a sample have their time in one place and of one kind.
struct FormTally {
  std::size_t lines = 0, with_meridiem = 0, with_zone = 0, with_year = 0;
  bool has_first_line = false;
};

}  // namespace

std::optional<LineTime> first_time_in(std::string_view line, const TimeFormat* format) {
  std::string_view rest = at_word(line);
  for (std::uint8_t place = 0; place <= place_max && !rest.empty(); ++place, rest = at_word(behind_word(rest))) {
    const std::string_view word = without_opening(rest);
    const std::string_view told = format == nullptr ? std::string_view() : told_time_in_front(word, *format);
    if (!told.empty()) return LineTime{told, {.kind = TimeKind::told, .place = place}};
    if (std::optional<LineTime> time = time_in_front(word)) {
      time->form.place = place;
      return time;
    }
  }
  return std::nullopt;
}

std::optional<LogTimeForm> judge_log_times(std::span<const std::string> lines, const TimeFormat* format) {
  std::map<std::pair<std::uint8_t, TimeKind>, FormTally> tallies;
  for (const std::string& line : lines) {
    const std::optional<LineTime> time = first_time_in(line, format);
    if (!time) continue;
    FormTally& tally = tallies[{time->form.place, time->form.kind}];
    ++tally.lines;
    tally.with_meridiem += time->form.has_meridiem ? 1U : 0U;
    tally.with_zone += time->form.has_zone ? 1U : 0U;
    tally.with_year += time->form.has_year ? 1U : 0U;
    tally.has_first_line |= &line == &lines.front();
  }
  // Stack traces may be most of the lines, so a time in front, or like that of the first line, needs no majority.
  std::erase_if(tallies, [&lines](const auto& entry) {
    return entry.first.first > 0 && !entry.second.has_first_line && entry.second.lines * 2 < lines.size();
  });
  const auto most = std::ranges::max_element(tallies, {}, [](const auto& entry) { return entry.second.lines; });
  if (most == tallies.end()) return std::nullopt;
  const FormTally& tally = most->second;
  return LogTimeForm{.kind = most->first.second,
                     .place = most->first.first,
                     .has_meridiem = tally.with_meridiem * 2 > tally.lines,
                     .has_zone = tally.with_zone * 2 > tally.lines,
                     .has_year = tally.with_year * 2 > tally.lines};
}

std::string_view time_in_line(std::string_view line, const LogTimeForm& form, const TimeFormat* format) {
  std::string_view rest = at_word(line);
  for (std::uint8_t place = 0; place < form.place; ++place) rest = at_word(behind_word(rest));
  rest = without_opening(rest);
  if (form.kind == TimeKind::told && format != nullptr) return told_time_in_front(rest, *format);
  if (form.kind == TimeKind::day) return day_in_front(rest);
  const std::optional<std::size_t> clock = find_clock(rest);
  if (!clock || (*clock == 0) != (form.kind == TimeKind::time_of_day)) return {};
  if (form.kind == TimeKind::unknown && !looks_like_date(rest.substr(0, *clock))) return {};
  LogTimeForm parts = form;
  return up_to_end_of_time(rest, *clock, parts);
}

}  // namespace varpulis::codec
