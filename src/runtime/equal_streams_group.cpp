#include "runtime/equal_streams_group.h"

#include <algorithm>

#include "base/assert.h"

namespace varpulis::runtime {
namespace {

std::string saved(const StageTime& time) {
  state::SnapshotWriter to;
  time.save(to);
  return to.take();
}

}  // namespace

EqualStreamsGroup::EqualStreamsGroup(GraphState& state, plan::EqualStreams streams)
    : state_(state), first_(streams.stages.front()), others_(streams.stages.begin() + 1, streams.stages.end()) {
  for (std::size_t i = 1; i < streams.types.size(); ++i) types_.push_back(std::make_shared<const std::string>(std::move(streams.types[i])));
}

void EqualStreamsGroup::run(EpochTask& task, bool /*is_idle*/) {
  if (!are_equal_) return;
  if (task.stage_observer != nullptr) return sync();  // it wants to see each of them run
  task.set_done(others_);
  is_synced_ = false;
}

void EqualStreamsGroup::complete(EpochTask& task) {
  if (!task.is_done(others_.front())) return;
  std::vector<EffectBuffer>& effects = task.shards.front().effects;
  for (std::size_t i = 0; i < others_.size(); ++i) effects[others_[i]] = effects[first_].copy_for(others_[i], types_[i]);
  if (task.state_bytes.empty()) return;
  for (const std::uint32_t rank : others_) task.state_bytes[rank] = task.state_bytes[first_];
}

void EqualStreamsGroup::sync() {
  if (is_synced_) return;
  is_synced_ = true;
  const std::string time = saved(state_.times[first_]);
  for (const std::uint32_t rank : others_) {
    state::SnapshotReader from(time, StageTime::saved_version);
    const Result<void> loaded = state_.times[rank].load(from);
    VARPULIS_ASSERT(loaded && from.at_end());
    state_.stages[rank].copy(state_.stages[first_]);
  }
}

void EqualStreamsGroup::mark_silent(std::vector<bool>& stages) const {
  for (std::size_t i = 0; are_equal_ && i < others_.size(); ++i) stages[others_[i]] = true;
}

void EqualStreamsGroup::loaded() {
  is_synced_ = true;
  are_equal_ = std::ranges::all_of(others_, [&](std::uint32_t rank) {
    return state_.stages[rank].stands_as(state_.stages[first_]) && saved(state_.times[rank]) == saved(state_.times[first_]);
  });
}

}  // namespace varpulis::runtime
