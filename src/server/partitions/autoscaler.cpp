#include "server/partitions/autoscaler.h"

#include "cluster/coordinator/task_spread.h"
#include "server/cluster/cluster.h"
#include "server/services.h"
#include "tenancy/tasks.h"

namespace varpulis::server {
namespace {

bool is_autoscaled(const tenancy::Program& pipeline) {
  return pipeline.partitioning.is_automatic() || pipeline.partitioning.workers_max > 0;
}

LoadSample load_sample(const hosting::Numbers& numbers, std::int64_t at, std::uint64_t parallelism) {
  LoadSample sample{.at = at,
                    .events = numbers.engine.events,
                    .busy_seconds = numbers.measured.steps.sum(),
                    .queued_ns = numbers.input.behind_ns,
                    .parallelism = parallelism};
  for (const auto& source : numbers.input.connectors) {
    for (const auto& [part, messages] : source.lags) sample.backlog += messages;
  }
  for (const engine::TaskStatistics& task : numbers.engine.tasks) sample.task_events.push_back(task.events);
  return sample;
}

}  // namespace

/// What the workers offer to an independent pipeline.
struct Autoscaler::Capacity {
  std::uint32_t workers = 1;      // eligible ones
  std::uint64_t parallelism = 1;  // as in LoadSample
  bool is_changing = false;       // a task is moving

  [[nodiscard]] static Capacity of(const tenancy::Program& pipeline, Cluster* nodes, const cluster::View& view) {
    if (!pipeline.partitioning.is_independent) return {};
    if (nodes == nullptr) return {.parallelism = pipeline.partitioning.count};
    std::vector<cluster::PlacementView> tasks;
    cluster::View::Counts by_worker;
    std::uint64_t cores = 0;
    for (std::uint32_t i = 0; i < pipeline.partitioning.count; ++i) {
      const std::optional<cluster::Located> task = nodes->coordinator().locate(hosting::task_id(pipeline.id, i));
      if (!task || !task->machine || !task->placement.record->target.empty()) return {.is_changing = true};
      // A worker reserves one of its threads for other tenants.
      if (++by_worker[task->machine->id()] < std::max<std::uint64_t>(task->machine->record->cores, 2)) ++cores;
      tasks.push_back(task->placement);
    }
    return {.workers = static_cast<std::uint32_t>(cluster::TaskSpread(tasks, view.machines).eligible()),
            .parallelism = cores};
  }
};

void Autoscaler::poll() {
  std::vector<Pipeline> pipelines;
  services_.directory.read([&](const tenancy::Contents& contents) {
    for (const std::string& id : contents.partitioned) pipelines.push_back(contents.programs.find(id));
  });
  {
    const MutexLock lock(mutex_);
    std::erase_if(histories_, [this](const auto& each) {
      const Pipeline pipeline = services_.directory.program(each.first);
      return !pipeline || !is_autoscaled(*pipeline);
    });
  }
  if (pipelines.empty() || is_polling_.exchange(true)) return;
  services_.work.add("autoscaler", [this, pipelines = std::move(pipelines)] {
    run_round(pipelines);
    is_polling_ = false;
  });
}

Autoscaler::Report Autoscaler::report(const std::string& pipeline) const {
  const MutexLock lock(mutex_);
  const auto found = histories_.find(pipeline);
  return found == histories_.end() ? Report() : found->second.report;
}

void Autoscaler::run_round(std::vector<Pipeline> pipelines) {
  for (const Pipeline& each : pipelines) restore_task_placements(*each);
  std::erase_if(pipelines, [](const Pipeline& each) { return !is_autoscaled(*each); });
  const std::vector<KnownNumbers::Known> known = services_.numbers.ask(pipelines);
  Cluster* const nodes = services_.cluster;
  const cluster::View view = nodes == nullptr || pipelines.empty() ? cluster::View() : nodes->coordinator().machines();
  for (std::size_t i = 0; i < pipelines.size(); ++i) {
    const Capacity capacity = Capacity::of(*pipelines[i], nodes, view);
    if (const std::optional<ScalingAdvice> advice = advise(*pipelines[i], known[i], capacity))
      apply(pipelines[i], *advice);
  }
}

/// Backups, moves and adopted servers bring only the placement of the pipeline itself.
void Autoscaler::restore_task_placements(const tenancy::Program& pipeline) {
  std::vector<tenancy::Change> missing;
  services_.directory.read([&](const tenancy::Contents& contents) {
    if (const auto own = contents.placements.find(tenancy::placement_id(pipeline.id, pipeline.number)))
      tenancy::place_shuffle_tasks(pipeline, *own, contents, missing);
  });
  if (missing.empty()) return;
  const Result<void> placed =
      services_.directory.apply_and_wait(tenancy::AddPlacement{.program = pipeline.id, .only_tasks = true});
  if (!placed && placed.error().code() != ErrorCode::not_found)
    services_.programs.tell(
        fmt::format("cannot place the tasks of {}, will retry: {}", pipeline.name, placed.error().message()));
}

std::optional<ScalingAdvice> Autoscaler::advise(const tenancy::Program& pipeline, const KnownNumbers::Known& known,
                                                const Capacity& capacity) {
  const MutexLock lock(mutex_);
  History& history = histories_[pipeline.id];
  if (history.is_scaling) return std::nullopt;
  if (!known.status || known.status->state != hosting::Status::State::running || pipeline.awaits_backfill) {
    history.policy = {};
    history.report.reason = "the pipeline is not processing live input";
    return std::nullopt;
  }
  if (capacity.is_changing) {
    history.policy = {};
    history.report.reason = "tasks are moving between workers";
    return std::nullopt;
  }
  if (!known.numbers || std::exchange(history.sampled_at, known.told_at) == known.told_at) return std::nullopt;
  const ScalingRange range = ScalingRange::of(pipeline.partitioning, capacity.workers);
  const ScalingAdvice advice =
      history.policy.observe(load_sample(*known.numbers, known.told_at, capacity.parallelism), range);
  history.report.reason = advice.reason;
  history.is_scaling = advice.count != range.count;
  return history.is_scaling ? std::optional(advice) : std::nullopt;
}

void Autoscaler::apply(const Pipeline& pipeline, const ScalingAdvice& advice) {
  tenancy::Partitioning target = pipeline->partitioning;
  const std::uint32_t from = std::exchange(target.is_independent ? target.workers : target.count, advice.count);
  services_.programs.scale(pipeline, target, advice.reason, [this, pipeline, from, advice](const Result<void>& scaled) {
    using Outcome = tenancy::AuditEntry::Outcome;
    const std::int64_t date = services_.clock.date();
    const std::string change =
        fmt::format("{} from {} to {} {}: {}", scaled ? "scaled" : "failed to scale", from, advice.count,
                    pipeline->partitioning.is_independent ? "workers" : "partitions",
                    scaled ? advice.reason : scaled.error().message());
    if (!scaled) services_.programs.note(*pipeline, change, telemetry::LogLevel::warn);
    services_.audit.add({.at = date,
                         .actor = "autoscaler",
                         .action = "pipeline_scale",
                         .target = pipeline->id,
                         .outcome = scaled ? Outcome::success : Outcome::failure,
                         .tenant = pipeline->tenant,
                         .detail = change},
                        [] {});
    const MutexLock lock(mutex_);
    History& history = histories_[pipeline->id];
    history.is_scaling = false;
    history.report.last_change = change;
    history.report.changed_at = date;
  });
}

}  // namespace varpulis::server
