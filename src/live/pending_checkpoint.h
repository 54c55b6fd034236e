#pragma once
#include <future>

#include "live/engine_snapshot.h"

namespace varpulis::live {

/// A checkpoint that is being written in the background.
class PendingCheckpoint {
 public:
  /// By a process alone.
  explicit PendingCheckpoint(os::SnapshotProcess process) : process_(std::move(process)) {}
  /// By a thread. `snapshot` is null if the state is already serialized.
  PendingCheckpoint(std::future<Result<void>> written, std::shared_ptr<EngineSnapshot> snapshot)
      : written_(std::move(written)), snapshot_(std::move(snapshot)) {}
  ~PendingCheckpoint() {
    if (snapshot_) snapshot_->cancel();
    if (written_.valid()) written_.wait();
  }
  PendingCheckpoint(const PendingCheckpoint&) = delete;
  PendingCheckpoint& operator=(const PendingCheckpoint&) = delete;

  /// Whether its end wakes nobody.
  [[nodiscard]] bool needs_polling() const { return process_.has_value(); }
  /// None: it is still being written.
  [[nodiscard]] std::optional<Result<void>> result() {
    if (process_) return process_->result();
    if (written_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return std::nullopt;
    return written_.get();
  }
  /// Waits for the result, which a newer checkpoint will replace. An incomplete snapshot is cancelled.
  [[nodiscard]] Result<void> supersede() {
    if (snapshot_) snapshot_->cancel();
    return process_ ? process_->wait() : written_.get();
  }
  /// Whether the snapshot failed and not the store, so that a checkpoint without a snapshot can succeed.
  [[nodiscard]] bool has_lost_snapshot(const Error& error) const {
    return process_ ? error.code() == ErrorCode::unavailable : snapshot_ && snapshot_->has_failed();
  }

 private:
  std::optional<os::SnapshotProcess> process_;
  std::future<Result<void>> written_;
  std::shared_ptr<EngineSnapshot> snapshot_;
};

}  // namespace varpulis::live
