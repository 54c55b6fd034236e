#include "runtime/chain/chain_scheduler.h"

#include <algorithm>

#include "catalog/late_observer.h"
#include "plan/table_copies.h"

namespace varpulis::runtime {

ChainScheduler::ChainScheduler(GraphState& state, const plan::Component& component, std::uint32_t shard)
    : state_(state), component_(component), shard_(shard), produced_(state.stages.size()) {
  stages_.reserve(component.stages.size());
  for (const std::uint32_t rank : component.stages) {
    StageState& stage = stages_.emplace_back();
    stage.runner = &state.stage(shard, rank);
    stage.time = &state.times[rank];
    for (std::size_t op = 0; op < stage.runner->operator_count(); ++op) {
      stage.holds_rows = stage.holds_rows || stage.runner->flags_of(op).holds_rows;
      multiplies_rows_ = multiplies_rows_ || stage.runner->flags_of(op).multiplies_rows;
    }
    follows_rows_ = follows_rows_ || stage.time->follows_rows();
    stage.has_only_events = !stage.holds_rows && std::ranges::count(state.plan->timers, rank, &plan::Timer::stage) == 0;
    for (const std::uint32_t producer : stage.plan().upstream) {
      const StageState& earlier = stage_of(producer);
      if (earlier.holds_rows) stage.holders.push_back(&earlier);
      stage.has_only_events = stage.has_only_events && earlier.has_only_events;
    }
  }
}

ChainScheduler::StageState& ChainScheduler::stage_of(std::uint32_t rank) {
  return stages_[static_cast<std::size_t>(std::ranges::lower_bound(component_.stages, rank) -
                                          component_.stages.begin())];
}

catalog::ShardNotes* ChainScheduler::notes_of(std::uint32_t rank) const {
  return notes_ == nullptr ? nullptr : &(*notes_)[rank];
}

void ChainScheduler::begin_epoch(EpochTask& task, const DividedInput* divided, bool is_divided) {
  task_ = &task;
  divided_ = divided;
  notes_ = is_divided ? &task.shards[shard_].notes : nullptr;
  next_event_.clear();
  next_whole_event_.clear();
  gap_.reset();
  for (StageState& stage : stages_) {
    const std::uint32_t rank = stage.plan().rank;
    // Rows of several moments may share a position, and then need lists in every timeline.
    stage.runner->next_list() = stage.has_only_events && task.epoch.positions > 0 ? 0 : first_list;
    stage.effect_order.begin_epoch();
    if (divided != nullptr && task.epoch.positions > 0)
      stage.time = &own_times_.emplace(rank, divided->times.at(rank)).first->second;
  }
}

void ChainScheduler::end_epoch() {
  for (StageState& stage : stages_) stage.time = &state_.times[stage.plan().rank];
  own_times_.clear();
  events_.reset();
  whole_events_.clear();
  ticks_.clear();
  trace_ = nullptr;
  is_one_timeline_ = false;
}

void ChainScheduler::run(EpochTask& task, const DividedInput* divided) {
  begin_epoch(task, divided, divided != nullptr);
  const std::uint32_t positions = std::max<std::uint32_t>(task.epoch.positions, 1);
  for (std::uint32_t begin = 0; begin < positions; begin = timeline_.first_position() + timeline_.events()) {
    for (auto until = next_due_until(begin, EventTime::min()); until; until = next_due_until(begin, *until))
      run_slice({.begin = begin, .end = begin + 1, .due_until = until});
    run_slice({.begin = begin, .end = end_of_slice(begin)});
  }
  if (!is_one_timeline_) produced_.clear(component_.stages);
  end_epoch();
}

ChainTrace ChainScheduler::record(EpochTask& task, const DividedInput& divided) {
  ChainTrace trace;
  trace_ = &trace.moments;
  is_one_timeline_ = true;
  run(task, &divided);
  std::ranges::sort(trace.moments, {}, [&](const TracedMoment& traced) { return timeline_.indices()[traced.id]; });
  for (StageState& stage : stages_) {
    if (stage.plan().has_timed_readers) std::ranges::move(stage.frontiers, std::back_inserter(trace.frontiers));
  }
  return trace;
}

void ChainScheduler::leave_to_tasks(std::span<const std::uint32_t> ranks) {
  for (const std::uint32_t rank : ranks) stage_of(rank).runs_in_tasks = true;
}

std::size_t ChainScheduler::traced_frontiers() const {
  std::size_t count = 0;
  for (const StageState& stage : stages_) {
    if (!stage.runs_in_tasks || !stage.plan().has_timed_readers) continue;
    for (std::size_t op = 0; op < stage.runner->operator_count(); ++op)
      count += stage.runner->flags_of(op).holds_rows ? 1U : 0U;
  }
  return count;
}

void ChainScheduler::replay(EpochTask& task, ChainTrace trace) {
  begin_epoch(task, nullptr, false);
  is_one_timeline_ = true;
  const Slice slice{.begin = 0, .end = std::max<std::uint32_t>(task.epoch.positions, 1)};
  timeline_.reset(slice.begin, slice.end);
  for (const TracedMoment& traced : trace.moments) timeline_.insert(traced.moment.position, traced.moment);
  timeline_.commit();
  take_events(slice);
  add_ticks(slice);
  auto frontier = trace.frontiers.begin();
  for (StageState& stage : stages_) {
    if (!stage.runs_in_tasks || !stage.plan().has_timed_readers) continue;
    stage.frontiers.clear();
    for (std::size_t op = 0; op < stage.runner->operator_count(); ++op) {
      if (stage.runner->flags_of(op).holds_rows) stage.frontiers.push_back(std::move(*frontier++));
    }
  }
  run_stages(slice);
  end_epoch();
}

void ChainScheduler::run_slice(const Slice& slice) {
  produced_.clear(component_.stages);
  timeline_.reset(slice.begin, slice.end);
  take_events(slice);
  add_ticks(slice);
  run_stages(slice);
}

void ChainScheduler::run_stages(const Slice& slice) {
  for (StageState& stage : stages_) {
    StageRunner& runner = *stage.runner;
    const std::uint32_t rank = stage.plan().rank;
    if (stage.runs_in_tasks) {
      observe_time(stage, slice, {});
      continue;
    }
    catalog::EvaluationContext evaluation = state_.evaluation(rank, task_->epoch);
    const std::uint32_t lists_before = runner.next_list();
    data::Rows rows = runner.collect_input(raw_rows_of(rank), state_.plan->stages, produced_, evaluation, notes_,
                                           timeline_.indices());
    if (runner.follows_time() || stage.holds_rows) observe_time(stage, slice, rows);
    if (runner.follows_time()) find_time_sources(stage);
    Produced produced = run_operators(stage, std::move(rows), evaluation, lists_before);
    if (state_.is_read[rank]) produced_.set(rank, std::move(produced));
  }
}

RawRows::List ChainScheduler::raw_rows_of(std::uint32_t rank) const {
  RawRows::List raw;
  const plan::Division* const division = divided_ == nullptr ? nullptr : divided_->division;
  const auto add_read = [&](std::span<const data::Rows> types, bool are_whole = false) {
    for (const data::Rows& rows : types) {
      if (!rows.empty() && std::ranges::count(state_.plan->stages[rank].inputs, *rows.type, &plan::Input::type) > 0 &&
          are_whole == (division != nullptr && plan::reads_all_rows(*division, rank, *rows.type)))
        raw.push_back(&rows);
    }
  };
  if (division != nullptr) add_read(events_ ? whole_events_ : divided_->whole, true);
  if (events_) add_read(*events_);
  else if (divided_ != nullptr) add_read(divided_->raw[shard_]);
  else raw = task_->raw.events_of(state_.raw_types.read_by(rank));
  add_read(ticks_);
  return raw;
}

/// Moves the stage's time to the end of the slice, and leaves it by event in `time_`.
void ChainScheduler::observe_time(StageState& stage, const Slice& slice, const data::Rows& rows) {
  StageTime& time = *stage.time;
  const data::Epoch& epoch = task_->epoch;
  steps_.assign(1, {.position = slice.begin, .time = time.time(), .inferred = time.inferred()});
  RawRows::List ticks;
  for (const data::Rows& each : ticks_) {
    if (std::ranges::binary_search(stage.plan().raw_types, *each.type)) ticks.push_back(&each);
  }
  if (epoch.positions > 0 && (time.follows_rows() || !ticks.empty())) {
    time.observe(task_->arrivals, ticks, rows, slice.begin, slice.end, steps_);
  } else if (epoch.positions > 0) {
    const RawRows::List own = task_->raw.events_of(state_.raw_types.timing(stage.plan().rank));
    time.observe(task_->arrivals, own, slice.begin, slice.end, steps_);
  }
  time_.resize(slice.end - slice.begin);
  for (std::size_t step = 0; step < steps_.size(); ++step) {
    const std::uint32_t end = step + 1 < steps_.size() ? steps_[step + 1].position : slice.end;
    for (std::uint32_t p = steps_[step].position; p < end; ++p) time_[p - slice.begin] = steps_[step].time;
  }
  if (!stage.holds_rows || !stage.plan().has_timed_readers) return;
  stage.frontier_time.clear();
  stage.frontier_time.append(time_.data(), time_.size());
  data::LimitReader limits = time.limits_in(epoch);
  for (std::uint32_t event = 0; event < time_.size() && time_[event] == EventTime::min(); ++event) {
    const EventTime clock = std::min(EventTime{epoch.clock[slice.begin + event]}, limits.at(slice.begin + event));
    // At the end of input, nothing waits for the idle timeout.
    stage.frontier_time[event] = epoch.positions == 0 ? time.frontier_without_events(clock, EventTime::min())
                                                      : frontier_time_of(stage, time_[event], clock);
  }
}

void ChainScheduler::find_time_sources(StageState& stage) {
  const plan::Stage& own = stage.plan();
  sources_ = {.time = {time_.data(), time_.size()},
              .steps = steps_,
              .due_delay = own.due_delay,
              .frontier_lag = own.frontier_lag,
              .idle_timeout = stage.time->idle_timeout()};
  for (const StageState* holder : stage.holders) {
    if (holder->time->under_watermark()) sources_.limits = {task_->epoch.watermark_limits, own.raw_types};
    for (const FrontierHistory& history : holder->frontiers) sources_.frontiers.push_back(&history);
    for (std::size_t event = 0; event < time_.size(); ++event)
      time_[event] = std::min(time_[event], minus(holder->frontier_time[event], own.frontier_lag));
  }
}

/// A lookup waits for the overdue deadlines that fill its table. Only a temporal join also waits for the rows that
/// they hold, including those with its own timestamp.
void ChainScheduler::await_tables(const plan::Stage& reader) {
  awaited_.clear();
  for (const std::uint32_t rank : reader.awaited) {
    const StageState& filler = stage_of(rank);
    if (filler.time->under_watermark()) sources_.limits = {task_->epoch.watermark_limits, reader.raw_types};
    // Lookups apply the expiry of rows themselves.
    const bool has_expiry =
        filler.plan().is_table && filler.runner->flags_of(filler.runner->operator_count() - 1).holds_rows;
    const bool is_followed = std::ranges::binary_search(reader.followed, rank);
    const auto as_awaited = [is_followed](const Frontier& frontier) {
      const bool holds_back = is_followed && frontier.bound != EventTime::max();
      return Frontier{.bound = holds_back ? minus(frontier.bound, 1) : EventTime::max(), .pending = frontier.pending};
    };
    for (std::size_t i = 0; i + (has_expiry ? 1 : 0) < filler.frontiers.size(); ++i) {
      FrontierHistory& history = awaited_.emplace_back();
      history.initial = as_awaited(filler.frontiers[i].initial);
      for (const auto& [moment, frontier] : filler.frontiers[i].changes) history.record(moment, as_awaited(frontier));
      sources_.frontiers.push_back(&history);
    }
  }
  // The rows of later events can also be moved back in time on their way to the table.
  if (reader.followed.empty() || reader.frontier_lag == 0) return;
  std::size_t step = 0;
  for (std::uint32_t event = 0; event < time_.size(); ++event) {
    while (step + 1 < steps_.size() && steps_[step + 1].position <= timeline_.first_position() + event) ++step;
    time_[event] = std::min(time_[event], minus(steps_[step].time, reader.frontier_lag));
  }
}

Produced ChainScheduler::run_operators(StageState& stage, data::Rows rows, catalog::EvaluationContext& evaluation,
                                       std::uint32_t lists_before) {
  StageRunner& runner = *stage.runner;
  const std::uint32_t rank = stage.plan().rank;
  running_ = &stage;
  stage.frontiers.clear();
  if (stage.time->under_watermark()) reject_late(stage, rows, evaluation);
  // Only now, because waiting for a table does not change which rows are late.
  if (runner.follows_time() && !finishes_before_) await_tables(stage.plan());
  const StageCall call{.epoch = task_->epoch,
                       .evaluation = evaluation,
                       .stage_observer = task_->stage_observer,
                       .end_of_input = task_->epoch.positions == 0,
                       .notes = notes_of(rank),
                       .is_read = state_.is_read[rank],
                       .timeline = &timeline_};
  Produced produced = runner.run_with(*this, std::move(rows), call);
  EffectBuffer effects = runner.take_effects();
  if (effects.empty()) return produced;
  stage.effect_order.apply(effects, timeline_, lists_before, runner.next_list(), call.notes);
  task_->shards[shard_].effects[rank].append(std::move(effects));
  return produced;
}

void ChainScheduler::reject_late(StageState& stage, data::Rows& rows, const catalog::EvaluationContext& evaluation) {
  OperatorClock clock(sources_, timeline_, stage.runner->progress().back());
  const std::span<const MomentId> order = timeline_.order();
  data::Bitmap late;
  std::size_t row = 0;
  for (std::uint32_t index = 0; index < order.size(); ++index) {
    const MomentId id = order[index];
    clock.move_before(index);
    const bool is_event = id < timeline_.events() && ends_with_event_;
    const EventTime time = clock.reach(timeline_[id], is_event, clock.reachable(timeline_[id].position));
    for (; row < rows.size() && timeline_.moment_of(rows, row) == id; ++row) {
      if (!stage.time->is_late(rows.time(row), time)) continue;
      if (evaluation.late_observer != nullptr) evaluation.late_observer->late(evaluation.stream, rows, row, time);
      if (late.empty()) late = data::Bitmap(rows.size(), false);
      late.set(row);
    }
  }
  clock.move_before(static_cast<std::uint32_t>(order.size()));
  if (late.empty()) return;
  stage.runner->reject_late(rows.where(late));
  late.invert();
  rows = rows.where(late);
}

void ChainScheduler::run_operator(std::uint32_t op, const data::Rows& rows, catalog::OperatorContext& context,
                                  catalog::Emitter& out) {
  StageRunner& runner = *running_->runner;
  const catalog::OperatorFlags& flags = runner.flags_of(op);
  catalog::Operator& own = runner.operator_at(op);
  bool is_followed = flags.holds_rows && running_->plan().has_timed_readers;
  for (std::size_t later = op + 1; flags.holds_rows && later < runner.operator_count(); ++later)
    is_followed = is_followed || runner.flags_of(later).needs_time;
  FrontierHistory* const frontier = is_followed ? &running_->frontiers.emplace_back() : nullptr;
  if (flags.needs_time) {
    OperatorPass(*own.timed(), context, timeline_,
                 {.stage = running_->plan(),
                  .op = op,
                  .flags = flags,
                  .sources = sources_,
                  .progress = runner.progress()[op],
                  .frontier = frontier,
                  .trace = trace_,
                  .ends_with_event = ends_with_event_,
                  .is_last = finishes_before_.has_value(),
                  .has_tables = !component_.tables.empty()})
        .run(rows, out);
  } else {
    if (frontier != nullptr) frontier->initial.bound = own.output_time_lower_bound();
    if (!rows.empty()) own.process(rows, context, out);
    // Without time, its bound can only fall, and no later than at its first row.
    if (frontier != nullptr && !rows.empty())
      frontier->record(timeline_.moment_of(rows, 0), {.bound = own.output_time_lower_bound()});
  }
  if (op < finishes_before_.value_or(0)) finish_in_timeline(op, context, out, frontier);
  if (frontier == nullptr) return;
  sources_.frontiers.push_back(frontier);
  for (std::int64_t* delay : {&sources_.due_delay, &sources_.frontier_lag, &sources_.lag_in_stream})
    *delay = plus({*delay}, lag_of(flags)).ns;
}

}  // namespace varpulis::runtime
