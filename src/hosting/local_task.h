#pragma once
// Tasks of partitioned pipelines that run in this process.
#include <mutex>

#include "hosting/task_group.h"
#include "hosting/work_queue.h"

namespace varpulis::hosting {

/// Pipelines block on tasks, so tasks never share their threads. The threads start on first use. Thread-safe.
class TaskPool {
 public:
  /// One tenant uses at most `threads`; one more is reserved for the others.
  explicit TaskPool(std::size_t threads) : threads_(threads) {}

  void run(std::string_view tenant, std::function<void()> work);
  /// In a forked process, which lacks the threads: tasks run on the calling thread from now on.
  void detach() { is_detached_ = true; }
  [[nodiscard]] bool is_detached() const { return is_detached_; }

 private:
  const std::size_t threads_;
  bool is_detached_ = false;
  std::once_flag started_;
  std::optional<WorkQueue> queue_;
};

class LocalTask final : public engine::TaskLink {
 public:
  /// `pool` outlives the task. Without one, send() runs the request.
  /// If `task` is an error, or once it has rejected a request, that error is the reply to every request.
  LocalTask(Result<std::unique_ptr<engine::PartitionTask>> task, TaskPool* pool, std::string tenant)
      : task_(std::move(task)), pool_(pool), tenant_(std::move(tenant)) {}
  /// Waits for the request that is running.
  ~LocalTask() override;
  LocalTask(const LocalTask&) = delete;
  LocalTask& operator=(const LocalTask&) = delete;

  void send(std::string request) override;
  [[nodiscard]] Result<std::string> receive() override;
  /// None while a reply is outstanding, in the middle of an epoch, or after an error.
  [[nodiscard]] std::optional<std::string> snapshot();

 private:
  void handle_requests();

  Result<std::unique_ptr<engine::PartitionTask>> task_;
  TaskPool* const pool_;
  const std::string tenant_;
  Mutex mutex_;
  std::condition_variable replied_;
  std::deque<std::string> requests_ VARPULIS_GUARDED_BY(mutex_);
  std::deque<Result<std::string>> replies_ VARPULIS_GUARDED_BY(mutex_);
  bool is_running_ VARPULIS_GUARDED_BY(mutex_) = false;
};

/// The tasks of a pipeline on a single server. `pool` outlives them.
[[nodiscard]] std::shared_ptr<TaskGroup> local_task_group(TaskPool& pool, std::string tenant);

}  // namespace varpulis::hosting
