#pragma once
#include <future>

#include "live/engine_snapshot.h"
#include "os/free_memory.h"

namespace varpulis::live {

/// A checkpoint that is being written in the background.
class PendingCheckpoint {
 public:
  /// By a process alone.
  explicit PendingCheckpoint(os::SnapshotProcess process) : process_(std::move(process)), is_forked_(true) {}
  /// By a thread. `snapshot` is null if the state is already serialized.
  PendingCheckpoint(std::future<Result<void>> written, std::shared_ptr<EngineSnapshot> snapshot)
      : written_(std::move(written)), snapshot_(std::move(snapshot)) {}
  ~PendingCheckpoint() {
    if (snapshot_) snapshot_->cancel();
    if (written_.valid()) written_.wait();
  }
  PendingCheckpoint(const PendingCheckpoint&) = delete;
  PendingCheckpoint& operator=(const PendingCheckpoint&) = delete;

  /// Fails unless the free memory suffices for a process that has copied so much. The next epoch may copy as much again.
  [[nodiscard]] static Result<void> check_free_memory(std::uint64_t copied_bytes) {
    constexpr std::uint64_t reserve_bytes = 16U << 20U, growth_bytes_max = 256U << 20U;
    const std::optional<std::uint64_t> free = os::free_memory();
    if (!free || *free >= reserve_bytes + std::min(copied_bytes, growth_bytes_max)) return {};
    return Error(
        ErrorCode::unavailable,
        fmt::format(
            "only {} MB of memory are free{}. Hint: raise the memory limit, or reduce the program's state",
            *free >> 20U,
            copied_bytes == 0 ? "" : fmt::format(" after the snapshot process copied {} MB", copied_bytes >> 20U)));
  }

  /// Whether its end wakes nobody.
  [[nodiscard]] bool needs_polling() const { return is_forked_; }
  /// None: it is still being written. Kills a process that is about to exhaust the memory. `now`: as Clock::now().
  [[nodiscard]] std::optional<Result<void>> result(std::int64_t now) {
    if (process_) {
      std::optional<Result<void>> ended = process_->result();
      return ended ? std::move(ended) : abandon_if_memory_is_low(now);
    }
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
    return is_forked_ ? error.code() == ErrorCode::unavailable : snapshot_ && snapshot_->has_failed();
  }

 private:
  [[nodiscard]] std::optional<Result<void>> abandon_if_memory_is_low(std::int64_t now) {
    // A check reads several files, which is too slow for every epoch.
    const std::uint64_t copied_bytes = process_->copied_bytes();
    if (now < next_check_ && copied_bytes < next_check_bytes_) return std::nullopt;
    next_check_ = now + 10 * ns_per_ms;
    next_check_bytes_ = copied_bytes + (4U << 20U);
    Result<void> checked = check_free_memory(copied_bytes);
    if (checked) return std::nullopt;
    process_.reset();
    return checked;
  }

  std::optional<os::SnapshotProcess> process_;
  bool is_forked_ = false;
  std::int64_t next_check_ = 0;
  std::uint64_t next_check_bytes_ = 0;
  std::future<Result<void>> written_;
  std::shared_ptr<EngineSnapshot> snapshot_;
};

}  // namespace varpulis::live
