#pragma once
// Tasks of partitioned pipelines that run in this process.
#include <mutex>

#include "base/assert.h"
#include "hosting/task_group.h"
#include "hosting/work_queue.h"

namespace varpulis::hosting {

/// Pipelines block on tasks, so tasks never share their threads. The threads start on first use. Thread-safe.
class TaskPool {
 public:
  /// One tenant uses at most `threads`; one more is reserved for the others.
  explicit TaskPool(std::size_t threads) : threads_(threads) {}

  void run(std::string_view tenant, std::function<void()> work);

 private:
  const std::size_t threads_;
  std::once_flag started_;
  std::optional<WorkQueue> queue_;
};

/// Aborts on an error: a link has no other copy of its task. The pipeline then recovers from its journal.
template <typename T>
T value_or_abort(Result<T> result) {
  if (!result) assertion_failed(result.error().message().c_str(), __FILE__, __LINE__);
  return std::move(*result);
}

class LocalTask final : public engine::TaskLink {
 public:
  /// `pool` outlives the task. Without one, send() runs the request.
  LocalTask(std::unique_ptr<engine::PartitionTask> task, TaskPool* pool, std::string tenant)
      : task_(std::move(task)), pool_(pool), tenant_(std::move(tenant)) {}
  /// Waits for the request that is running.
  ~LocalTask() override;
  LocalTask(const LocalTask&) = delete;
  LocalTask& operator=(const LocalTask&) = delete;

  void send(std::string request) override;
  [[nodiscard]] std::string receive() override;
  /// None while a reply is outstanding, or in the middle of an epoch.
  [[nodiscard]] std::optional<std::string> snapshot();

 private:
  void handle_requests();

  const std::unique_ptr<engine::PartitionTask> task_;
  TaskPool* const pool_;
  const std::string tenant_;
  Mutex mutex_;
  std::condition_variable replied_;
  std::deque<std::string> requests_ VARPULIS_GUARDED_BY(mutex_);
  std::deque<std::string> replies_ VARPULIS_GUARDED_BY(mutex_);
  bool is_running_ VARPULIS_GUARDED_BY(mutex_) = false;
};

/// The tasks of a pipeline on a single server. `pool` outlives them.
[[nodiscard]] std::shared_ptr<TaskGroup> local_task_group(TaskPool& pool, std::string tenant);

}  // namespace varpulis::hosting
