#pragma once
// Tells how many Sigma rules could apply to the input, so that an empty result is not taken for an all-clear.
#include <chrono>

#include "apps/varpulis/cli/session.h"
#include "engine/rule_coverage.h"

namespace varpulis::app {

/// The lines of a run's summary.
[[nodiscard]] std::string coverage_text(const engine::RuleCoverage& coverage, bool lists_all);
/// If no rule could apply, prints a warning or, if `is_strict`, fails.
Result<void> check_coverage(const engine::RuleCoverage& coverage, bool is_strict, Session& session);

/// Live input has no end at which to report, so this reports once, soon after the first event.
class EarlyCoverageReport {
 public:
  explicit EarlyCoverageReport(const plan::Plan& plan) : is_pending_(engine::declares_coverage(plan)) {}
  void after_events(const engine::Engine& engine, Session& session);

 private:
  bool is_pending_;
  std::optional<std::chrono::steady_clock::time_point> due_;
};

}  // namespace varpulis::app
