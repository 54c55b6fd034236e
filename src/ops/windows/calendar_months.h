#pragma once
// Months of the Gregorian calendar, counted from January 1970. Times are local times written as if they were UTC.
#include <cstdint>

#include "base/time.h"

namespace varpulis::ops {

[[nodiscard]] inline std::int64_t month_number(std::int64_t time) {
  const CivilTime civil = civil_time({time});
  return (civil.year - 1970) * 12 + civil.month - 1;
}

/// Midnight on its first day; the smallest or greatest time for a month outside the range of EventTime.
[[nodiscard]] inline std::int64_t month_start(std::int64_t month) {
  const std::int64_t in_year = (month % 12 + 12) % 12;
  const CivilTime first{.year = 1970 + (month - in_year) / 12, .month = static_cast<int>(in_year) + 1};
  return event_time(first).value_or(month < 0 ? EventTime::min() : EventTime::max()).ns;
}

}  // namespace varpulis::ops
