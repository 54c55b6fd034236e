#pragma once
// The patterns with which SQL dialects write and read times.
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace varpulis::functions {

/// A field of a Java pattern, such as three times `M`; or `literal`, if `letter` is 0.
struct TimeField {
  char letter = '\0';
  std::size_t count = 0;
  std::string literal = {};
};
using TimePattern = std::vector<TimeField>;

/// In the style of MySQL and Trino if it has a `%`, and otherwise in that of Java.
[[nodiscard]] Result<TimePattern> java_or_mysql_pattern(std::string_view text);
/// In the style of Oracle, Snowflake and PostgreSQL. They agree on more fields if it `is_read`.
[[nodiscard]] Result<TimePattern> oracle_pattern(std::string_view text, bool is_read);
/// Whether a pattern for reading can only be in that style.
[[nodiscard]] bool is_oracle_pattern(std::string_view text);

/// In UTC, with English names and ISO weeks.
[[nodiscard]] std::string written_by_pattern(const TimePattern& pattern, EventTime time);
/// The equivalent for TimeFormat::compile().
[[nodiscard]] Result<std::string> strptime_format(const TimePattern& pattern);

}  // namespace varpulis::functions
