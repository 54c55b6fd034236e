#pragma once
// Values of OperatorFlags::longest_wait.
#include <cstdint>

#include "base/time.h"
#include "catalog/aligned_windows.h"
#include "catalog/operator_flags.h"

namespace varpulis::catalog {

/// Results can wait for any time, and the frontier waits with them. Compare OperatorFlags::waits_without_limit.
inline constexpr std::uint64_t unbounded_wait = UINT64_MAX;

[[nodiscard]] inline std::uint64_t sum_of_waits(std::uint64_t a, std::uint64_t b) {
  return a > unbounded_wait - b ? unbounded_wait : a + b;
}

/// The length of a window in ns, with 31 days for a month and 366 for a year. Ignores clock changes.
[[nodiscard]] inline std::uint64_t longest_window(const WindowGrid& grid) {
  const auto size = static_cast<std::uint64_t>(grid.size);
  return grid.in_months ? (size / 12 * 366 + size % 12 * 31) * static_cast<std::uint64_t>(ns_per_day) : size;
}

/// Whether this is a window with `time: end`. The results of all other time windows wait.
[[nodiscard]] inline bool stamps_window_end(const OperatorFlags& flags) {
  return flags.is_time_window && flags.longest_wait == 0;
}

}  // namespace varpulis::catalog
