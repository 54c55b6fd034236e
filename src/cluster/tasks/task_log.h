#pragma once
// The upstream backup of a remote task: its last snapshot and the requests that it has answered since.
#include <deque>
#include <memory>

#include "cluster/tasks/spill_buffer.h"

namespace varpulis::cluster {

struct TaskLogOptions {
  std::uint64_t bytes_min = 1U << 20U;         // a shorter log is not worth a snapshot
  std::uint64_t memory_bytes_max = 1U << 20U;  // for the snapshot, and for the requests; more spills to a file
  std::string spill_directory = {};            // empty: everything stays in memory
};

/// Not durable: after a crash, the pipeline's own checkpoint and journal rebuild all tasks.
class TaskLog {
 public:
  using Snapshot = std::shared_ptr<const SpillBuffer>;

  /// `warn` reports, on any thread, that spilling failed, in which case the entries stay in memory.
  TaskLog(TaskLogOptions options, std::function<void(std::string_view)> warn);

  void append(std::string_view request, std::size_t reply_bytes);
  /// The log has outgrown twice the snapshot, which bounds both its size and the cost of snapshots.
  [[nodiscard]] bool needs_snapshot() const { return replay_cost_ >= std::max(bytes_min_, 2 * snapshot_->size()); }
  /// An empty buffer for the snapshot at end(). Later requests are stored apart, so that compact() copies nothing.
  [[nodiscard]] std::shared_ptr<SpillBuffer> begin_snapshot();
  /// Replaces the requests before `position` by the snapshot, unless a newer one has done so.
  void compact(std::uint64_t position, Snapshot snapshot);
  /// Replaces all requests.
  void reset(std::string_view snapshot);

  /// The positions of the requests after the snapshot. A request keeps its position.
  [[nodiscard]] std::uint64_t begin() const { return begin_; }
  [[nodiscard]] std::uint64_t end() const { return begin_ + requests_.size(); }
  [[nodiscard]] const Snapshot& snapshot() const { return snapshot_; }
  [[nodiscard]] Result<std::string> request(std::uint64_t position) const;

 private:
  struct Entry {
    std::shared_ptr<const SpillBuffer> buffer;
    std::uint64_t offset = 0, size = 0, replay_cost = 0;
  };

  const std::uint64_t bytes_min_;
  SpillBuffer::Options buffer_options_;
  Snapshot snapshot_;
  std::shared_ptr<SpillBuffer> newest_;  // takes the next request
  std::deque<Entry> requests_;
  std::uint64_t begin_ = 0, replay_cost_ = 0;
};

}  // namespace varpulis::cluster
