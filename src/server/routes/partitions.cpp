// `/api/v1/pipelines/{id}/scale` and `/scaling`: the partitions of a pipeline and their load.
#include "server/body.h"
#include "server/cluster/cluster.h"
#include "server/overview_json.h"
#include "server/partitions/partition_request.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "telemetry/task_skew.h"
#include "tenancy/tasks.h"

namespace varpulis::server {
namespace {

const char* partition_mode_of(const tenancy::Partitioning& partitioning) {
  if (partitioning.is_independent) return "independent";
  if (partitioning.has_stateful_tasks) return "source";
  return partitioning.count > 1 ? "shuffle" : "none";
}

std::string scaling_audit_detail(const tenancy::Partitioning& from, const tenancy::Partitioning& to) {
  std::string detail = to.is_independent ? fmt::format("from {} to {} workers", tenancy::workers_text(from.workers),
                                                       tenancy::workers_text(to.workers))
                                         : fmt::format("from {} to {} partitions", from.count, to.count);
  if (to.is_automatic()) detail += fmt::format(", automatic from {} to {}", to.count_min, to.count_max);
  if (to.workers_max > 0) detail += fmt::format(", automatic from {} to {}", to.workers_min, to.workers_max);
  return detail;
}

JsonObject scaling_summary(const Services& services, const tenancy::Program& program) {
  const tenancy::Partitioning& partitioning = program.partitioning;
  JsonObject text;
  text.set("pipeline_id", program.id).set("name", program.name).set("partitions", partitioning.count);
  text.set("mode", partition_mode_of(partitioning));
  if (partitioning.is_independent) text.set("workers", partitioning.workers);
  if (!partitioning.key.empty()) text.set("partition_key", partitioning.key);
  if (const auto status = services.worker.status(program.id); status && !status->degradation.empty())
    text.set("degraded", status->degradation.message);
  if (!partitioning.is_automatic() && partitioning.workers_max == 0)
    return text.set("reason", "automatic scaling is off");
  const Autoscaler::Report report = services.autoscaler.report(program.id);
  if (partitioning.is_independent)
    text.set("min_workers", partitioning.workers_min).set("max_workers", partitioning.workers_max);
  else text.set("min_partitions", partitioning.count_min).set("max_partitions", partitioning.count_max);
  if (!report.last_change.empty())
    text.set("last_change", report.last_change).set("last_change_at", date_text(report.changed_at));
  return text.set("reason", report.reason.empty() ? "measuring the load" : report.reason);
}

JsonObject hot_key_json(const std::pair<std::string, std::uint64_t>& key) {
  return JsonObject().set("key", key.first).set("events", key.second);
}

JsonObject placed_task_json(const Services& services, const tenancy::Program& program, std::uint32_t index) {
  const ProgramPtr record = tenancy::task_record(program, index, 0);
  JsonObject task;
  task.set("name", record->name);
  const auto located = services.cluster == nullptr ? std::nullopt : services.cluster->coordinator().locate(record->id);
  if (located && located->machine) task.set("worker_id", located->machine->id());
  return task;
}

JsonList reader_list(const Services& services, const tenancy::Program& program) {
  JsonList readers;
  for (std::uint32_t i = program.partitioning.count; i < program.partitioning.stateful_tasks(); ++i)
    readers.add(placed_task_json(services, program, i));
  return readers;
}

/// `loads` is empty while they are unknown.
void add_task_list(const Services& services, const tenancy::Program& program,
                   std::span<const engine::TaskStatistics> loads, JsonObject& text) {
  const telemetry::TaskSkew skew(loads);
  JsonList tasks;
  for (std::uint32_t i = 0; i < program.partitioning.count; ++i) {
    JsonObject task = placed_task_json(services, program, i);
    if (!loads.empty()) {
      task.set("events", loads[i].events).set("share", skew.share(loads[i].events));
      task.set("state_bytes", loads[i].state_bytes).set("top_keys", JsonList::of(loads[i].top_keys, &hot_key_json));
    }
    tasks.add(task);
  }
  text.set("tasks", tasks);
  if (skew.busiest == nullptr) return;
  text.set("busiest_task", hosting::task_id(program.name, static_cast<std::uint32_t>(skew.busiest - loads.data())));
  text.set("busiest_task_share", skew.share(skew.busiest->events));
}

}  // namespace

void scale_program(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  const Result<tenancy::Partitioning> wanted =
      requested_scaling(*body, program->partitioning, services.cluster != nullptr);
  if (!wanted) return call->refuse(wanted.error());
  if (const Result<void> upgraded = check_upgraded_for(services.cluster, *wanted); !upgraded)
    return call->refuse(upgraded.error());
  call->entry->detail = scaling_audit_detail(program->partitioning, *wanted);
  services.programs.scale(program, *wanted, "requested through the API",
                          [&services, call, program](const Result<void>& scaled) {
                            if (!scaled) return refuse_for(*call, *program, scaled.error());
                            if (const ProgramPtr now = program_of(services, *call))
                              call->answer(200, scaling_summary(services, *now));
                          });
}

void show_program_scaling(Services& services, const CallPtr& call, const ProgramPtr& program) {
  JsonObject text = scaling_summary(services, *program);
  if (program->partitioning.count > 1 || program->partitioning.is_independent) {
    const auto numbers = services.numbers.ask(std::span(&program, 1)).front().numbers;
    std::span<const engine::TaskStatistics> loads;
    if (numbers && numbers->engine.tasks.size() == program->partitioning.count) loads = numbers->engine.tasks;
    add_task_list(services, *program, loads, text);
  }
  if (program->partitioning.is_independent) text.set("readers", reader_list(services, *program));
  call->answer(200, text);
}

JsonList partitioned_pipelines(const Services& services) {
  JsonList list;
  for (const ProgramPtr& program : services.directory.programs({})) {
    if (program->partitioning != tenancy::Partitioning()) list.add(scaling_summary(services, *program));
  }
  return list;
}

}  // namespace varpulis::server
