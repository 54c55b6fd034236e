#include "server/health/tenant_issues.h"

#include "base/digits.h"

namespace varpulis::server {

std::vector<HealthIssue> judge_tenant(const TenantFacts& facts, std::int64_t now) {
  std::vector<HealthIssue> issues;
  if (facts.disk && facts.disk->is_full)
    issues.push_back({HealthLevel::critical, {"disk_full", "the server's disk is full, so events are rejected"}});
  else if (facts.disk && facts.disk->is_low())
    issues.push_back({HealthLevel::warning, {"disk_low", "the server is low on disk space"}});
  if (facts.lacks_memory)
    issues.push_back({HealthLevel::critical, {"server_memory_limit", "the server has reached its memory limit"}});
  if (facts.month_events_max > 0 && facts.month_events >= facts.month_events_max) {
    issues.push_back({.level = HealthLevel::critical,
                      .cause = {"quota_exhausted", fmt::format("the monthly quota of {} events is used up",
                                                               grouped(facts.month_events_max))},
                      .count = facts.month_events_max});
  } else if (facts.limited_at && now - *facts.limited_at < quota_issue_duration) {
    issues.push_back(
        {HealthLevel::warning, {"quota_limited", "events over the tenant's quota are being rejected or delayed"}});
  }
  if (facts.lacks_alerts)
    issues.push_back({HealthLevel::warning,
                      {"metrics_unavailable", "some alerts could not be stored or read (see the server log)"}});
  if (!facts.coordinator.empty()) issues.push_back({HealthLevel::warning, facts.coordinator});
  return issues;
}

}  // namespace varpulis::server
