#pragma once
#include <array>
#include <cstdint>
#include <string>

#include "base/time.h"

namespace varpulis::alerts {

/// The alerts of a pipeline that are open and not silenced.
struct OpenAlerts {
  static constexpr std::size_t critical = 4;
  static constexpr std::int64_t eviction_issue_duration = 15 * ns_per_minute;

  std::string tenant, program;
  std::array<std::uint64_t, critical + 1> by_severity = {};  // indexed like catalog::SeverityLevel::names
  /// Those above `info` that retention deleted, since the last pause of `eviction_issue_duration` in such deletions.
  std::uint64_t evicted = 0;
  std::int64_t evicted_at = 0;  // the latest of them

  [[nodiscard]] bool has_recent_evictions(std::int64_t date) const {
    return evicted > 0 && date - evicted_at < eviction_issue_duration;
  }
};

}  // namespace varpulis::alerts
