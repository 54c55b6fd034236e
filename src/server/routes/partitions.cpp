// `/api/v1/pipelines/{id}/scale` and `/scaling`: the partitions of a pipeline and their load.
#include "server/body.h"
#include "server/cluster/cluster.h"
#include "server/overview_json.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "telemetry/task_skew.h"

namespace varpulis::server {
namespace {

Result<std::uint32_t> partition_count_in(const Body& body, std::string_view name, std::uint32_t fallback) {
  VARPULIS_TRY(const std::optional<std::int64_t> count, body.number_if_given(name));
  if (!count) return fallback;
  if (*count >= 1 && *count <= tenancy::partitions_max) return static_cast<std::uint32_t>(*count);
  return Error(ErrorCode::invalid_argument,
               fmt::format("`{}` is out of range: {}. Hint: use 1 to {}", name, *count, tenancy::partitions_max));
}

JsonObject scaling_summary(const Services& services, const tenancy::Program& program) {
  const tenancy::Partitioning& partitioning = program.partitioning;
  JsonObject text;
  text.set("pipeline_id", program.id).set("name", program.name).set("partitions", partitioning.count);
  text.set("mode", partitioning.has_stateful_tasks ? "source" : partitioning.count > 1 ? "shuffle" : "none");
  if (!partitioning.key.empty()) text.set("partition_key", partitioning.key);
  if (const auto status = services.worker.status(program.id); status && !status->degradation.empty())
    text.set("degraded", status->degradation.message);
  if (!partitioning.is_automatic()) return text.set("reason", "automatic scaling is off");
  const Autoscaler::Report report = services.autoscaler.report(program.id);
  text.set("min_partitions", partitioning.count_min).set("max_partitions", partitioning.count_max);
  if (!report.last_change.empty())
    text.set("last_change", report.last_change).set("last_change_at", date_text(report.changed_at));
  return text.set("reason", report.reason.empty() ? "measuring the load" : report.reason);
}

JsonObject hot_key_json(const std::pair<std::string, std::uint64_t>& key) {
  return JsonObject().set("key", key.first).set("events", key.second);
}

/// `loads` is empty while they are unknown.
void add_task_list(const Services& services, const tenancy::Program& program,
                   std::span<const engine::TaskStatistics> loads, JsonObject& text) {
  const telemetry::TaskSkew skew(loads);
  JsonList tasks;
  for (std::uint32_t i = 0; i < program.partitioning.count; ++i) {
    JsonObject task;
    task.set("name", hosting::task_id(program.name, i));
    const auto located = services.cluster == nullptr
                             ? std::nullopt
                             : services.cluster->coordinator().locate(hosting::task_id(program.id, i));
    if (located && located->machine) task.set("worker_id", located->machine->id());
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

Result<tenancy::Partitioning> requested_partitioning(const Body& body, tenancy::Partitioning current) {
  VARPULIS_TRY(const std::optional<std::string> key, body.text_if_given("partition_key"));
  if (key) current.key = *key;
  VARPULIS_TRY(current.count_max, partition_count_in(body, "max_partitions", 0));
  VARPULIS_TRY(current.count_min, partition_count_in(body, "min_partitions", current.is_automatic() ? 1 : 0));
  if (current.is_automatic()) current.count = std::max(current.count_min, std::min(current.count, current.count_max));
  VARPULIS_TRY(current.count, partition_count_in(body, "partitions", current.count));
  if (current.is_automatic() || current.count_min == 0) return current;
  return Error(
      ErrorCode::invalid_argument,
      "`min_partitions` requires `max_partitions`. Hint: set both for automatic scaling, or only `partitions`");
}

void scale_program(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  const Result<tenancy::Partitioning> wanted = requested_partitioning(*body, program->partitioning);
  if (!wanted) return call->refuse(wanted.error());
  if (!wanted->is_automatic() && *partition_count_in(*body, "partitions", 0) == 0)
    return call->refuse(
        400, "invalid_request",
        "the number of partitions is missing. Hint: set `partitions`, or `max_partitions` for automatic scaling");
  if (const Result<void> upgraded = check_upgraded_for(services.cluster, *wanted); !upgraded)
    return call->refuse(upgraded.error());
  call->entry->detail = fmt::format("from {} to {} partitions", program->partitioning.count, wanted->count);
  if (wanted->is_automatic())
    call->entry->detail += fmt::format(", automatic from {} to {}", wanted->count_min, wanted->count_max);
  services.programs.scale(program, *wanted, "requested through the API",
                          [&services, call, program](const Result<void>& scaled) {
                            if (!scaled) return refuse_for(*call, *program, scaled.error());
                            if (const ProgramPtr now = program_of(services, *call))
                              call->answer(200, scaling_summary(services, *now));
                          });
}

void show_program_scaling(Services& services, const CallPtr& call, const ProgramPtr& program) {
  JsonObject text = scaling_summary(services, *program);
  if (program->partitioning.count > 1) {
    const auto numbers = services.numbers.ask(std::span(&program, 1)).front().numbers;
    std::span<const engine::TaskStatistics> loads;
    if (numbers && numbers->engine.tasks.size() == program->partitioning.count) loads = numbers->engine.tasks;
    add_task_list(services, *program, loads, text);
  }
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
