#pragma once
#include <set>
#include <span>

#include "plan/task_split.h"
#include "runtime/batch_scheduler.h"
#include "runtime/chain/chain_scheduler.h"
#include "runtime/tasks/epoch_shares.h"
#include "runtime/tasks/remote_operator.h"

namespace varpulis::runtime {

/// The merging task's side of a component that has a region: it runs the front, makes the tasks' inputs, merges their
/// outputs and runs the back. All spans and vectors are by task.
class RegionMerger {
 public:
  using Outputs = std::span<RegionOutput* const>;

  /// Replaces the region's operators in `state`. `steps`: the component's scheduler, or null. All outlive this.
  RegionMerger(GraphState& state, const plan::TaskRegion& region, ChainScheduler* steps, std::uint32_t tasks);

  /// Starts an epoch, or the end of input if the epoch has no positions.
  [[nodiscard]] std::vector<RegionInput> begin(EpochTask& task);
  /// Whether the output has the shape that the calls below require. `is_complete`: it ends an epoch or a load.
  [[nodiscard]] bool fits(const RegionOutput& output, bool is_complete) const;
  /// Answers tasks that wait for each other.
  [[nodiscard]] std::vector<RegionInput> exchange(Outputs outputs);
  /// `outputs` outlive the effects of `task`.
  void complete(Outputs outputs, EpochTask& task);
  void take_status(Outputs outputs);

  // Of the current epoch:
  [[nodiscard]] const EpochShares& shares() const { return shares_; }
  [[nodiscard]] const std::vector<data::Rows>& events_of(std::size_t task) const { return divided_.raw[task]; }
  /// The task may have results at positions other than those of its events.
  [[nodiscard]] bool may_fire(std::size_t task) const { return may_fire_[task]; }

  [[nodiscard]] std::uint64_t state_bytes(std::size_t task) const;

 private:
  /// Whether the task only repeats what the first one does with a copied table.
  [[nodiscard]] bool is_repeated(std::size_t s, std::size_t task) const;
  void add_rows(std::vector<RegionInput>& inputs, EpochTask& task) const;
  void add_steps(std::vector<RegionInput>& inputs, std::size_t s);
  [[nodiscard]] EventTime first_deadline(std::size_t s, std::size_t task) const;
  [[nodiscard]] Produced merged(Outputs outputs, std::size_t s, Produced StageOutput::* member);
  void run_back(Outputs outputs, std::optional<FinishPass> pass, EpochTask& task);
  [[nodiscard]] Produced run_tail(const plan::TaskStage& stage, Produced rows, std::optional<FinishPass> pass,
                                  EpochTask& task);
  void replay(Outputs outputs, EpochTask& task);

  GraphState& state_;
  const plan::TaskRegion& region_;
  BatchScheduler batches_;
  ChainScheduler* steps_;
  std::uint32_t tasks_;
  std::vector<std::vector<RemoteOperator*>> operators_;  // as the region's stages; owned by `state_`
  std::set<std::string_view> read_by_tasks_;             // input types; the plan owns the names
  std::vector<std::uint32_t> local_tables_;              // ranks of those in the merging task

  std::uint32_t events_ = 0;  // moments that are events
  DividedInput divided_;
  EpochShares shares_;
  std::vector<bool> may_fire_;
};

}  // namespace varpulis::runtime
