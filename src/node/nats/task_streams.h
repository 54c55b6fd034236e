#pragma once
// Chooses and creates the task streams, which hold the journals of independent tasks (ADR 0063).
//
// A stream is created before a placement names it. If it is missing while a pipeline uses it, its data is lost, and it is
// not created again: the tasks would restart with empty state.
#include <set>

#include "node/nats/cluster_storage.h"
#include "tenancy/contents.h"

namespace varpulis::node {

/// The names of the tasks whose journals are in this stream, without removed ones. Cost: all placements.
[[nodiscard]] std::vector<std::string> tasks_in_stream(const tenancy::Contents& contents, std::uint32_t stream);
/// The task streams that placements name. Cost: all placements.
[[nodiscard]] std::set<std::uint32_t> placed_task_streams(const tenancy::Contents& contents);
/// Derives the settings of a task stream from those of stream 0.
[[nodiscard]] cluster::JetStream::Settings task_stream_settings(const ClusterStorage& storage,
                                                                cluster::JetStream::Settings first);

/// Thread-safe.
class TaskStreams {
 public:
  using IsUsed = std::function<bool(std::uint32_t stream)>;

  /// `storage` outlives it.
  TaskStreams(ClusterStorage& storage, std::function<void(const std::string& message)> warn)
      : storage_(storage), warn_(std::move(warn)) {}

  /// A working stream for the task with this program number; 0, with a warning, if NATS provides none. Blocks.
  [[nodiscard]] std::uint32_t choose(std::uint32_t program_number, const IsUsed& is_used);
  /// All task streams that choose() has returned.
  [[nodiscard]] std::set<std::uint32_t> chosen() const;

 private:
  [[nodiscard]] Result<void> prepare(std::uint32_t number, const IsUsed& is_used);

  ClusterStorage& storage_;
  const std::function<void(const std::string& message)> warn_;
  mutable Mutex mutex_;
  std::set<std::uint32_t> chosen_ VARPULIS_GUARDED_BY(mutex_);
  std::int64_t retries_at_ VARPULIS_GUARDED_BY(mutex_) =
      INT64_MIN;  // so that only one task of a pipeline waits in vain
};

}  // namespace varpulis::node
