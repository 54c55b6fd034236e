#pragma once
// The upstream backup of a remote task: its last snapshot and the requests that it has answered since.
#include <functional>
#include <string>
#include <vector>

#include "os/file.h"

namespace varpulis::cluster {

struct TaskLogOptions {
  std::uint64_t bytes_min = 1U << 20U;         // a shorter log is not worth a snapshot
  std::uint64_t memory_bytes_max = 2U << 20U;  // further entries spill to an unnamed file
  std::string spill_directory = {};            // empty: everything stays in memory
};

/// Not durable: after a crash, the pipeline's own checkpoint and journal rebuild all tasks.
class TaskLog {
 public:
  /// `warn` reports that spilling failed, in which case the entries stay in memory.
  TaskLog(TaskLogOptions options, std::function<void(std::string_view)> warn)
      : options_(std::move(options)), warn_(std::move(warn)) {}

  /// Discards all requests.
  void reset(std::string snapshot);
  void append(std::string request, std::size_t reply_bytes);
  /// The log has outgrown twice the snapshot, which bounds both its size and the cost of snapshots.
  [[nodiscard]] bool needs_snapshot() const {
    return replay_cost_ >= std::max<std::uint64_t>(options_.bytes_min, 2 * snapshot_.size);
  }

  [[nodiscard]] std::size_t size() const { return requests_.size(); }
  [[nodiscard]] Result<std::string> snapshot() const { return read(snapshot_); }
  [[nodiscard]] Result<std::string> request(std::size_t index) const { return read(requests_[index]); }

 private:
  struct Entry {
    std::size_t size = 0;
    std::string bytes = {};  // empty if it is in the file
    std::uint64_t offset = 0;
  };

  [[nodiscard]] Entry store(std::string bytes);
  [[nodiscard]] std::error_code spill(std::string_view bytes);
  [[nodiscard]] Result<std::string> read(const Entry& entry) const;

  const TaskLogOptions options_;
  const std::function<void(std::string_view)> warn_;
  Entry snapshot_;
  std::vector<Entry> requests_;
  os::File file_;
  std::uint64_t memory_bytes_ = 0, file_bytes_ = 0, replay_cost_ = 0;
  bool has_warned_ = false;
};

}  // namespace varpulis::cluster
