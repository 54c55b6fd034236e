#pragma once
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "runtime/epoch_task.h"
#include "runtime/graph_state.h"
#include "runtime/wake_up.h"

namespace varpulis::runtime {

class TraceRecorder;
class TraceReplay;

/// Runs a component in which deadlines of one operator decide about those of another: at each position the deadlines one by one, in the
/// order (time, releases first, stage rank, first row), the rows of one flowing through all stages before the next is looked for
/// (docs/reference/semantics.md#deadlines). Stretches of positions at which nothing can fall due are taken as a whole.
/// Where possible, run() computes the same order in batches (chain/README.md).
class DeadlineScheduler {
 public:
  /// Both outlive this.
  DeadlineScheduler(GraphState& state, const plan::Component& component, std::uint32_t shard);

  /// `divided`: null if the component has one shard.
  void run(EpochTask& task, const DividedInput* divided);
  /// End of input; `last` holds an epoch of one position at which nothing arrives.
  static void finish(std::span<DeadlineScheduler> shards, EpochTask& last);

  /// Of the streams before a stage, the one because of whose rows, held or not come yet, its time is not as far as its own types are.
  struct Holder {
    std::uint32_t rank = 0;
    EventTime time;  // how far the stage's time has come instead
  };
  [[nodiscard]] std::optional<Holder> held_back_by(std::uint32_t rank);

  /// Tells when something may happen in the component by itself, apart from its timers.
  void find_wake_up(WakeUp& wake_up);

  struct Place {
    std::uint32_t rank = 0;
    std::uint32_t op = 0;
  };

  // In a task.
  /// `trace` outlives the scheduler.
  void record(TraceRecorder& trace) { trace_ = &trace; }
  /// The steps of finish(): this; for each stage receive_last_rows(), and for each of its operators
  /// release_held_rows() in all shards, then finish_operator(); end_epoch().
  static void begin_finish(std::span<DeadlineScheduler> shards, EpochTask& last, bool divided);
  void receive_last_rows(std::uint32_t rank);
  void release_held_rows(Place place);
  void finish_operator(Place place);
  void end_epoch(EpochTask& task);
  [[nodiscard]] const ProducedRows& produced() const { return produced_; }

  // In the merging task.
  /// These stages, ascending, do not run here: their deadlines and rows come from a trace.
  void leave_to_tasks(std::span<const std::uint32_t> ranks);
  /// `raw`: the events that the other stages read.
  void replay(EpochTask& task, TraceReplay& trace, std::span<const data::Rows> raw);
  void replay_finish(EpochTask& last, TraceReplay& trace);

 private:
  /// A deadline that is due, or the tick of a timer.
  struct Due {
    catalog::Deadline deadline;
    Place place;
    std::optional<std::uint32_t> timer;  // the tick of this timer, in Plan::timers
    bool is_replayed = false;
    [[nodiscard]] bool before(const Due& other) const;
  };

  [[nodiscard]] StageRunner& runner_of(std::uint32_t rank) { return state_.stage(shard_, rank); }
  [[nodiscard]] StageTime& time_of(std::uint32_t rank) { return *times_[rank]; }
  [[nodiscard]] catalog::Operator& operator_at(Place place) { return runner_of(place.rank).operator_at(place.op); }
  /// `times`: the stream times from which one of several shards starts; null if there is one shard.
  void begin_epoch(EpochTask& task, const std::map<std::uint32_t, StageTime>* times);
  [[nodiscard]] EventTime time_at(Place place);
  [[nodiscard]] std::optional<EventTime> earliest_clock(Place place, EventTime to, EventTime clock);
  /// Stream time as the first operator of a stage sees it.
  [[nodiscard]] EventTime time_before(std::uint32_t rank);
  [[nodiscard]] std::optional<Due> next_due(std::optional<std::uint32_t> only, std::optional<EventTime> limit, bool end_of_input);
  /// Runs what is due: everywhere, or in stage `only`; with `limit`, only deadlines up to it.
  void run_deadlines(std::optional<std::uint32_t> only, std::optional<EventTime> limit, bool end_of_input);
  void fire(const Due& due, bool flow_on, bool end_of_input);
  void fire_replayed(const Due& due);
  void run_positions(const EpochTask& task, std::span<const data::Rows> types);
  void tick(std::uint32_t timer, EventTime at);

  /// Runs rows from the input through all stages.
  void flow(std::span<const data::Rows* const> raw);
  /// Lets the stages from `rank` on take those rows and what is in produced_.
  void flow_from(std::uint32_t rank, std::span<const data::Rows* const> raw, bool end_of_input);
  void receive(std::uint32_t rank, data::Rows rows, bool end_of_input);
  /// False where every step is observed, and in the reference runs of tests.
  [[nodiscard]] bool may_batch() const;
  void add_produced(std::uint32_t rank, Produced produced);
  static void finish_stage(std::span<DeadlineScheduler> shards, std::uint32_t rank);

  [[nodiscard]] std::uint32_t stretch(const Arrivals& arrivals, std::uint32_t begin, std::uint32_t limit);
  [[nodiscard]] std::uint32_t stretch_limit(std::span<const data::Rows> types, std::span<const std::size_t> cursor);
  [[nodiscard]] StageCall call(std::uint32_t rank, catalog::EvaluationContext& evaluation, EventTime time,
                               bool end_of_input) const;
  [[nodiscard]] bool is_derived(std::uint32_t rank, std::string_view type) const;

  GraphState& state_;
  const plan::Component& component_;
  std::uint32_t shard_;
  std::vector<StageTime*> times_;  // by rank: into own_times_ while one of several shards runs, else into state_
  std::vector<Place> closing_;                  // operators with deadlines
  std::vector<std::uint32_t> running_;          // the stages that run here
  std::vector<Place> closing_in_tasks_;
  TraceRecorder* trace_ = nullptr;
  std::vector<std::vector<Place>> held_before_; // by rank: operators of other stages whose rows limit its time
  std::vector<std::vector<std::uint32_t>> holding_;  // by rank: its own operators that hold rows
  std::vector<std::vector<bool>> finished_;     // by rank and operator, at the end of input

  // While an epoch runs:
  const data::Epoch* epoch_ = nullptr;
  StageObserver* stage_observer_ = nullptr;
  std::map<std::uint32_t, StageTime> own_times_;
  std::vector<catalog::ShardNotes>* notes_ = nullptr;  // by rank; null if there is one shard
  TraceReplay* replay_ = nullptr;
  std::uint32_t position_ = 0;
  EventTime clock_;
  ProducedRows produced_;                       // of the current flow
  std::optional<EventTime> deadline_;           // that the current flow belongs to
  std::vector<bool> ticking_;                   // by timer: its tick is being run
};

}  // namespace varpulis::runtime
