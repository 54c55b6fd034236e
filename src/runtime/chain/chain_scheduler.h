#pragma once
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "runtime/chain/effect_order.h"
#include "runtime/chain/operator_pass.h"
#include "runtime/epoch_task.h"
#include "runtime/graph_state.h"
#include "runtime/wake_up.h"

namespace varpulis::runtime {

/// Runs one shard of a component in which the deadlines of one operator decide about those of another (README.md).
class ChainScheduler final : private OperatorDriver {
 public:
  /// Both outlive this.
  ChainScheduler(GraphState& state, const plan::Component& component, std::uint32_t shard);

  /// `divided`: null if the component has one shard. After end_input(), it fires what is overdue.
  void run(EpochTask& task, const DividedInput* divided);
  /// End of input; `last` holds an epoch without positions.
  static void finish(std::span<ChainScheduler> shards, EpochTask& last);
  // The steps of finish(): this for one shard, then run() and finish_stages() for each.
  void end_input(const EpochTask& last);
  /// Takes the last rows of stages that run elsewhere from produced(), and adds those of the others.
  void finish_stages(EpochTask& last, bool is_divided);

  /// Of the streams before a stage, the one whose frontier keeps its time behind that of its own types.
  struct Holder {
    std::uint32_t rank = 0;
    EventTime time;  // how far the stage's time has come instead
  };
  [[nodiscard]] std::optional<Holder> held_back_by(std::uint32_t rank, EventTime clock);
  /// Tells when something may happen in the component by itself, apart from its timers.
  void find_wake_up(WakeUp& wake_up);

  /// By rank, the rows of the last timeline. Their `deadline` keys are moments, except after finish_stages().
  [[nodiscard]] ProducedRows& produced() { return produced_; }
  /// In a task: as run(), along one timeline.
  [[nodiscard]] ChainTrace record(EpochTask& task, const DividedInput& divided);
  /// In the merging task: these stages, ascending, do not run here.
  void leave_to_tasks(std::span<const std::uint32_t> ranks);
  /// The size of ChainTrace::frontiers.
  [[nodiscard]] std::size_t traced_frontiers() const;
  /// As run(), after the merged trace of those stages. Their rows are in produced().
  void replay(EpochTask& task, ChainTrace trace);

 private:
  struct StageState {
    StageRunner* runner = nullptr;
    StageTime* time = nullptr;  // into own_times_ while one of several shards runs, else into the graph's state
    std::vector<const StageState*> holders;  // the earlier stages that hold rows
    bool holds_rows = false;
    bool has_only_events = true;  // its rows never belong to a deadline or tick
    bool runs_in_tasks = false;
    EffectOrder effect_order;
    // Of the current timeline:
    data::Buffer<EventTime> frontier_time;  // by event, if it holds rows: the limit that its time sets for its readers
    std::deque<FrontierHistory> frontiers;  // of its operators that hold rows

    [[nodiscard]] const plan::Stage& plan() const { return runner->stage(); }
  };
  /// The part of an epoch that has one timeline.
  struct Slice {
    std::uint32_t begin = 0, end = 0;
    std::optional<EventTime> due_until =
        std::nullopt;  // only the deadlines and ticks up to this, before position `begin`
  };

  [[nodiscard]] StageState& stage_of(std::uint32_t rank);
  void begin_epoch(EpochTask& task, const DividedInput* divided, bool is_divided);
  void end_epoch();

  // chain_slices.cpp
  [[nodiscard]] bool steps_through_positions() const;
  [[nodiscard]] std::uint32_t end_of_slice(std::uint32_t begin);
  [[nodiscard]] std::optional<EventTime> next_due_until(std::uint32_t position, EventTime after);
  void add_ticks(const Slice& slice);
  void take_events(const Slice& slice);

  void run_slice(const Slice& slice);
  void run_stages(const Slice& slice);
  [[nodiscard]] RawRows::List raw_rows_of(std::uint32_t rank) const;
  void observe_time(StageState& stage, const Slice& slice, const data::Rows& rows);
  void find_time_sources(StageState& stage);
  void await_tables(const plan::Stage& reader);
  /// Runs the operators of a stage along the timeline, with `sources_`.
  [[nodiscard]] Produced run_operators(StageState& stage, data::Rows rows, catalog::EvaluationContext& evaluation,
                                       std::uint32_t lists_before);
  void reject_late(StageState& stage, data::Rows& rows, const catalog::EvaluationContext& evaluation);
  void run_operator(std::uint32_t op, const data::Rows& rows, catalog::OperatorContext& context,
                    catalog::Emitter& out) override;
  [[nodiscard]] catalog::ShardNotes* notes_of(std::uint32_t rank) const;

  // chain_finish.cpp
  [[nodiscard]] Produced finish_untimed_stage(StageState& stage, const StageCall& call);
  [[nodiscard]] Produced finish_timed_stage(StageState& stage, const StageCall& call);
  void finish_in_timeline(std::uint32_t op, catalog::OperatorContext& context, catalog::Emitter& out,
                          FrontierHistory* frontier);

  // chain_waking.cpp
  [[nodiscard]] EventTime frontier_time_of(const StageState& stage, EventTime time, EventTime clock) const;
  void consider_time(const StageState& stage, std::uint32_t op, EventTime to, WakeUp& wake_up) const;

  GraphState& state_;
  const plan::Component& component_;
  std::uint32_t shard_;
  std::vector<StageState> stages_;  // as Component::stages; they point to each other
  bool multiplies_rows_ = false;
  bool follows_rows_ = false;  // a watermark does

  // Of the current epoch:
  EpochTask* task_ = nullptr;
  const DividedInput* divided_ = nullptr;
  std::vector<catalog::ShardNotes>* notes_ = nullptr;  // by rank; null if there is one shard
  std::map<std::uint32_t, StageTime> own_times_;
  std::vector<TracedMoment>* trace_ = nullptr;
  bool is_one_timeline_ = false;
  std::vector<std::size_t> next_event_, next_whole_event_;  // by type
  std::optional<std::uint32_t> gap_;                        // the position before which the timers last ticked
  // Of the current timeline:
  Timeline timeline_;
  bool ends_with_event_ = true;
  std::optional<std::vector<data::Rows>> events_;  // by type; none: all of the epoch
  std::vector<data::Rows> whole_events_;           // with `events_`: the same of DividedInput::whole
  std::vector<data::Rows> ticks_;                  // by timer
  ProducedRows produced_;
  // Of the running stage:
  StageState* running_ = nullptr;
  std::optional<std::uint32_t> finishes_before_;  // at the end of input: the earlier operators finish in the timeline
  TimeSources sources_;
  std::list<FrontierHistory> awaited_;  // some of `sources_.frontiers`
  data::Buffer<EventTime> time_;
  std::vector<catalog::TimeStep> steps_;
};

}  // namespace varpulis::runtime
