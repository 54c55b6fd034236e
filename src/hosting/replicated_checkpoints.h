#pragma once
#include "hosting/replica.h"
#include "live/checkpoints.h"

namespace varpulis::hosting {

/// A checkpoint is saved in the folder of its program, and then by the replica, with the dead letters so far.
class ReplicatedCheckpoints final : public live::CheckpointStore {
 public:
  /// Both outlive it. `folder`: that of the program.
  ReplicatedCheckpoints(live::CheckpointFolder& local, Replica& replica, std::string folder)
      : local_(local), replica_(replica), folder_(std::move(folder)) {}

  [[nodiscard]] Result<void> save(const live::Checkpoint& checkpoint) override;
  [[nodiscard]] Result<std::optional<live::Checkpoint>> latest(std::vector<std::string>& damaged) override {
    return local_.latest(damaged);
  }

 private:
  live::CheckpointFolder& local_;
  Replica& replica_;
  const std::string folder_;
};

}  // namespace varpulis::hosting
