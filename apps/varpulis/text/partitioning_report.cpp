#include "apps/varpulis/text/partitioning_report.h"

#include <algorithm>

#include <fmt/format.h>

#include "live/source_partitions.h"
#include "plan/partitioning.h"
#include "plan/task_split.h"

namespace varpulis::app {
namespace {

std::string stream_placement(const plan::Plan& plan, const plan::TaskSplit& split) {
  std::vector<const plan::TaskStage*> in_tasks(plan.stages.size());
  for (const plan::TaskRegion& region : split.regions) {
    for (const plan::TaskStage& stage : region.stages) in_tasks[stage.rank] = &stage;
  }
  std::vector<std::string> tasks, merging;
  for (const plan::Stage& stage : plan.stages) {
    const plan::TaskStage* const own = in_tasks[stage.rank];
    if (own == nullptr || own->operators == stage.operators.size()) {
      (own == nullptr ? merging : tasks).push_back(stage.name);
      continue;
    }
    tasks.push_back(fmt::format("{} (before .{})", stage.name, stage.operators[own->operators].name));
    merging.push_back(fmt::format("{} (from .{})", stage.name, stage.operators[own->operators].name));
  }
  std::string out = fmt::format("   Tasks:      {}\n", fmt::join(tasks, ", "));
  if (!merging.empty()) out += fmt::format("   Merging:    {}\n", fmt::join(merging, ", "));
  return out;
}

}  // namespace

std::string partitioning_report(const engine::Compilation& compilation) {
  const plan::TaskSplit split = plan::task_split(*compilation.plan);
  std::string out = "Cannot be partitioned\n";
  if (!split.regions.empty()) {
    const std::string keys = plan::input_keys_text(*compilation.plan, plan::task_keys(split));
    out = fmt::format("Can be partitioned\n   Key:        {}\n{}", keys.empty() ? "any (no keyed state)" : keys,
                      stream_placement(*compilation.plan, split));
  }
  if (plan::runs_in_merging_task_alone(*compilation.plan))
    out += "   Note:       a partitioned pipeline accepts the program, but runs all of it in the merging task\n";
  for (const plan::PartitionObstacle& obstacle : split.obstacles) {
    std::string location;
    if (obstacle.at) {
      const vpl::Position place = compilation.sources.position(obstacle.at->file, obstacle.at->begin);
      location = fmt::format("{}:{}:{}: ", compilation.sources.name(obstacle.at->file), place.line, place.column);
    }
    out += fmt::format("   Cause:      {}{}\n   Hint:       {}\n", location, obstacle.reason, obstacle.hint);
  }
  if (const Result<live::IndependentInput> input = live::independent_input(*compilation.plan, 2))
    out += "Can run as independent tasks\n";
  else if (!split.regions.empty())
    out += fmt::format("Cannot run as independent tasks\n   {}\n", input.error().message());
  return out;
}

}  // namespace varpulis::app
