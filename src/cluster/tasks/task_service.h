#pragma once
// Runs tasks for the partitioned pipelines of other workers.
#include <map>

#include "base/mutex.h"
#include "cluster/scheduler.h"
#include "cluster/tasks/task_calls.h"
#include "hosting/memory_budget.h"
#include "plan/plan.h"

namespace varpulis::cluster {

/// A session may be dropped at any time, because its caller can rebuild it. Thread-safe; only stop() waits.
class TaskService {
 public:
  static constexpr std::int64_t session_timeout = ns_per_minute;
  static constexpr std::size_t sessions_max = 16'384;

  struct Options {
    std::string release;
    std::function<Result<std::shared_ptr<const plan::Plan>>(const TaskDefinition& task)> compile;
    /// Runs `work` on a thread that never waits for a pipeline.
    std::function<void(std::string_view tenant, std::function<void()> work)> run;
    std::function<void(std::string_view message)> warn = [](std::string_view /*message*/) {};
  };
  /// `scheduler` and `memory` outlive the service.
  TaskService(Scheduler& scheduler, hosting::MemoryBudget& memory, Options options)
      : scheduler_(scheduler), memory_(memory), options_(std::move(options)) {}

  /// Handles the calls of task_calls.h, as CallService::serve().
  [[nodiscard]] bool serve(std::string_view name, std::string_view bytes,
                           const std::function<void(std::string)>& reply);
  /// Expires sessions and applies the decisions of the memory budget. Called periodically.
  void maintain();
  /// Rejects further calls, and waits for those in progress.
  void stop();
  [[nodiscard]] std::size_t sessions() const;

 private:
  struct Session;
  using SessionPtr = std::shared_ptr<Session>;

  void answer(RunTaskCall call, const Done<TaskReplies>& done);
  void answer(const ReadTaskSnapshotCall& call, const Done<SnapshotChunk>& done);
  void answer(const PingTaskCall& call, const Done<PingTaskCall::Answer>& done);
  void answer(const CloseTaskCall& call, const Done<Nothing>& done);
  [[nodiscard]] Result<SessionPtr> session_for(const RunTaskCall& call) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<PingTaskCall::Answer> renew(const PingTaskCall& call);
  [[nodiscard]] Result<void> admit(const std::string& release) const VARPULIS_REQUIRES(mutex_);
  /// The jobs of a session run one at a time, in order.
  void enqueue(const SessionPtr& session, std::function<void(Session&)> job) VARPULIS_REQUIRES(mutex_);
  void run_jobs(SessionPtr session);
  [[nodiscard]] Result<TaskReplies> run_once(Session& session, const RunTaskCall& call);
  [[nodiscard]] Result<TaskReplies> execute(Session& session, const RunTaskCall& call);

  Scheduler& scheduler_;
  hosting::MemoryBudget& memory_;
  const Options options_;
  std::atomic<std::size_t> running_ = 0;  // calls of run_jobs(), and reads of snapshots
  mutable Mutex mutex_;
  std::map<std::string, SessionPtr> sessions_ VARPULIS_GUARDED_BY(mutex_);
  bool is_stopped_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace varpulis::cluster
