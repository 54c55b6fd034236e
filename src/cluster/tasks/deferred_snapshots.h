#pragma once
#include <map>

#include "base/mutex.h"
#include "cluster/tasks/task_calls.h"
#include "live/engine_snapshot.h"

namespace varpulis::cluster {

/// The snapshots of one task that its caller has yet to read, by the sequence number of their call. Thread-safe.
class DeferredSnapshots {
 public:
  void add(std::uint64_t sequence, std::shared_ptr<live::EngineSnapshot> source);
  /// The first read waits for the serialization. The last one discards the snapshot, and so does an error.
  [[nodiscard]] Result<SnapshotChunk> read(std::uint64_t sequence, std::uint64_t offset);
  /// Also ends the reads that wait.
  void clear();

 private:
  struct Entry;

  [[nodiscard]] std::shared_ptr<Entry> find(std::uint64_t sequence);

  Mutex mutex_;
  std::map<std::uint64_t, std::shared_ptr<Entry>> entries_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
