#pragma once
#include "runtime/epoch_task.h"
#include "runtime/graph_state.h"

namespace varpulis::runtime {

/// One shard of a component whose deadlines depend on each other.
struct ChainShard {
  GraphState& state;
  const plan::Component& component;
  std::uint32_t shard = 0;
  std::span<StageTime* const> times;                  // by rank
  std::vector<catalog::ShardNotes>* notes = nullptr;  // by rank; null if there is one shard
  ProducedRows& produced;                             // scratch space
};

/// Whether run_chain() supports the component. README.md lists the conditions.
[[nodiscard]] bool can_run_chain(const ChainShard& chain);

/// Runs an epoch operator by operator, with the results of running it deadline by deadline. `raw`: the shard's events.
void run_chain(const ChainShard& chain, const EpochTask& task, std::span<const data::Rows* const> raw);

/// Whether the stage has no state but one window, so that a batch numbers its lists as single rows do.
[[nodiscard]] bool can_batch_last_rows(StageRunner& runner);

/// Runs the rows that earlier stages emit at the end of input. Each row first raises `time` to its timestamp.
[[nodiscard]] Produced run_last_rows(StageRunner& runner, StageTime& time, data::Rows rows, const StageCall& call);

}  // namespace varpulis::runtime
