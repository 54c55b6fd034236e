#include "engine/epoch_size.h"

#include "runtime/budget_pools.h"

namespace varpulis::engine {

std::size_t epoch_events_max(const plan::Plan& plan) {
  std::size_t most = runtime::positions_in_progress_max(plan);
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& each : stage.operators) {
      const catalog::PatternPtr pattern = each.spec->pattern();
      if (!pattern || (pattern->selection == catalog::MatchSelection::next && pattern->mode != catalog::EmissionMode::subsets)) continue;
      // The records of all matches of an epoch are in memory together.
      const bool has_long_records =
          pattern->records_matches && pattern->recorded_events_max == catalog::PatternStep::unlimited;
      most = std::min<std::size_t>(most, has_long_records ? 1 : EpochSize::events_worth_it);
    }
  }
  return most;
}

}  // namespace varpulis::engine
