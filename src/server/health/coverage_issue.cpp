#include "server/health/coverage_issue.h"

namespace varpulis::server {

std::optional<engine::RuleCoverage> coverage_of(const hosting::Numbers& numbers) {
  if (!numbers.plan) return std::nullopt;
  auto coverage = engine::rule_coverage(*numbers.plan, numbers.engine);
  if (coverage && !coverage->has_input) return std::nullopt;
  return coverage;
}

std::optional<HealthIssue> coverage_issue(const hosting::Numbers& numbers) {
  const auto coverage = coverage_of(numbers);
  if (!coverage) return std::nullopt;
  if (coverage->applicable == 0)
    return HealthIssue{
        .cause = {"no_rule_applies", coverage->failure()}, .count = coverage->rules, .total = coverage->rules};
  if (coverage->grouping_fields.rules == 0) return std::nullopt;
  return HealthIssue{.cause = {"rule_fields_missing", coverage->grouping_failure()},
                     .count = coverage->grouping_fields.rules,
                     .total = coverage->rules};
}

}  // namespace varpulis::server
