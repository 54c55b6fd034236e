#include "apps/varpulis/run/coverage_report.h"

namespace varpulis::app {

std::string coverage_text(const engine::RuleCoverage& coverage, bool lists_all) {
  return fmt::format("Sigma: {}\n", fmt::join(coverage.lines(lists_all), "\nSigma: "));
}

Result<void> check_coverage(const engine::RuleCoverage& coverage, bool is_strict, Session& session) {
  const std::string failure = coverage.failure();
  if (failure.empty()) return {};
  if (is_strict) return Error(ErrorCode::invalid_data, failure);
  session.error.write(fmt::format("warning: {}\n", failure));
  return {};
}

void EarlyCoverageReport::after_events(const engine::Engine& engine, Session& session) {
  constexpr std::chrono::seconds delay(5);
  if (!is_pending_) return;
  const auto now = std::chrono::steady_clock::now();
  if (!due_) due_ = now + delay;
  if (now < *due_) return;
  is_pending_ = false;
  const auto coverage = engine::rule_coverage(engine.plan(), engine.statistics());
  if (!coverage) return;
  session.error.write(fmt::format("Sigma: so far, {}\n", fmt::join(coverage->lines(), "\nSigma: ")));
  if (coverage->applicable == 0) session.error.write(fmt::format("warning: so far, {}\n", coverage->failure()));
  session.error.flush();
}

}  // namespace varpulis::app
