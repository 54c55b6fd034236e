#pragma once
#include <future>

#include "cluster/tasks/task_calls.h"
#include "cluster/tasks/task_client.h"

namespace varpulis::cluster {

/// Reads a deferred snapshot from a task's worker, on a thread of its own.
class SnapshotDownload {
 public:
  /// `call` names the snapshot, which is the state at the end of `log`. `parts` outlives the download.
  SnapshotDownload(const TaskClient::Parts& parts, TaskAddress address, ReadTaskSnapshotCall call, TaskLog& log);
  /// An incomplete download fails.
  ~SnapshotDownload();
  SnapshotDownload(const SnapshotDownload&) = delete;
  SnapshotDownload& operator=(const SnapshotDownload&) = delete;

  /// In the log.
  [[nodiscard]] std::uint64_t position() const { return position_; }
  /// None: still running.
  [[nodiscard]] std::optional<Result<TaskLog::Snapshot>> result() const;
  /// It may outlive the download.
  [[nodiscard]] live::CapturedTasks::Fetch fetch() const;

 private:
  [[nodiscard]] Result<void> read(ReadTaskSnapshotCall call, SpillBuffer& into) const;

  const TaskClient::Parts& parts_;
  const TaskAddress address_;
  const std::uint64_t position_;
  std::atomic<bool> is_cancelled_ = false;
  std::shared_future<Result<TaskLog::Snapshot>> result_;
};

}  // namespace varpulis::cluster
