#include "server/health/issue.h"

#include <algorithm>

#include "base/time.h"
#include "report/number_text.h"

namespace varpulis::server {

std::string_view name(HealthLevel level) {
  switch (level) {
    case HealthLevel::inactive: return "inactive";
    case HealthLevel::ok: return "ok";
    case HealthLevel::unknown: return "unknown";
    case HealthLevel::warning: return "warning";
    case HealthLevel::critical: return "critical";
  }
  return {};
}

HealthLevel worst_level(std::span<const HealthIssue> issues, HealthLevel at_least) {
  for (const HealthIssue& issue : issues) at_least = std::max(at_least, issue.level);
  return at_least;
}

std::string lasting(std::int64_t ns) {
  for (const std::int64_t unit : {ns_per_day, ns_per_hour, ns_per_minute}) {
    if (ns >= unit) return report::width_text(ns - ns % unit);
  }
  return report::width_text(std::max(ns - ns % ns_per_s, ns_per_s));
}

}  // namespace varpulis::server
