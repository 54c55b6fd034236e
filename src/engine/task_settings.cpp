#include "engine/task_settings.h"

#include <fmt/format.h>

#include "data/fingerprint.h"
#include "plan/time_marks.h"
#include "runtime/budget_pools.h"
#include "runtime/tasks/messages.h"

namespace varpulis::engine {
namespace {

/// Covers what the tasks run, without file paths and credentials, which may differ between workers.
std::string task_plan_fingerprint(const plan::Plan& plan) {
  runtime::WireWriter wire;
  wire.item(plan.stages.size());
  wire.item(plan.fast_paths);
  const plan::TaskSplit split = plan::task_split(plan);
  std::size_t pooled_shares = 0;
  for (const plan::TaskRegion& region : split.regions) {
    for (const plan::TaskStage& own : region.stages) {
      const plan::Stage& stage = plan.stages[own.rank];
      wire.item(own.rank);
      wire.item(own.operators);
      wire.item(own.is_exported);
      wire.item(stage.name);
      wire.item(stage.version);
      for (const catalog::BoundOperator& each : stage.operators) {
        const catalog::PatternPtr pattern = each.spec->pattern();
        wire.item(each.name);
        wire.item(each.spec->state_version());
        wire.item(pattern && pattern->records_matches);
        // Earlier releases give each task the whole budget, so their replay of a task would evict other keys.
        if (const std::size_t shares = each.spec->budget_shares(); shares > 0) wire.item(shares);
        pooled_shares += each.spec->budget_shares();
      }
    }
  }
  // The same holds for releases that divide the budget equally.
  if (pooled_shares > 1) wire.item(runtime::positions_in_progress_max(plan));
  return data::fingerprint(wire.take());
}

template <typename Wire, typename Options>
void transfer_task_options(Wire& wire, Options& options) {
  wire.item(options.seed);
  wire.item(options.function_limits.fuel);
  wire.item(options.function_limits.recursion_depth);
  wire.item(options.matches_max);
  wire.item(options.state_max);
  wire.item(options.memory_budget);
  wire.item(options.idle_timeout);
}

}  // namespace

std::string task_settings(const plan::Plan& plan, const runtime::GraphOptions& options) {
  runtime::WireWriter wire;
  wire.item(runtime::task_protocol_version);
  wire.item(task_plan_fingerprint(plan));
  transfer_task_options(wire, options);
  const std::vector<std::string> marked = plan::time_marked_types(plan);
  wire.item(marked.size());
  for (const std::string& type : marked) wire.item(type);
  if (options.max_delay > 0) wire.item(options.max_delay);  // earlier releases can read the settings without it
  return wire.take();
}

Result<TaskSettings> parse_task_settings(const plan::Plan& plan, std::string_view settings) {
  runtime::WireNames known;
  runtime::WireReader wire(settings, known);
  std::uint64_t version = 0;
  wire.item(version);
  if (version != runtime::task_protocol_version) {
    return Error(ErrorCode::version_mismatch,
                 fmt::format("the pipeline uses task protocol {}, but this worker uses {}. Hint: run the same release "
                             "on all workers",
                             version, runtime::task_protocol_version));
  }
  std::string fingerprint;
  TaskSettings parsed;
  wire.item(fingerprint);
  transfer_task_options(wire, parsed.options);
  parsed.time_marked_types.resize(wire.count());
  for (std::string& type : parsed.time_marked_types) wire.item(type);
  if (!wire.is_complete()) wire.item(parsed.options.max_delay);
  if (!wire.is_complete() || parsed.options.max_delay < 0)
    return runtime::corrupt_task_message("its settings cannot be decoded");
  if (fingerprint != task_plan_fingerprint(plan)) {
    return Error(ErrorCode::version_mismatch,
                 "this worker compiled a different plan than the pipeline's merging task. Hint: run all workers with "
                 "the same release, options and imported files");
  }
  return parsed;
}

}  // namespace varpulis::engine
