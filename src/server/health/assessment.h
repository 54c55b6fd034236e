#pragma once
// Collects the facts that judge() and judge_tenant() need. The overview, the cluster status and the metrics start here.
#include <memory>
#include <string>
#include <vector>

#include "server/health/tenant_issues.h"
#include "server/known_numbers.h"

namespace varpulis::server {

class Services;

struct AssessedProgram {
  std::shared_ptr<const tenancy::Program> program;
  KnownNumbers::Known known;
  Judgement judgement = {};
  Sums sums = {};
};

/// In the order of `programs`. Blocks for a bounded time; a fact that is not available by then is an issue.
[[nodiscard]] std::vector<AssessedProgram> assess_programs(
    Services& services, const std::vector<std::shared_ptr<const tenancy::Program>>& programs);

/// Reads the facts of the server once, for any number of tenants.
class TenantAssessor {
 public:
  explicit TenantAssessor(Services& services);
  [[nodiscard]] std::vector<HealthIssue> issues(const std::string& tenant) const;

 private:
  Services& services_;
  TenantFacts common_;
};

}  // namespace varpulis::server
