#pragma once
#include <charconv>
#include <optional>
#include <string_view>
#include <utility>

#include "base/time.h"

namespace varpulis::server {

/// A positive duration such as `90s`, `12h` or `30d`, in ns. None: it is malformed or too long.
[[nodiscard]] inline std::optional<std::int64_t> request_duration(std::string_view text, std::int64_t days_max) {
  constexpr std::pair<char, std::int64_t> units[] = {
      {'s', ns_per_s}, {'m', ns_per_minute}, {'h', ns_per_hour}, {'d', ns_per_day}};
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [behind, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
  for (const auto& [letter, unit] : units) {
    if (failure == std::errc() && behind + 1 == end && *behind == letter && number > 0 &&
        number <= days_max * (ns_per_day / unit))
      return number * unit;
  }
  return std::nullopt;
}

}  // namespace varpulis::server
