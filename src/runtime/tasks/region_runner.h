#pragma once
#include <optional>

#include "plan/task_split.h"
#include "runtime/batch_scheduler.h"
#include "runtime/chain/chain_scheduler.h"
#include "runtime/tasks/messages.h"

namespace varpulis::runtime {

/// Runs one region in a task, with the schedulers of an ordinary shard. It stops where a shard waits for the others.
class RegionRunner {
 public:
  /// Both outlive the runner.
  RegionRunner(GraphState& state, const plan::TaskRegion& region);

  /// Starts an epoch, or the end of input if the epoch has no positions.
  [[nodiscard]] Result<RegionOutput> begin(RegionInput input, EpochTask& task);
  /// Does nothing if the region is done.
  [[nodiscard]] RegionOutput resume(RegionInput input, EpochTask& task);
  /// The results, once the region is done.
  [[nodiscard]] RegionOutput take_output(EpochTask& task);
  /// An output without results.
  [[nodiscard]] RegionOutput status();

 private:
  [[nodiscard]] Result<void> take_input(RegionInput input, EpochTask& task);
  [[nodiscard]] RegionOutput run_stages(EpochTask& task);
  [[nodiscard]] data::Rows publish(const plan::TaskStage& stage, EpochTask& task);
  void finish_stages(EpochTask& last);
  void run_chain(EpochTask& task);
  void export_rows(const ProducedRows& produced, Produced StageOutput::* to);

  GraphState& state_;
  const plan::TaskRegion& region_;
  BatchScheduler batches_;
  std::optional<ChainScheduler> steps_;

  // Of the current epoch:
  DividedInput input_;
  std::vector<StageOutput> outputs_;
  ChainTrace trace_;
  std::size_t next_stage_ = 0;
};

}  // namespace varpulis::runtime
