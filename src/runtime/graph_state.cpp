#include "runtime/graph_state.h"

#include <algorithm>

#include "runtime/budget_pools.h"
#include "runtime/graph_tables.h"
#include "runtime/prefilter.h"

namespace varpulis::runtime {

GraphState::GraphState(std::shared_ptr<const plan::Plan> from, const GraphOptions& with)
    : plan(std::move(from)), options(with), raw_types(*plan), globals(plan->globals), timers(*plan) {
  const plan::Plan* const own = plan.get();
  options.idle_timeout = plan->input.idle_timeout.value_or(options.idle_timeout);
  if (!options.prefilter) options.prefilter = Prefilter::make({&own, 1});
  for (const plan::Stage& stage : plan->stages) {
    stages.emplace_back(stage, options.prefilter);
    times.emplace_back(stage, options.idle_timeout, options.max_delay);
  }
  is_read.resize(stages.size(), false);
  for (const plan::Stage& stage : plan->stages) {
    for (const std::uint32_t producer : stage.upstream) is_read[producer] = true;
  }
  table_readers.resize(plan->tables.empty() ? 0 : stages.size());
  for (const plan::Stage& stage : plan->stages) {
    if (!stage.looks_up_past()) continue;
    for (const std::uint32_t table : stage.tables) table_readers[table].push_back(stage.rank);
  }
  link_tables(*this, 0);
  budget_of_operator = options.memory_budget / std::max<std::size_t>(budget_shares(*plan), 1);
  positions_in_flight_max = positions_in_progress_max(*plan);
}

void GraphState::set_late_starts(std::vector<plan::LateStart> starts) {
  late_starts = std::move(starts);
  if (late_starts.empty()) return;
  const std::vector<std::vector<catalog::MissingHistory>> histories = plan::missing_history(*plan, late_starts);
  for (std::uint32_t shard = 0; shard <= further.size(); ++shard) {
    for (std::uint32_t rank = 0; rank < stages.size(); ++rank) stage(shard, rank).set_history(histories[rank]);
  }
}

catalog::EvaluationContext GraphState::evaluation(std::uint32_t rank, const data::Epoch& epoch) const {
  catalog::EvaluationContext context;
  context.epoch = &epoch;
  context.stream = plan->stages[rank].name;
  context.seed = options.seed;
  context.globals = &globals;
  context.limits = options.function_limits;
  context.matches_max = options.matches_max;
  context.state_max = options.state_max;
  context.memory_budget = budget_of_operator;
  context.task_count = options.task_count;
  context.input_types = plan->stages[rank].input_types;
  context.pattern_observer = options.pattern_observer;
  context.answers = options.answers;
  context.late_observer = options.late_observer;
  return context;
}

}  // namespace varpulis::runtime
