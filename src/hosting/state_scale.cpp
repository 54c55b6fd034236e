#include "hosting/state_scale.h"

namespace varpulis::hosting {

bool StateScale::is_due(const engine::Engine& engine, const Sizes& now) {
  lowest_ = std::min(lowest_, now.process);
  if (engine.next_position() == position_) return false;
  // Allocators and spare capacity make up to twice as much of an estimate.
  const std::uint64_t explained = 2 * (now.estimate - std::min(now.estimate, then_.estimate));
  const std::uint64_t growth = explained + std::max(least_bytes_, std::max(bytes(), now.estimate) / 8);
  if (now.process > then_.process + growth) return true;
  // The process also goes up and down with requests and checkpoints: that may cost a twentieth of the time.
  const std::int64_t since = clock_.now() - ended_;
  if (since < 20 * took_) return false;
  const bool may_have_shrunk = bytes() > std::max(least_bytes_, now.estimate) && since > ns_per_minute;
  return may_have_shrunk || now.process > lowest_ + growth;
}

bool StateScale::has_read_much(std::uint64_t input) const {
  return input - std::min(input, then_.input) > std::max(least_bytes_, bytes() / 8);
}

std::uint64_t StateScale::begin(const engine::Engine& engine, const Sizes& now) {
  then_ = now;
  lowest_ = now.process;
  position_ = engine.next_position();
  begun_ = clock_.now();
  return ++weighings_;
}

void StateScale::end(std::uint64_t weighing, std::uint64_t bytes) {
  if (weighing != weighings_) return;
  bytes_ = bytes;
  ended_ = clock_.now();
  took_ = ended_ - begun_;
}

}  // namespace varpulis::hosting
