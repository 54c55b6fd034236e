#pragma once
// Issues that affect all pipelines of a tenant.
#include <optional>
#include <vector>

#include "base/time.h"
#include "hosting/worker_values.h"
#include "server/health/issue.h"

namespace varpulis::server {

inline constexpr std::int64_t quota_issue_duration = 20 * ns_per_s;  // after the last rejection

struct TenantFacts {
  std::optional<std::int64_t> limited_at = {};            // when the quota last rejected or delayed events
  std::uint64_t month_events = 0, month_events_max = 0;   // 0: no limit
  std::optional<hosting::WorkerNumbers::Disk> disk = {};  // of a single server
  bool lacks_memory = false;
  bool lacks_alerts = false;        // the counts of open alerts may be too low
  hosting::Cause coordinator = {};  // its failing storage
};

/// `now` is on the clock of TenantFacts::limited_at.
[[nodiscard]] std::vector<HealthIssue> judge_tenant(const TenantFacts& facts, std::int64_t now);

}  // namespace varpulis::server
