#include "functions/sql/time_pattern.h"

#include <algorithm>
#include <array>
#include <chrono>

#include <fmt/format.h>

#include "base/time_format.h"
#include "functions/case_mapping.h"

namespace varpulis::functions {
namespace {
namespace patterns {

struct Spelling {
  std::string_view written, java;
};

constexpr auto mysql_spellings = std::to_array<Spelling>({
    {"Y", "yyyy"},     {"y", "yy"},         {"m", "MM"}, {"c", "M"},      {"b", "MMM"}, {"M", "MMMM"}, {"d", "dd"},
    {"e", "d"},        {"j", "DDD"},        {"H", "HH"}, {"k", "H"},      {"h", "hh"},  {"I", "hh"},   {"l", "h"},
    {"i", "mm"},       {"s", "ss"},         {"S", "ss"}, {"f", "SSSSSS"}, {"p", "a"},   {"a", "EEE"},  {"W", "EEEE"},
    {"T", "HH:mm:ss"}, {"r", "hh:mm:ss a"}, {"v", "ww"}, {"x", "YYYY"},   {"%", "%"},
});

// A spelling precedes its prefixes. Those without a Java form differ between dialects.
constexpr auto oracle_spellings = std::to_array<Spelling>({
    {"YYYY", "yyyy"},  {"YY", "yy"},         {"MONTH", ""},  {"MON", "MMM"}, {"MMMM", ""},
    {"MM", "MM"},      {"MI", "mm"},         {"DDD", "DDD"}, {"DD", "dd"},   {"DY", "EEE"},
    {"HH24", "HH"},    {"HH12", "hh"},       {"SSSS", ""},   {"SS", "ss"},   {"FF3", "SSS"},
    {"FF6", "SSSSSS"}, {"FF9", "SSSSSSSSS"}, {"AM", "a"},    {"PM", "a"},
});

Error invalid(std::string_view pattern, std::string_view fault) {
  return {ErrorCode::invalid_argument, fmt::format("the time pattern '{:.80}' {}", pattern, fault)};
}

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

std::string upper(std::string_view text) {
  std::string result;
  append_upper(result, text);
  return result;
}

void add_literal(TimePattern& pattern, std::string_view text) {
  if (pattern.empty() || pattern.back().letter != '\0') pattern.emplace_back();
  pattern.back().literal += text;
}

/// Removes the next field or character from a Java pattern. The text is not empty.
void take_java_field(std::string_view& text, TimePattern& pattern) {
  const std::size_t count = is_letter(text[0]) ? std::min(text.find_first_not_of(text[0]), text.size()) : 1;
  if (is_letter(text[0])) pattern.push_back({.letter = text[0], .count = count});
  else add_literal(pattern, text.substr(0, 1));
  text.remove_prefix(count);
}

void add_java_fields(std::string_view text, TimePattern& pattern) {
  while (!text.empty()) take_java_field(text, pattern);
}

bool is_supported(const TimeField& field) {
  static constexpr std::string_view letters = "yuYMdDwHhmsSaEZX", counts_max = "4444232222291433";
  const std::size_t known = letters.find(field.letter);
  return field.letter == '\0' ||
         (known != std::string_view::npos && field.count <= static_cast<std::size_t>(counts_max[known] - '0'));
}

Result<TimePattern> java_pattern(std::string_view whole) {
  TimePattern pattern;
  bool is_quoted = false;
  for (std::string_view text = whole; !text.empty();) {
    const bool is_doubled = text.starts_with("''");
    if (!is_quoted && text[0] != '\'') {
      take_java_field(text, pattern);
      continue;
    }
    if (text[0] == '\'' && !is_doubled) is_quoted = !is_quoted;
    else add_literal(pattern, text.substr(0, 1));
    text.remove_prefix(is_doubled ? 2 : 1);
  }
  if (is_quoted) return invalid(whole, "has an unterminated quote");
  if (const auto found = std::ranges::find_if_not(pattern, is_supported); found != pattern.end()) {
    return invalid(whole,
                   fmt::format("has the unsupported field `{:.10}`; write a pattern such as 'yyyy-MM-dd HH:mm:ss'",
                               std::string(found->count, found->letter)));
  }
  const auto has = [&](char letter) { return std::ranges::count(pattern, letter, &TimeField::letter) > 0; };
  if (has('Y') && !has('w')) return invalid(whole, "has `Y`, the year of the week, but no week; write 'yyyy-MM-dd'");
  return pattern;
}

Result<TimePattern> mysql_pattern(std::string_view text) {
  if (text.find("%H:%M") != std::string_view::npos)
    return invalid(text, "has `%M`, which is the name of the month; write `%i` for minutes");
  TimePattern pattern;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      add_literal(pattern, text.substr(i, 1));
      continue;
    }
    const std::string_view letter = text.substr(++i, 1);
    const auto* const found = std::ranges::find(mysql_spellings, letter, &Spelling::written);
    if (found == mysql_spellings.end())
      return invalid(text, "has an unsupported specifier; write a pattern such as '%Y-%m-%d %H:%i:%s'");
    add_java_fields(found->java, pattern);
  }
  return pattern;
}

std::string named_field(std::string_view specifier, EventTime time) {
  const Result<TimeFormat> format = TimeFormat::compile_for_writing(specifier);
  return format ? format->write(time, 0) : std::string();
}

/// The year and the day in it, from 1, of the day that is `offset` days after `time`.
std::pair<std::int64_t, std::int64_t> ordinal_date(EventTime time, int offset) {
  using std::chrono::days;
  const std::chrono::sys_days date(std::chrono::floor<days>(std::chrono::nanoseconds(time.ns)) + days(offset));
  const std::chrono::year year = std::chrono::year_month_day(date).year();
  return {static_cast<int>(year), (date - std::chrono::sys_days(year / 1 / 1)).count() + 1};
}

std::int64_t numeric_field(char letter, const CivilTime& civil, EventTime time) {
  const int to_thursday = 4 - civil.day_of_week;
  switch (letter) {
    case 'Y': return ordinal_date(time, to_thursday).first;
    case 'w': return (ordinal_date(time, to_thursday).second + 6) / 7;
    case 'D': return ordinal_date(time, 0).second;
    case 'M': return civil.month;
    case 'd': return civil.day;
    case 'H': return civil.hour;
    case 'h': return (civil.hour + 11) % 12 + 1;
    case 'm': return civil.minute;
    case 's': return civil.second;
    default: return civil.year;
  }
}

bool is_year(char letter) { return letter == 'y' || letter == 'u' || letter == 'Y'; }

std::string written_field(const TimeField& field, const CivilTime& civil, EventTime time) {
  switch (field.letter) {
    case '\0': return field.literal;
    case 'S': return fmt::format("{:09}", civil.nanosecond).substr(0, field.count);
    case 'a': return civil.hour < 12 ? "AM" : "PM";
    case 'E': return named_field(field.count > 3 ? "%A" : "%a", time);
    case 'X': return "Z";
    case 'Z': return "+0000";
    default: break;
  }
  if (field.letter == 'M' && field.count > 2) return named_field(field.count > 3 ? "%B" : "%b", time);
  const std::int64_t number = numeric_field(field.letter, civil, time);
  return fmt::format("{:0{}}", is_year(field.letter) && field.count == 2 ? number % 100 : number, field.count);
}

}  // namespace patterns
}  // namespace

Result<TimePattern> java_or_mysql_pattern(std::string_view text) {
  return text.find('%') == std::string_view::npos ? patterns::java_pattern(text) : patterns::mysql_pattern(text);
}

Result<TimePattern> oracle_pattern(std::string_view text, bool is_read) {
  using patterns::add_java_fields, patterns::add_literal, patterns::invalid, patterns::oracle_spellings,
      patterns::Spelling, patterns::take_java_field, patterns::upper;
  TimePattern pattern;
  for (std::string_view rest = text; !rest.empty();) {
    if (const std::size_t end = rest.find('"', 1); rest[0] == '"' && end != std::string_view::npos) {
      add_literal(pattern, rest.substr(1, end - 1));
      rest.remove_prefix(end + 1);
      continue;
    }
    const std::string next = upper(rest.substr(0, 5));
    const auto* const found =
        std::ranges::find_if(oracle_spellings, [&](const Spelling& each) { return next.starts_with(each.written); });
    // The case of a name follows that of the pattern in Oracle, and not in Snowflake.
    const bool is_name = next.starts_with("MON") || next.starts_with("DY");
    if (found != oracle_spellings.end() && !found->java.empty() &&
        (is_read || !is_name || rest.starts_with("Mon") || rest.starts_with("Dy"))) {
      add_java_fields(found->java, pattern);
      rest.remove_prefix(found->written.size());
    } else if (std::string_view(" -/,.;:_").find(rest[0]) != std::string_view::npos) {
      take_java_field(rest, pattern);
    } else {
      return invalid(text,
                     fmt::format("has an unsupported field at '{:.10}'; use YYYY, YY, MM, Mon, DD, DDD, Dy, HH24, "
                                 "HH12, MI, SS, FF3, FF6, FF9 and AM",
                                 rest));
    }
  }
  return pattern;
}

bool is_oracle_pattern(std::string_view text) {
  const std::string upper = patterns::upper(text);
  const auto has = [](std::string_view where, std::string_view what) {
    return where.find(what) != std::string_view::npos;
  };
  return !has(text, "%") && !has(text, "'") &&
         (has(upper, "HH24") || has(upper, "HH12") || has(upper, "MON") || (has(text, "YY") && has(text, "DD")));
}

std::string written_by_pattern(const TimePattern& pattern, EventTime time) {
  const CivilTime civil = civil_time(time);
  std::string text;
  for (const TimeField& field : pattern) text += patterns::written_field(field, civil, time);
  return text;
}

Result<std::string> strptime_format(const TimePattern& pattern) {
  static constexpr std::string_view letters = "yuMdDHhmsSaEZX", specifiers = "YYmdjHIMSfpazz";
  std::string format;
  for (const TimeField& field : pattern) {
    for (const char c : field.literal) format.append(c == '%' ? 2 : 1, c);
    if (field.letter == '\0') continue;
    const std::size_t known = letters.find(field.letter);
    if (known == std::string_view::npos)
      return Error(ErrorCode::invalid_argument, "a time cannot be parsed from its week; use the month and the day");
    char specifier = specifiers[known];
    if (specifier == 'Y' && field.count == 2) specifier = 'y';
    if (specifier == 'm' && field.count > 2) specifier = 'b';
    format += {'%', specifier};
  }
  return format;
}

}  // namespace varpulis::functions
