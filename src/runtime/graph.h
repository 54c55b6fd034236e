#pragma once
// The graph: all stages with their state, on the calling thread or on several. The one main loop.
#include <memory>
#include <span>
#include <vector>

#include "data/key_class.h"
#include "plan/state_parts.h"
#include "runtime/batch_scheduler.h"
#include "runtime/chain/chain_scheduler.h"
#include "runtime/clock_jump.h"
#include "runtime/field_checker.h"
#include "runtime/graph_state.h"
#include "runtime/notices.h"
#include "runtime/output_time.h"
#include "runtime/resharding.h"
#include "runtime/stage_group.h"
#include "runtime/state_peaks.h"
#include "runtime/tasks/task_set.h"
#include "runtime/warning_deduplicator.h"
#include "runtime/worker_threads.h"

namespace varpulis::runtime {

class Graph {
 public:
  static constexpr std::uint32_t shards_limit = data::key_classes;

  /// With `tasks`, this is the merging task of a partitioned program, and `options` ask for no threads.
  Graph(std::shared_ptr<const plan::Plan> plan, const GraphOptions& options, std::unique_ptr<TaskSet> tasks = nullptr);

  /// Runs an epoch through all stages and hands its effects to `sink` in order-key order. With several threads it may still be on its way when this
  /// returns; its effects then come during a later call. Waits while too many epochs are on their way.
  void run(const data::Epoch& epoch, EffectSink& sink, StageObserver* stage_observer);
  /// Waits for everything that is on its way.
  void drain(EffectSink& sink);
  /// End of input: a last epoch without positions in which every operator finishes.
  void finish(EffectSink& sink, StageObserver* stage_observer);

  /// What a stage counted, and what its operators keep now, in all shards together.
  [[nodiscard]] StageRunner::Counts counts(std::uint32_t rank) const;
  [[nodiscard]] std::vector<catalog::StateUsage> usage(std::uint32_t rank) const;
  [[nodiscard]] StatePeaks& peaks() { return peaks_; }
  /// What the forecasts of a stage were worth; null where it makes none.
  [[nodiscard]] const forecast::Calibration* calibration(std::uint32_t rank) const { return state_.stages[rank].calibration(); }
  /// Its stream time matters to the stage itself.
  [[nodiscard]] bool follows_time(std::uint32_t rank) const { return state_.stages[rank].follows_time(); }
  /// Stream time of a stage; none before the first row, and where nothing asks for it.
  [[nodiscard]] const StageTime& time(std::uint32_t rank) const { return synced().times[rank]; }
  /// The stream before a stage that keeps its time back, and how far it has come instead; none where nothing asks for it.
  [[nodiscard]] std::optional<ChainScheduler::Holder> held_back_by(std::uint32_t rank);
  [[nodiscard]] const plan::Plan& plan() const { return *state_.plan; }
  [[nodiscard]] std::uint64_t next_position() const { return next_position_; }
  [[nodiscard]] EventTime clock() const { return clock_; }
  /// Positions that were events.
  [[nodiscard]] std::uint64_t events() const { return next_position_ - ticks_; }
  /// The engine clock at which something may happen by itself, later than now; none: nothing does. While nothing is on its way.
  [[nodiscard]] std::optional<EventTime> wakes_at(const WakeUp::SilentFrom& silent_from);
  /// Of these streams and all that feed them. No epoch may be in flight.
  [[nodiscard]] OutputTime output_time(std::span<const std::string> streams);
  /// What threads could not have, such as cores that this machine lacks.
  [[nodiscard]] std::span<const std::string> notes() const;
  /// That run stages.
  [[nodiscard]] std::size_t threads() const { return workers_ ? workers_->count() : 1; }
  /// Null: the program is not partitioned.
  [[nodiscard]] TaskSet* tasks() const { return tasks_.get(); }
  [[nodiscard]] catalog::Globals& globals() { return state_.globals; }
  [[nodiscard]] const catalog::Globals& globals() const { return state_.globals; }

  /// Saves each shard separately. load() reshards the state if it divides rows differently.
  void save(state::SavedStateWriter& to) const;
  /// Goes on with what this program, or another version of it, has kept; what becomes of each stream. Before the first epoch.
  [[nodiscard]] Result<std::vector<plan::StreamChange>> load(const state::SavedState& from);
  /// What release 0.1 saved of this very program.
  [[nodiscard]] Result<void> load_release_0_1(state::SnapshotReader& from);

 private:
  /// Divides the components among as many shards as `shards_` says and sets threads up.
  void arrange();
  void group_stages();
  [[nodiscard]] std::uint32_t shards_wanted(std::size_t component) const;
  [[nodiscard]] bool is_stepped(std::size_t component) const {
    return state_.plan->components[component].stepped || state_.options.step_everything;
  }
  /// Null: no stream of the stage's component runs in the tasks.
  [[nodiscard]] const plan::TaskRegion* region_of(std::uint32_t rank) const {
    return tasks_ ? tasks_->region_of(component_of_[rank]) : nullptr;
  }
  [[nodiscard]] bool runs_in_tasks(std::uint32_t rank, std::size_t op) const;
  [[nodiscard]] const plan::Division& division_of(std::uint32_t rank) const;
  /// Every shard has all rows of the table, so only the first one counts, reports and is saved.
  [[nodiscard]] bool is_copied(std::uint32_t rank) const;
  void save_operator(std::uint32_t rank, std::size_t op, state::BlobName name, state::SavedStateWriter& to) const;
  /// Fills in EpochTask::state_bytes for one stage, on the thread that runs it.
  void sample_stage(ShardOfStage stage, EpochTask& task) const;
  /// The same for all stages, while no epoch is in flight.
  void sample_stages(EpochTask& task) const;
  void run_stage(ShardOfStage stage, EpochTask& task);
  /// Runs all stages before it returns.
  void run_stages(EpochTask& task);
  void run_stages_in_parallel(EpochTask& task);
  void prepare(EpochTask& task);
  void deliver(EpochTask& task, EffectSink& sink);
  /// The state, after the stages that were run together with others got to know theirs: callers look at stages only
  /// through this.
  [[nodiscard]] const GraphState& synced() const;
  void find_wake_up_of(std::uint32_t rank, WakeUp& wake_up);
  [[nodiscard]] Result<void> load_program(const state::SavedState& from);
  /// Loads one operator in all shards. `same_key`: the old shards were divided by the current key.
  [[nodiscard]] Result<void> load_operator(std::uint32_t rank, std::size_t op, std::span<const ShardBlob> saved,
                                           bool same_key);
  /// For a table that runs in the tasks, whose aggregates run here.
  [[nodiscard]] Result<void> fill_aggregates_from(const plan::Stage& table, const ShardBlob& blob);
  /// As load_operator(), for the parts of a saved state, which another definition of the operator may have written.
  [[nodiscard]] Result<void> load_parts(std::uint32_t rank, std::size_t op, std::span<const state::Blob* const> parts,
                                        bool same_key);
  [[nodiscard]] Result<void> load_stage(const state::SavedState& from, const plan::StateMatch& match, std::uint32_t rank);

  GraphState state_;
  BatchScheduler batch_scheduler_;
  std::vector<std::unique_ptr<StageGroup>> groups_;
  std::vector<std::vector<ChainScheduler>> chain_schedulers_;  // by component and shard; empty unless stepped
  std::vector<std::uint32_t> component_of_;           // by rank
  std::vector<std::uint32_t> shards_;                 // by component; 1: its rows are not divided
  std::uint32_t shards_most_ = 1;
  std::unique_ptr<WorkerThreads> workers_;                      // null: everything runs on the calling thread
  std::unique_ptr<TaskSet> tasks_;
  WarningDeduplicator warnings_;
  FieldChecker field_checker_;
  Notices notices_;
  ClockJump clock_jump_;
  StatePeaks peaks_;
  std::vector<std::uint32_t> unmerged_stages_;             // ranks of stages that take rows by type, where they are in order
  bool needs_arrival_times_ = false;                  // some stage is under `.watermark`, or some component is a chain
  std::vector<ShardWork> used_;                       // of the last epoch, cleared: its memory is used again
  std::uint64_t next_position_ = 0;
  std::uint64_t ticks_ = 0;                           // positions at which only the clock moved
  EventTime clock_ = EventTime::min();
  std::shared_ptr<const data::TimeParser> time_parser_;  // of the last epoch, for the end of the input
  bool ends_with_tick_ = false;                       // at the last position only the clock moved
};

}  // namespace varpulis::runtime
