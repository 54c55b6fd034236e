#pragma once
#include <atomic>

#include "hosting/replica.h"
#include "live/checkpoints.h"

namespace varpulis::hosting {

/// A checkpoint is saved in the folder of its program, and then by the replica, with the dead letters so far.
class ReplicatedCheckpoints final : public live::CheckpointStore {
 public:
  /// Both outlive it. `folder`: that of the program.
  ReplicatedCheckpoints(live::CheckpointFolder& local, Replica& replica, std::string folder)
      : local_(local), replica_(replica), folder_(std::move(folder)) {}

  void stage(live::Checkpoint& checkpoint, const SaveState& save_state, std::uint64_t backlog_bytes) override;
  [[nodiscard]] bool is_newest_full() const override { return local_.is_newest_full(); }
  [[nodiscard]] Result<void> save(const live::Checkpoint& checkpoint) override;
  [[nodiscard]] Result<std::optional<live::Checkpoint>> latest(std::vector<std::string>& damaged) override {
    return local_.latest(damaged);
  }

 private:
  live::CheckpointFolder& local_;
  Replica& replica_;
  const std::string folder_;
  std::atomic<std::uint64_t> replicated_base_ = 0;  // the checksum of the replica's newest full checkpoint; 0: unknown
};

}  // namespace varpulis::hosting
