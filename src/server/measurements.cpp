#include "server/measurements.h"

#include <set>

#include "live/route_plan.h"
#include "server/cluster/condition.h"
#include "server/cluster/peers.h"
#include "server/health/assessment.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

std::chrono::steady_clock::time_point moment_of(std::int64_t now) { return std::chrono::steady_clock::time_point(std::chrono::nanoseconds(now)); }

void add_numbers(telemetry::ProgramNumbers& to, const hosting::Numbers& numbers) {
  to.engine = numbers.engine;
  to.read = numbers.read;
  to.live.input = numbers.input;
  // Events that clients hand over come by no connector: the pressure tells how many wait.
  std::erase_if(to.live.input.connectors, [](const auto& each) { return each.name.empty(); });
  to.live.sinks = numbers.sinks;
  to.live.quality = numbers.quality;
  to.live.checkpoint_age = numbers.checkpoint_age;
  to.measured = numbers.measured;
  to.queue_pressure = numbers.queue_pressure;
  for (const sema::BoundSource& source : numbers.plan->sources) to.connector_types[source.connector] = source.type;
  for (const sema::BoundSink& sink : numbers.plan->sinks) to.connector_types[sink.connector] = sink.type;
  // The plan that a coordinator compiles has no routes.
  const auto note_route = [&to](const std::string& name) {
    if (name.starts_with(live::route_connector_name({}))) to.connector_types[name] = live::route_type;
  };
  for (const auto& source : numbers.input.connectors) note_route(source.name);
  for (const live::SinkStatistics& sink : numbers.sinks) note_route(sink.connector);
}

std::vector<telemetry::IssueLabels> issue_labels(std::span<const HealthIssue> issues) {
  std::vector<telemetry::IssueLabels> labels;
  labels.reserve(issues.size());
  for (const HealthIssue& issue : issues)
    labels.push_back({.cause = issue.cause.code.name(), .level = name(issue.level)});
  return labels;
}

/// Of programs of one tenant with the same name, the oldest has it alone.
std::string label_of(const tenancy::Program& program, std::set<std::pair<std::string, std::string>>& taken) {
  constexpr std::size_t id_length = 8;
  if (taken.emplace(program.tenant, program.name).second) return program.name;
  std::string label = fmt::format("{}-{}", program.name, program.id.substr(0, id_length));
  taken.emplace(program.tenant, label);
  return label;
}

std::vector<telemetry::ProgramNumbers> measure_programs(Services& services, const std::string& tenant) {
  const std::vector<std::shared_ptr<const tenancy::Program>> programs = services.directory.programs(tenant);
  const std::vector<AssessedProgram> assessed = assess_programs(services, programs);
  const std::int64_t now = services.clock.now();
  std::set<std::pair<std::string, std::string>> taken;
  std::vector<telemetry::ProgramNumbers> all;
  for (const auto& [program, own, judgement, sums] : assessed) {
    telemetry::ProgramNumbers& numbers = all.emplace_back();
    numbers.program = numbers.pipeline = label_of(*program, taken);
    numbers.tenant_id = program->tenant;
    numbers.taken = moment_of(now);
    numbers.issues = issue_labels(judgement.issues);
    if (judgement.level() != HealthLevel::inactive) numbers.is_healthy = judgement.issues.empty();
    numbers.is_paused = Programs::is_paused(*program, own.status);
    // Counters that stand still would fire the alerts of a pipeline that gets nothing.
    if (numbers.is_paused) continue;
    numbers.is_up = own.status && own.status->is_active() && own.status->waits_for.empty();
    numbers.is_stalled = own.status && !own.status->stall.empty();
    if (!own.numbers) continue;
    add_numbers(numbers, *own.numbers);
    numbers.taken = moment_of(own.told_at);
  }
  // It runs nowhere, which only this server knows.
  for (const std::shared_ptr<const tenancy::Move>& move : services.directory.moves(tenant)) {
    const bool is_listed =
        std::ranges::any_of(programs, [&](const auto& each) { return each->id == move->program.id; });
    if (move->state != tenancy::Move::State::moved || is_listed) continue;
    telemetry::ProgramNumbers& numbers = all.emplace_back();
    numbers.program = numbers.pipeline = label_of(move->program, taken);
    numbers.tenant_id = move->tenant;
    numbers.taken = moment_of(now);
    numbers.is_up = false;
  }
  return all;
}

using ActivePrograms = std::map<std::string, std::uint64_t, std::less<>>;  // by tenant

telemetry::TenantNumbers measure_tenant(Services& services, const std::string& id, const ActivePrograms& active,
                                        const TenantAssessor& assessor) {
  telemetry::TenantNumbers numbers{.tenant_id = id, .events = services.quotas.events_of_month(id)};
  numbers.events_per_second = services.tenant_rates.rate(id, numbers.events, services.clock.now());
  numbers.issues = issue_labels(assessor.issues(id));
  if (const auto own = active.find(id); own != active.end()) numbers.pipelines = own->second;
  return numbers;
}

}  // namespace

void add_machine(telemetry::ProcessNumbers& process, const hosting::WorkerNumbers& worker, std::int64_t now) {
  if (worker.journal) {
    process.journal = {.statistics = *worker.journal, .sync_age = {}};
    if (worker.journal->syncs > 0) process.journal->sync_age = now - worker.journal->last_sync_at;
  }
  if (worker.disk) process.server->disk = {.free_bytes = worker.disk->free_bytes, .is_full = worker.disk->is_full};
  process.server->memory = {.used_bytes = worker.memory_bytes,
                            .limit_bytes = worker.memory_bytes_max,
                            .stopped_programs = worker.stopped_for_memory};
}

double TenantRates::rate(const std::string& tenant, std::uint64_t events, std::int64_t now) {
  const MutexLock lock(mutex_);
  const auto [known, is_new] = tenants_.try_emplace(tenant, Counted{.events = events, .at = now});
  Counted& counted = known->second;
  if (is_new || now - counted.at < least_interval) return counted.rate;
  // The count begins anew with each month.
  const std::uint64_t more = events >= counted.events ? events - counted.events : events;
  counted = {.events = events, .at = now, .rate = static_cast<double>(more) * static_cast<double>(ns_per_s) / static_cast<double>(now - counted.at)};
  return counted.rate;
}

Measurements measure(Services& services, std::string_view tenant) {
  Measurements all{.programs = measure_programs(services, std::string(tenant)), .process = {}};
  all.process.version = services.version;
  all.process.now = moment_of(services.clock.now());
  all.process.usage = os::process_usage();
  all.process.clock_jumps = services.clock.jumps();
  all.process.server.emplace();
  ActivePrograms active;
  for (const telemetry::ProgramNumbers& program : all.programs) active[program.tenant_id] += program.is_up.value_or(false) ? 1U : 0U;
  const TenantAssessor assessor(services);
  if (!tenant.empty()) {
    all.process.server->tenants.push_back(measure_tenant(services, std::string(tenant), active, assessor));
    return all;
  }
  for (const std::shared_ptr<const tenancy::Tenant>& each : services.directory.tenants())
    all.process.server->tenants.push_back(measure_tenant(services, each->id, active, assessor));
  all.process.server->requests = services.reports.counts();
  all.process.server->websocket_connections = services.sockets;
  all.process.server->connections = services.connections.numbers();
  if (services.cluster != nullptr) {
    all.process.cluster = measure_cluster(*services.cluster);
    all.process.peers = measure_peers(services.cluster->parts().peers, services.cluster->health());
  } else add_machine(all.process, services.worker.own_numbers(), services.clock.now());
  if (services.exports) all.process.exports = services.exports();
  return all;
}

}  // namespace varpulis::server
