#pragma once
#include <atomic>

#include "engine/engine.h"
#include "engine/partition_task.h"
#include "live/captured_tasks.h"
#include "os/snapshot_process.h"
#include "state/saved_state.h"

namespace varpulis::live {

/// The state of an engine or a task between two epochs, which another thread can save while it continues (ADR 0061).
class EngineSnapshot {
 public:
  struct Options {
    /// As in os::SnapshotProcess::Receiver.
    std::function<Result<void>(std::uint64_t copied_bytes)> check_memory;
    /// Called at the end of save() or read(), on its thread.
    std::function<void(const Result<void>& result)> on_end;
  };

  /// The engine must have no threads. Errors: those of os::SnapshotProcess::begin().
  [[nodiscard]] static Result<std::shared_ptr<EngineSnapshot>> take(const engine::Engine& engine, Options options,
                                                                    CapturedTasks tasks = {});
  [[nodiscard]] static Result<std::shared_ptr<EngineSnapshot>> take(const engine::PartitionTask& task, Options options);
  EngineSnapshot(os::SnapshotProcess process, Options options, std::vector<CapturedTasks::Fetch> remote = {})
      : process_(std::move(process)), options_(std::move(options)), remote_(std::move(remote)) {}

  /// Writes what Engine::save() would have written. Once, on any thread. After an error, discard what `to` has.
  [[nodiscard]] Result<void> save(state::SavedStateWriter& to);
  /// Likewise for a task: what PartitionTask::snapshot() would have returned.
  [[nodiscard]] Result<std::string> read();
  /// Makes both fail soon, with `cancelled`. Any thread.
  void cancel() { is_cancelled_ = true; }
  [[nodiscard]] bool has_failed() const { return has_failed_; }

 private:
  [[nodiscard]] Result<std::string> receive(const os::SnapshotProcess::Write& write);
  [[nodiscard]] Result<void> end(Result<void> result);

  os::SnapshotProcess process_;
  const Options options_;
  std::vector<CapturedTasks::Fetch> remote_;
  std::atomic<bool> is_cancelled_ = false, has_failed_ = false;
};

}  // namespace varpulis::live
