#include "server/health/tenant_issues.h"

#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

std::string tenant_verdict(const TenantFacts& facts, std::int64_t second = 0) {
  std::string text;
  for (const HealthIssue& each : judge_tenant(facts, second * ns_per_s))
    text += fmt::format("{} {}", name(each.level), each.cause.code.name());
  return text;
}

TEST(TenantIssues, a_rejection_expires_but_an_exhausted_quota_does_not) {
  EXPECT_EQ(tenant_verdict({.limited_at = 0}, 19), "warning quota_limited");
  EXPECT_EQ(tenant_verdict({.limited_at = 0}, 20), "");
  EXPECT_EQ(tenant_verdict({.month_events = 9, .month_events_max = 10}), "");
  EXPECT_EQ(tenant_verdict({.month_events = 10, .month_events_max = 10}, 3600), "critical quota_exhausted");
}

TEST(TenantIssues, warn_before_the_disk_is_full) {
  using Disk = hosting::WorkerNumbers::Disk;
  EXPECT_EQ(tenant_verdict({.disk = Disk{.free_bytes = 100U << 20U}}), "");
  EXPECT_EQ(tenant_verdict({.disk = Disk{.free_bytes = 99U << 20U}}), "warning disk_low");
  EXPECT_EQ(tenant_verdict({.disk = Disk{.is_full = true}}), "critical disk_full");
}

}  // namespace
}  // namespace varpulis::server
