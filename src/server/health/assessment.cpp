#include "server/health/assessment.h"

#include <algorithm>
#include <chrono>
#include <future>

#include "alerts/alert_store.h"
#include "hosting/unknown_count.h"
#include "server/cluster/cluster.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

/// Empty after a timeout: a slow disk must not delay the metrics and heartbeats that report it.
std::vector<std::uint64_t> dead_letter_counts(Services& services,
                                              const std::vector<std::shared_ptr<const tenancy::Program>>& programs) {
  constexpr std::chrono::seconds timeout(3);
  if (programs.empty()) return {};
  std::vector<std::string> ids;
  ids.reserve(programs.size());
  for (const auto& program : programs) ids.push_back(program->id);
  const auto promise = std::make_shared<std::promise<std::vector<std::uint64_t>>>();
  auto future = promise->get_future();
  services.worker.count_letters(
      std::move(ids), [promise](std::vector<std::uint64_t> counts) { promise->set_value(std::move(counts)); });
  return future.wait_for(timeout) == std::future_status::ready ? future.get() : std::vector<std::uint64_t>();
}

std::string worker_with_low_disk(Services& services, const std::string& program) {
  if (services.cluster == nullptr) return {};
  const std::optional<cluster::Located> located = services.cluster->coordinator().locate(program);
  const cluster::MachineView* const worker = located ? located->owner() : nullptr;
  return worker != nullptr && worker->report && worker->report->is_disk_low ? worker->id() : std::string();
}

/// By pipeline id. Alerts of severity `info` need no action.
std::map<std::string, UnhandledAlerts> unhandled_alerts(
    Services& services, const std::vector<std::shared_ptr<const tenancy::Program>>& programs) {
  std::map<std::string, UnhandledAlerts> counts;
  if (programs.empty() || services.alerts == nullptr) return counts;
  const std::string& tenant = programs.front()->tenant;
  const bool is_one_tenant = std::ranges::all_of(programs, [&](const auto& each) { return each->tenant == tenant; });
  for (const alerts::OpenAlerts& open : services.alerts->open_alerts(is_one_tenant ? tenant : std::string())) {
    UnhandledAlerts& own = counts[open.program];
    own.critical = open.by_severity[alerts::OpenAlerts::critical];
    if (open.has_recent_evictions(services.clock.date())) own.evicted = open.evicted;
    for (std::size_t severity = 1; severity < alerts::OpenAlerts::critical; ++severity)
      own.others += open.by_severity[severity];
  }
  return counts;
}

}  // namespace

std::vector<AssessedProgram> assess_programs(Services& services,
                                             const std::vector<std::shared_ptr<const tenancy::Program>>& programs) {
  std::vector<KnownNumbers::Known> known = services.numbers.ask(programs);
  const std::vector<std::uint64_t> letters = dead_letter_counts(services, programs);
  std::map<std::string, UnhandledAlerts> unhandled = unhandled_alerts(services, programs);
  std::vector<AssessedProgram> all;
  all.reserve(programs.size());
  for (std::size_t i = 0; i < programs.size(); ++i) {
    AssessedProgram& each = all.emplace_back(AssessedProgram{.program = programs[i], .known = std::move(known[i])});
    ProgramFacts facts = each.known.facts(*each.program);
    facts.dead_letters =
        i < letters.size() && letters[i] != hosting::unknown_count ? std::optional(letters[i]) : std::nullopt;
    facts.alerts = unhandled[each.program->id];
    facts.low_disk_worker = worker_with_low_disk(services, each.program->id);
    each.judgement = judge(facts, services.clock.date());
    if (each.known.numbers) each.sums = sums_of(*each.known.numbers);
    each.sums.dead_letters =
        services.worker.keeps_state() ? facts.dead_letters.value_or(0) : each.sums.refused_rows + each.sums.bad_records;
  }
  return all;
}

TenantAssessor::TenantAssessor(Services& services) : services_(services) {
  if (services.cluster == nullptr) {
    common_.disk = services.worker.own_numbers().disk;
    common_.lacks_memory = services.worker.shortage().memory.has_value();
  } else if (const node::CoordinatorHealth health = services.cluster->health(); !health.error().empty()) {
    common_.coordinator = health.summary();
  }
}

std::vector<HealthIssue> TenantAssessor::issues(const std::string& tenant) const {
  TenantFacts facts = common_;
  facts.lacks_alerts = services_.alerts != nullptr && services_.alerts->is_incomplete(tenant);
  facts.limited_at = services_.quotas.limited_at(tenant);
  facts.month_events = services_.quotas.events_of_month(tenant);
  if (const auto family = services_.directory.tenant(tenancy::family_of(tenant)))
    facts.month_events_max = family->quota.events_per_month_max;
  return judge_tenant(facts, services_.clock.now());
}

}  // namespace varpulis::server
