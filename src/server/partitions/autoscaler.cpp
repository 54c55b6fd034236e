#include "server/partitions/autoscaler.h"

#include "server/services.h"
#include "tenancy/tasks.h"

namespace varpulis::server {
namespace {

LoadSample load_sample(const hosting::Numbers& numbers, std::int64_t at) {
  LoadSample sample{.at = at,
                    .events = numbers.engine.events,
                    .busy_seconds = numbers.measured.steps.sum(),
                    .queued_ns = numbers.input.behind_ns};
  for (const auto& source : numbers.input.connectors) {
    for (const auto& [part, messages] : source.lags) sample.backlog += messages;
  }
  for (const engine::TaskStatistics& task : numbers.engine.tasks) sample.task_events.push_back(task.events);
  return sample;
}

}  // namespace

void Autoscaler::poll() {
  std::vector<Pipeline> pipelines;
  services_.directory.read([&](const tenancy::Contents& contents) {
    for (const std::string& id : contents.partitioned) pipelines.push_back(contents.programs.find(id));
  });
  {
    const MutexLock lock(mutex_);
    std::erase_if(histories_, [this](const auto& each) {
      const Pipeline pipeline = services_.directory.program(each.first);
      return !pipeline || !pipeline->partitioning.is_automatic();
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
  std::erase_if(pipelines, [](const Pipeline& each) { return !each->partitioning.is_automatic(); });
  const std::vector<KnownNumbers::Known> known = services_.numbers.ask(pipelines);
  for (std::size_t i = 0; i < pipelines.size(); ++i) {
    if (const std::optional<ScalingAdvice> advice = advise(*pipelines[i], known[i])) apply(pipelines[i], *advice);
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

std::optional<ScalingAdvice> Autoscaler::advise(const tenancy::Program& pipeline, const KnownNumbers::Known& known) {
  const MutexLock lock(mutex_);
  History& history = histories_[pipeline.id];
  if (history.is_scaling) return std::nullopt;
  if (!known.status || known.status->state != hosting::Status::State::running || pipeline.awaits_backfill) {
    history.policy = {};
    history.report.reason = "the pipeline is not processing live input";
    return std::nullopt;
  }
  if (!known.numbers || std::exchange(history.sampled_at, known.told_at) == known.told_at) return std::nullopt;
  const ScalingAdvice advice =
      history.policy.observe(load_sample(*known.numbers, known.told_at), pipeline.partitioning);
  history.report.reason = advice.reason;
  history.is_scaling = advice.partitions != pipeline.partitioning.count;
  return history.is_scaling ? std::optional(advice) : std::nullopt;
}

void Autoscaler::apply(const Pipeline& pipeline, const ScalingAdvice& advice) {
  tenancy::Partitioning target = pipeline->partitioning;
  target.count = advice.partitions;
  services_.programs.scale(pipeline, target, advice.reason, [this, pipeline, advice](const Result<void>& scaled) {
    using Outcome = tenancy::AuditEntry::Outcome;
    const std::int64_t date = services_.clock.date();
    const std::string change =
        fmt::format("{} from {} to {} partitions: {}", scaled ? "scaled" : "failed to scale",
                    pipeline->partitioning.count, advice.partitions, scaled ? advice.reason : scaled.error().message());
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
