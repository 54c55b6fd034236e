// Graph::wakes_at(): what time alone may bring about, and when.
#include <algorithm>

#include "runtime/graph.h"
#include "runtime/wake_up.h"

namespace varpulis::runtime {

std::optional<EventTime> Graph::wakes_at(const WakeUp::SilentFrom& silent_from) {
  WakeUp wake_up(clock_, ends_with_tick_, silent_from);
  for (std::uint32_t timer = 0; timer < state_.plan->timers.size(); ++timer) wake_up.consider(state_.timers.next(timer));
  std::vector<bool> passed_over(state_.stages.size(), false);
  for (const std::unique_ptr<StageGroup>& group : groups_) group->mark_silent(passed_over);
  for (std::size_t c = 0; c < chain_schedulers_.size(); ++c) {
    if (is_stepped(c)) {
      for (ChainScheduler& shard : chain_schedulers_[c]) shard.find_wake_up(wake_up);
      continue;
    }
    for (const std::uint32_t rank : state_.plan->components[c].stages) {
      if (!passed_over[rank] && state_.stages[rank].needs_time()) find_wake_up_of(rank, wake_up);
    }
  }
  return wake_up.next();
}

/// Of a stage whose operators all see its own stream time.
void Graph::find_wake_up_of(std::uint32_t rank, WakeUp& wake_up) {
  const plan::Stage& stage = state_.plan->stages[rank];
  const StageTime& time = state_.times[rank];
  for (std::uint32_t shard = 0; shard < shards_[component_of_[rank]]; ++shard) {
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      const catalog::OperatorSpec& spec = *stage.operators[op].spec;
      if (!spec.needs_time()) continue;
      const auto awaited = awaited_time(spec, state_.stage(shard, rank).operator_at(op), time.time());
      if (const auto moment = awaited ? time.earliest_clock(*awaited, clock_) : std::nullopt)
        wake_up.consider(wake_up.by_idling(stage, *moment));
    }
  }
}

}  // namespace varpulis::runtime
