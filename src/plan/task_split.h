#pragma once
// Which operators of a partitioned program run in the tasks, and which in the merging task (docs/adr/0038).
#include <string_view>
#include <vector>

#include "base/result.h"
#include "plan/plan.h"

namespace varpulis::plan {

/// A stream that runs in the tasks.
struct TaskStage {
  std::uint32_t rank = 0;
  std::uint32_t operators = 0;  // how many of its first operators run there
  bool is_cut = false;          // the merging task runs the remaining operators
  bool is_exported = false;     // the merging task needs its rows
  catalog::StateScope::CrossKey exchanges = catalog::StateScope::CrossKey::none;  // why it is in Division::exchanging
};

/// The part of one component that runs in the tasks.
struct TaskRegion {
  std::uint32_t parent = 0;       // in Plan::components
  Component component;            // the same stages as `stages`, and their division
  std::vector<TaskStage> stages;  // by ascending rank
  /// The ranks of the stages that the merging task runs before and after the tasks, ascending.
  std::vector<std::uint32_t> front, back;

  /// Null: the stream runs in the merging task.
  [[nodiscard]] const TaskStage* find(std::uint32_t rank) const;
  /// The merging task has to interleave its deadlines with those of the tasks.
  [[nodiscard]] bool is_traced() const { return component.stepped && !back.empty(); }
};

struct TaskSplit {
  std::vector<TaskRegion> regions;           // none: the program cannot be partitioned
  std::vector<PartitionObstacle> obstacles;  // why whole streams stay in the merging task; their readers are not listed
};

[[nodiscard]] TaskSplit task_split(const Plan& plan);

/// The keys of all regions, each once.
[[nodiscard]] std::vector<ShardKey> task_keys(const TaskSplit& split);

/// Whether only the order of delayed rows keeps all streams out of the tasks. Release 0.4 partitioned such programs, so
/// a partitioned pipeline accepts them.
[[nodiscard]] bool runs_in_merging_task_alone(const Plan& plan);

/// Checks that the program can run as partitioned tasks and one merging task. A `partition_key` that is not empty must
/// be a key of the tasks. The error names the operator that prevents it, and a rewrite.
[[nodiscard]] Result<void> check_task_split(const Plan& plan, std::string_view partition_key);

}  // namespace varpulis::plan
