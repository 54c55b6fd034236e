#pragma once
#include "engine/rule_coverage.h"
#include "hosting/worker_values.h"
#include "server/health/issue.h"

namespace varpulis::server {

/// None: the pipeline has no Sigma rules, or has had no events for them.
[[nodiscard]] std::optional<engine::RuleCoverage> coverage_of(const hosting::Numbers& numbers);
/// A large rule set always has rules for other logs, so only a loss of all rules or of a correlation is an issue.
[[nodiscard]] std::optional<HealthIssue> coverage_issue(const hosting::Numbers& numbers);

}  // namespace varpulis::server
