#pragma once
#include <atomic>

#include "engine/engine.h"
#include "os/snapshot_process.h"
#include "state/saved_state.h"

namespace varpulis::live {

/// An engine's state between two epochs, which another thread can save while the engine continues (ADR 0061).
class EngineSnapshot {
 public:
  struct Options {
    /// As in os::SnapshotProcess::Receiver.
    std::function<Result<void>(std::uint64_t copied_bytes)> check_memory;
    /// Called at the end of save(), on its thread.
    std::function<void(const Result<void>& result)> on_end;
  };

  /// The engine must have no threads and no tasks. Errors: those of os::SnapshotProcess::begin().
  [[nodiscard]] static Result<std::shared_ptr<EngineSnapshot>> take(const engine::Engine& engine, Options options);
  EngineSnapshot(os::SnapshotProcess process, Options options)
      : process_(std::move(process)), options_(std::move(options)) {}

  /// Writes what Engine::save() would have written. Once, on any thread. After an error, discard what `to` has.
  [[nodiscard]] Result<void> save(state::SavedStateWriter& to);
  /// Makes save() fail soon, with `cancelled`. Any thread.
  void cancel() { is_cancelled_ = true; }
  [[nodiscard]] bool has_failed() const { return has_failed_; }

 private:
  os::SnapshotProcess process_;
  const Options options_;
  std::atomic<bool> is_cancelled_ = false, has_failed_ = false;
};

}  // namespace varpulis::live
