#pragma once
// The tasks of one version of a partitioned pipeline, as its merging task sees them.
#include <optional>

#include "engine/partition_task.h"
#include "hosting/cause.h"
#include "live/captured_tasks.h"

namespace varpulis::hosting {

struct TaskHealth {
  std::uint64_t displaced = 0;                  // tasks that do not run on their assigned workers
  Cause cause = {};                             // of the first of them
  std::uint64_t new_fallbacks = 0;              // since the previous check
  std::optional<std::int64_t> next_check = {};  // as Clock::now()
  std::optional<Error> failure = {};            // a task cannot be rebuilt; as runtime::task_failure()
};

/// The group and its links are used by one thread at a time.
class TaskGroup : public engine::TaskLinker {
 public:
  /// Detects failures and follows placement changes while the pipeline is idle. Called between steps.
  [[nodiscard]] virtual TaskHealth check() = 0;
  /// Between epochs, directly before a fork. Waits until remote tasks have begun their snapshots.
  [[nodiscard]] virtual live::CapturedTasks capture() = 0;
};

struct TaskSet {
  std::uint32_t count = 1;
  std::shared_ptr<TaskGroup> group = nullptr;  // null: the pipeline does not shuffle
};

}  // namespace varpulis::hosting
