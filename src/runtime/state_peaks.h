#pragma once
// The peak memory of each stage's state, from samples taken between epochs. Results never depend on it, and it is not
// saved. Only the feeding thread uses it.
#include <cstdint>
#include <span>
#include <vector>

#include "runtime/effect_buffer.h"

namespace varpulis::runtime {

class StatePeaks {
 public:
  /// `limit_bytes` is UINT64_MAX if the user set no limit.
  StatePeaks(const plan::Plan& plan, std::uint64_t limit_bytes);

  /// Whether to sample the state before `epoch` runs. Call once for each epoch.
  [[nodiscard]] bool schedule(const data::Epoch& epoch);
  /// Takes EpochTask::state_bytes. Warns the first time that the total exceeds the limit.
  void record(std::span<const std::uint64_t> sample, EffectSink& sink);
  /// Takes the current size of one stage, and returns its peak.
  std::uint64_t update(std::uint32_t rank, std::uint64_t bytes);

 private:
  std::vector<std::uint64_t> peaks_;  // by rank
  std::uint64_t limit_bytes_;         // UINT64_MAX after the warning
  std::uint64_t positions_ = 0, sampled_positions_ = 0;
  std::int64_t clock_ = 0;
  std::uint64_t elapsed_ns_ = 0;  // on the engine clock since the last sample, without a jump
  bool follows_jump_ = false;
};

}  // namespace varpulis::runtime
