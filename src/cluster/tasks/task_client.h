#pragma once
// Connects the partitioned pipelines of a worker to their tasks (docs/adr/0037).
#include <atomic>

#include "cluster/link.h"
#include "cluster/tasks/task_log.h"
#include "hosting/task_group.h"

namespace varpulis::hosting {
class TaskPool;
}

namespace varpulis::cluster {

struct Located;

/// The worker process to which a task is assigned.
struct TaskAddress {
  std::string worker = {};
  Endpoint endpoint = {};

  bool operator==(const TaskAddress&) const = default;
};

/// None if the task has no worker, or a silent one.
[[nodiscard]] std::optional<TaskAddress> task_address(const std::optional<Located>& located);

/// Thread-safe. The client and everything that it refers to outlive its groups.
class TaskClient {
 public:
  struct Parts {
    Scheduler& scheduler;
    Link& link;
    hosting::TaskPool* pool = nullptr;  // as for hosting::LocalTask
    std::string worker;                 // the id of this worker
    std::string process;                // unique among all starts of all workers
    std::string release;
    /// By hosting::task_id(). The result may be stale.
    std::function<std::optional<TaskAddress>(const std::string& task)> locate;
    std::function<void(std::string_view message)> warn;
    TaskLogOptions log = {};
    std::size_t replay_bytes_max = 4U << 20U;  // per call
  };
  explicit TaskClient(Parts parts) : parts_(std::move(parts)) {}

  [[nodiscard]] std::shared_ptr<hosting::TaskGroup> group_for(const hosting::Assignment& pipeline);

  [[nodiscard]] const Parts& parts() const { return parts_; }
  [[nodiscard]] std::string next_session_id() { return parts_.process + "/" + std::to_string(++sessions_); }

 private:
  const Parts parts_;
  std::atomic<std::uint64_t> sessions_ = 0;
};

}  // namespace varpulis::cluster
