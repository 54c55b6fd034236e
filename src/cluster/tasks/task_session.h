#pragma once
// The caller's side of one session: replays the log, sends requests, retries, and detects failures.
#include <deque>

#include "cluster/tasks/snapshot_download.h"
#include "cluster/tasks/task_calls.h"
#include "cluster/tasks/task_client.h"

namespace varpulis::cluster {

/// The part of a task that outlives its sessions.
struct TaskChannel {
  TaskDefinition definition;
  TaskLog log;
  std::deque<std::string> requests = {};  // not answered yet
  std::deque<std::string> replies = {};   // not delivered yet
  bool is_capturing = false;              // a checkpoint waits for TaskSession::current_snapshot()
};

/// Never waits. Until open(), it only probes the worker.
class TaskSession {
 public:
  /// `client` and `channel` outlive the session. `responded` is raised when poll() has work.
  TaskSession(TaskClient& client, TaskChannel& channel, TaskAddress address, std::shared_ptr<Signal> responded)
      : parts_(client.parts()),
        channel_(channel),
        id_(client.next_session_id()),
        address_(std::move(address)),
        responded_(std::move(responded)) {}
  ~TaskSession();
  TaskSession(const TaskSession&) = delete;
  TaskSession& operator=(const TaskSession&) = delete;

  /// Rebuilds the task from the channel's log, starting with the next poll().
  void open() { is_open_ = true; }
  /// After an error the session must be destroyed. The channel remains consistent.
  [[nodiscard]] Result<void> poll(std::int64_t now);

  [[nodiscard]] const TaskAddress& address() const { return address_; }
  [[nodiscard]] bool has_responded() const { return has_responded_; }
  /// The worker has the task's current state.
  [[nodiscard]] bool is_established() const { return sequence_ > 0 && replayed_ == channel_.log.end(); }
  /// Fetches the state after the last request. Null: no such snapshot has begun.
  [[nodiscard]] live::CapturedTasks::Fetch current_snapshot() const;

 private:
  template <typename Call>
  struct Response {
    std::optional<Result<typename Call::Answer>> result;
    std::atomic<bool> is_ready = false;
  };

  template <typename Call>
  [[nodiscard]] std::shared_ptr<Response<Call>> start(const Call& call);
  [[nodiscard]] Result<void> start_call(std::int64_t now);
  [[nodiscard]] Result<void> finish_call(std::int64_t now);
  [[nodiscard]] bool lacks_capture() const { return channel_.is_capturing && !current_snapshot(); }
  [[nodiscard]] Result<void> take_snapshot(const TaskReplies& response);
  void finish_downloads();
  [[nodiscard]] Result<void> finish_ping(std::int64_t now);
  [[nodiscard]] Result<void> check_liveness(std::int64_t now);
  void note_progress(std::int64_t now);

  const TaskClient::Parts& parts_;
  TaskChannel& channel_;
  const std::string id_;
  const TaskAddress address_;
  const std::shared_ptr<Signal> responded_;
  bool is_open_ = false, has_responded_ = false;
  std::uint64_t sequence_ = 0;
  std::uint64_t replayed_ = 0;  // the position in the log that the worker has reached

  std::deque<SnapshotDownload> downloads_;  // the oldest first
  bool has_download_failed_ = false;        // the next snapshot is not deferred, so that the log stays bounded

  std::optional<RunTaskCall> call_;  // in flight
  std::shared_ptr<Response<RunTaskCall>> response_;
  bool is_retry_ = false;
  std::uint64_t call_bytes_ = 0, state_bytes_ = 0;

  std::shared_ptr<Response<PingTaskCall>> ping_;
  std::int64_t next_ping_ = INT64_MIN;
  std::optional<std::int64_t> suspected_since_;  // the first ping after the last progress
};

}  // namespace varpulis::cluster
