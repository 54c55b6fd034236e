// Graph::output_time(): the time that a stream in another pipeline may reach.
#include <algorithm>
#include <set>

#include "runtime/graph.h"

namespace varpulis::runtime {
namespace {

/// For a stage that has no time of its own, because it needs none or has had no input.
EventTime presumed_stage_time(const plan::Stage& stage, EventTime clock) {
  if (!stage.settings.event_time) return clock;
  std::uint64_t disorder = 0;
  for (const plan::Input& input : stage.inputs) disorder = std::max(disorder, input.out_of_order);
  for (const std::uint64_t delay : {disorder, stage.settings.event_time->per_key}) {
    if (__builtin_sub_overflow(clock.ns, delay, &clock.ns)) return EventTime::min();
  }
  return clock;
}

void lower_to_held_rows(OutputTime& bounds, catalog::Operator& op) {
  const EventTime held = op.output_time_lower_bound();
  bounds.time = std::min(bounds.time, held);
  if (const std::optional<catalog::Deadline> deadline = op.next_deadline())
    bounds.pending = std::min({bounds.pending, held, deadline->time});
}

}  // namespace

OutputTime Graph::output_time(std::span<const std::string> streams) {
  std::set<std::uint32_t> ranks;
  for (const plan::Stage& stage : state_.plan->stages) {
    if (std::ranges::find(streams, stage.name) == streams.end()) continue;
    ranks.insert(stage.rank);
    ranks.insert(stage.upstream.begin(), stage.upstream.end());
  }
  const std::vector<StageTime>& times = synced().times;
  OutputTime bounds{.time = clock_};
  for (const std::uint32_t rank : ranks) {
    const plan::Stage& stage = state_.plan->stages[rank];
    const bool has_time = follows_time(rank) && times[rank].time() > EventTime::min();
    bounds.time = std::min(bounds.time, has_time ? times[rank].time() : presumed_stage_time(stage, clock_));
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      if (!stage.operators[op].spec->holds_rows()) continue;
      for (std::uint32_t shard = 0; shard < shards_[component_of_[rank]]; ++shard)
        lower_to_held_rows(bounds, state_.stage(shard, rank).operator_at(op));
    }
  }
  return bounds;
}

}  // namespace varpulis::runtime
