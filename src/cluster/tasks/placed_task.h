#pragma once
// One task of a partitioned pipeline: runs it on its assigned worker if possible, and otherwise in this process.
#include "cluster/tasks/task_session.h"
#include "hosting/local_task.h"

namespace varpulis::cluster {

class PlacedTask {
 public:
  /// `definition` lacks the members that `spec` has. `responded` is as for TaskSession.
  PlacedTask(TaskClient& client, const std::string& pipeline, TaskDefinition definition, engine::TaskSpec spec,
             std::shared_ptr<Signal> responded);

  void send(std::string request);
  /// None: the reply has not arrived yet. Waits only for a task in this process.
  [[nodiscard]] std::optional<Result<std::string>> take_reply();
  /// Processes responses, timeouts and placement changes. Never waits for the network.
  void poll();
  void report_to(hosting::TaskHealth& health);

  /// Between epochs: while this is set, poll() asks a remote task for a snapshot.
  void set_capturing(bool is_capturing) { channel_.is_capturing = is_capturing; }
  /// A snapshot process could save the task: it runs in this process, or has a remote_snapshot().
  [[nodiscard]] bool is_captured() const { return local_ || remote_snapshot(); }
  [[nodiscard]] live::CapturedTasks::Fetch remote_snapshot() const {
    return session_ && !local_ ? session_->current_snapshot() : nullptr;
  }
  /// In a snapshot process: the next request, which is `save`, is answered from the snapshot.
  void detach(std::string snapshot) { detached_ = std::move(snapshot); }

 private:
  void follow_placement(std::int64_t now);
  [[nodiscard]] Result<std::unique_ptr<engine::PartitionTask>> rebuild() const;
  void run_locally();
  void hand_over();
  void fall_back(const Error& cause);
  void set_displaced(const std::string& worker, std::string_view reason);

  TaskClient& client_;
  const std::string id_;
  const engine::TaskSpec spec_;
  const std::shared_ptr<Signal> responded_;
  TaskChannel channel_;
  std::optional<hosting::LocalTask> local_;  // while it exists, the log is empty and the session only probes
  std::optional<TaskSession> session_;
  std::optional<Error> failure_;  // of rebuild()
  std::optional<std::string> detached_;

  std::int64_t next_lookup_ = INT64_MIN;
  std::int64_t placed_at_;  // when the task last had a worker
  TaskAddress failed_address_;
  std::int64_t retry_at_ = 0, backoff_ = 0;
  hosting::Cause displacement_;
  std::uint64_t new_fallbacks_ = 0;
};

}  // namespace varpulis::cluster
