#include "server/component_health.h"

#include <algorithm>
#include <map>

#include "server/overview.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

Condition condition_of(Health health) {
  switch (health) {
    case Health::failed: return Condition::down;
    case Health::late:
    case Health::starting: return Condition::degraded;
    case Health::silent:
    case Health::fine:
    case Health::paused:
    case Health::stopped: break;
  }
  return Condition::up;
}

struct ConnectorState {
  Condition condition = Condition::up;
  std::string detail = {};
};

/// By name: a connector may have sources and sinks.
std::map<std::string, ConnectorState> connectors_of(const hosting::Numbers& numbers) {
  std::map<std::string, ConnectorState> all;
  const auto note = [&all](const std::string& name, Condition condition, std::string detail) {
    ConnectorState& state = all[name];
    if (condition > state.condition) state = {.condition = condition, .detail = std::move(detail)};
  };
  for (const auto& source : numbers.input.connectors) {
    if (source.name.empty()) continue;  // clients hand these events over
    const bool is_connected = source.is_connected.value_or(true);
    note(source.name, is_connected ? Condition::up : Condition::down,
         "the source cannot reach its endpoint and is retrying");
  }
  for (const live::SinkStatistics& sink : numbers.sinks) {
    const std::string why = sink.state.empty() ? std::string("the sink's endpoint is not accepting rows") : sink.state;
    const Condition if_reachable = sink.waits_ns == 0 ? Condition::up : Condition::degraded;
    note(sink.connector, sink.is_failing ? Condition::down : if_reachable, why);
  }
  return all;
}

}  // namespace

std::string_view name(Condition condition) {
  switch (condition) {
    case Condition::up: return "up";
    case Condition::degraded: return "degraded";
    case Condition::down: return "down";
  }
  return {};
}

Condition HealthReport::worst() const {
  for (const Condition condition : {Condition::down, Condition::degraded}) {
    const auto place = static_cast<std::size_t>(condition);
    if (pipelines[place] + connectors[place] > 0) return condition;
  }
  return Condition::up;
}

std::optional<HealthReport> ComponentHealth::fresh(std::int64_t now) const {
  const MutexLock lock(mutex_);
  return now - renewed_at_ < fresh_ns ? std::optional(report_) : std::nullopt;
}

HealthReport ComponentHealth::latest() const {
  const MutexLock lock(mutex_);
  return report_;
}

HealthReport ComponentHealth::renew(Services& services) {
  HealthReport report;
  const auto add = [&report](HealthReport::Counts& counts, Trouble trouble) {
    ++counts[static_cast<std::size_t>(trouble.condition)];
    if (trouble.condition != Condition::up) report.troubles.push_back(std::move(trouble));
  };
  const std::vector<std::shared_ptr<const tenancy::Program>> programs = services.directory.programs({});
  const std::vector<KnownNumbers::Known> known = services.numbers.ask(programs);
  for (std::size_t own = 0; own < programs.size(); ++own) {
    const std::shared_ptr<const tenancy::Program>& program = programs[own];
    const std::optional<hosting::Status>& status = known[own].status;
    if (Programs::is_paused(*program, status)) continue;
    Trouble trouble{.type = "pipeline", .name = program->name, .pipeline = program->name, .tenant_id = program->tenant, .detail = {}};
    const Judgement judgement = judge(known[own].facts(*program), services.clock.date());
    trouble.cause = judgement.cause;
    if (!status) {
      trouble.detail =
          fmt::format("the pipeline is not running: {}",
                      program->reason.empty() ? "see the server's startup log for the cause" : program->reason);
      add(report.pipelines, std::move(trouble));
      continue;
    }
    trouble.condition = condition_of(judgement.health);
    trouble.detail = judgement.status;
    add(report.pipelines, trouble);
    if (!known[own].numbers || !status->is_active()) continue;
    for (const auto& [connector, state] : connectors_of(*known[own].numbers)) {
      add(report.connectors, {.type = "connector", .name = connector, .pipeline = program->name, .tenant_id = program->tenant, .condition = state.condition, .detail = state.detail});
    }
  }
  std::ranges::stable_sort(report.troubles, std::greater(), &Trouble::condition);
  if (report.troubles.size() > HealthReport::troubles_max) report.troubles.resize(HealthReport::troubles_max);
  const MutexLock lock(mutex_);
  renewed_at_ = services.clock.now();
  report_ = report;
  return report;
}

}  // namespace varpulis::server
