#pragma once
#include <deque>
#include <memory>
#include <vector>

#include "base/parallel_for.h"
#include "catalog/evaluation.h"
#include "plan/missing_history.h"
#include "plan/plan.h"
#include "runtime/effect_buffer.h"
#include "runtime/stage_runner.h"
#include "runtime/stage_time.h"
#include "runtime/timers.h"

namespace varpulis::runtime {

struct GraphOptions {
  std::uint64_t seed = 0;
  catalog::FunctionLimits function_limits;
  std::uint64_t matches_max = 10'000;  // results of one completed match of a pattern
  std::uint64_t state_max = UINT64_MAX;  // bytes, about, that unfinished matches of one pattern may need
  std::uint64_t memory_budget = UINT64_MAX;    // bytes, about, that the operators which evict share
  std::uint32_t task_count = 1;                // in a task: the number of tasks that share `memory_budget`
  std::int64_t idle_timeout = 30'000'000'000;  // ns of the engine clock after which an input that is silent lets time pass
  std::int64_t max_delay = 0;    // ns for which all input may hold events back; see plan::Stage::max_delay
  std::size_t workers = 1;       // threads at most for streams outside contexts, and shards among which rows are divided
  std::size_t cores = 0;         // above 0: `.concurrent` asks for threads itself, up to so many; else it only sets limits
  bool use_contexts = false;     // streams of a `.context` run on a thread of their own
  catalog::PatternObserver* pattern_observer = nullptr;  // null: no observer
  catalog::AnswerLog* answers = nullptr;                 // both as in catalog::EvaluationContext
  catalog::LateObserver* late_observer = nullptr;
  bool step_everything =
      false;  // run every component as a chain, one position at a time: slow, the same results; for tests
  std::shared_ptr<Prefilter> prefilter = nullptr;  // shared with other graphs; null: the graph makes its own if needed
  ParallelFor parallel_for = nullptr;              // runs independent stages if the graph has no threads or shards
};

/// Everything that the stages keep between epochs, and what they share while one runs.
struct GraphState {
  GraphState(std::shared_ptr<const plan::Plan> from, const GraphOptions& with);

  /// What expressions of a stage see in this epoch.
  [[nodiscard]] catalog::EvaluationContext evaluation(std::uint32_t rank, const data::Epoch& epoch) const;
  /// The stage in one of the shards of its component.
  [[nodiscard]] StageRunner& stage(std::uint32_t shard, std::uint32_t rank) { return shard == 0 ? stages[rank] : further[shard - 1][rank]; }
  [[nodiscard]] const StageRunner& stage(std::uint32_t shard, std::uint32_t rank) const {
    return shard == 0 ? stages[rank] : further[shard - 1][rank];
  }

  /// Tells the stages of all shards what to mark and to withhold.
  void set_late_starts(std::vector<plan::LateStart> starts);

  std::shared_ptr<const plan::Plan> plan;
  GraphOptions options;
  RawTypes raw_types;
  catalog::Globals globals;
  std::deque<StageRunner> stages;                // by rank, in their first shard
  std::deque<std::deque<StageRunner>> further;   // by shard from the second on, then by rank; used of divided components
  std::vector<StageTime> times;                  // by rank: the same in all shards
  std::vector<bool> is_read;                     // by rank: some other stage may get what it leaves
  std::vector<std::vector<std::uint32_t>> table_readers;  // by rank of a table: the stages that look it up by time
  Timers timers;
  std::vector<plan::LateStart> late_starts;
  std::uint64_t budget_of_operator = 0;  // an equal share of options.memory_budget
  std::uint64_t positions_in_flight_max = 0;
};

}  // namespace varpulis::runtime
