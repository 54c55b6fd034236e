#pragma once
#include "runtime/epoch_task.h"
#include "runtime/graph_state.h"

namespace varpulis::runtime {

/// At the end of input, all stages first run the deadlines that are due by the final time, then emit the remainder.
enum class FinishPass : std::uint8_t { deadlines, remainder };

/// Runs components whose deadlines do not depend on each other: every stage takes the epoch as a whole.
class BatchScheduler {
 public:
  explicit BatchScheduler(GraphState& state) : state_(state) {}

  /// Adds the ticks of a component's timers to the task. Before its stages run.
  void add_ticks(const plan::Component& component, EpochTask& task);
  /// Works out what the `shards` of a component start from. Before its stages run, epoch after epoch.
  [[nodiscard]] DividedInput divide(const plan::Component& component, std::uint32_t shards, const EpochTask& task);
  /// Collects the input of a stage whose shards exchange rows. Must precede run_stage() in all shards.
  void publish_input(std::uint32_t rank, std::uint32_t shard, DividedInput& divided, EpochTask& task);
  /// Runs one stage in one shard. The stages before it that feed it have run there. `divided`: of its component; null where it has one shard.
  void run_stage(std::uint32_t rank, std::uint32_t shard, const DividedInput* divided, EpochTask& task);
  /// End of input; `last` holds an epoch of one position at which nothing arrives.
  void finish(const plan::Component& component, std::uint32_t shards, EpochTask& last);
  /// One step of finish().
  void finish_stage(std::uint32_t rank, std::uint32_t shard, bool divided, FinishPass pass, EpochTask& last);

 private:
  [[nodiscard]] data::Rows collect_shard_input(std::uint32_t rank, std::uint32_t shard, const DividedInput& divided,
                                               EpochTask& task);
  /// The published input of a stage, or else the one collected now.
  [[nodiscard]] data::Rows shard_input(std::uint32_t rank, std::uint32_t shard, const DividedInput& divided,
                                       EpochTask& task);
  [[nodiscard]] bool passes_by(std::uint32_t rank, const EpochTask& task) const;
  /// Splits off the rows that are late where they enter a stage under `.watermark`.
  [[nodiscard]] static data::Rows take_late(data::Rows& rows, catalog::TimeSteps steps, EventTime before,
                                            const StageTime& time, const catalog::EvaluationContext& evaluation);

  /// Hands what a stage has made to those that read it.
  void leave(std::uint32_t rank, Produced produced, ShardWork& work) const;

  /// What of the raw rows of its types an undivided stage has to look at.
  [[nodiscard]] RawRows::List raw_of(std::uint32_t rank, const EpochTask& task);

  GraphState& state_;
};

}  // namespace varpulis::runtime
