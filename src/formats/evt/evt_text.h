#pragma once
// Small things that all readers of `.evt` lines need.
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/time.h"

namespace varpulis::codec {

/// The units of an offset (`@5s`), in nanoseconds. Without one it is in milliseconds.
inline constexpr std::pair<std::string_view, std::int64_t> offset_units[] = {
    {"ms", ns_per_ms}, {"s", ns_per_s}, {"m", ns_per_minute}, {"h", ns_per_hour}, {"d", ns_per_day}};

/// Without the blanks and tabs around it.
[[nodiscard]] inline std::string_view trimmed(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}

}  // namespace varpulis::codec
