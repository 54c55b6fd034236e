#include "runtime/deadline_scheduler.h"

#include <algorithm>

#include "catalog/late_observer.h"
#include "catalog/sql_names.h"
#include "data/merge_rows.h"
#include "runtime/chain/chain_run.h"
#include "runtime/chain/timeline.h"
#include "runtime/input_rows.h"
#include "runtime/tasks/deadline_trace.h"

namespace varpulis::runtime {

using catalog::Deadline;
using data::Rows;

namespace {

/// What one call produced, behind what earlier ones did.
void append(Rows& to, Rows from) {
  if (from.empty()) return;
  if (to.empty()) {
    to = std::move(from);
    return;
  }
  const std::vector<Rows> chunks = {std::move(to), std::move(from)};
  to = data::concatenate(chunks);
}

/// The rows at positions [begin, end); `cursor` is the first row at `begin` or later and moves on.
std::vector<Rows> rows_at(std::span<const Rows> types, std::vector<std::size_t>& cursor, std::uint32_t end) {
  std::vector<Rows> result;
  for (std::size_t t = 0; t < types.size(); ++t) {
    const Rows& rows = types[t];
    if (!rows.keys) continue;
    const std::size_t first = cursor[t];
    while (cursor[t] < rows.size() && rows.position(cursor[t]) < end) ++cursor[t];
    if (cursor[t] == first) continue;
    const Rows part = rows.slice(first, cursor[t] - first);
    // What operators keep by row of a batch would otherwise cost each event as much as its whole epoch.
    result.push_back(part.size() * 4 < rows.batch->rows ? data::compact(part) : part);
  }
  return result;
}

RawRows::List pointers(const std::vector<Rows>& rows) {
  RawRows::List list(rows.size());
  std::ranges::transform(rows, list.begin(), [](const Rows& each) { return &each; });
  return list;
}

/// The row as a list of its own behind all that the stream has made so far.
Rows in_new_list(Rows row, std::uint32_t& next_list) {
  auto keys = std::make_shared<data::Keys>(*gather(row.keys, row.selection));
  row = data::compact(row);
  keys->list.resize(1);
  keys->list[0] = next_list++;
  row.keys = std::move(keys);
  return row;
}

bool reorders_results(const plan::Stage& stage) {
  return std::ranges::count(stage.operators, catalog::sql_reorder_name, &catalog::BoundOperator::name) > 0;
}

bool needs_last_rows_first(const plan::Stage& stage) {
  if (reorders_results(stage)) return true;
  for (const catalog::BoundOperator& each : stage.operators) {
    if (each.spec->needs_last_rows_first()) return true;
    if (each.spec->needs_time()) break;
  }
  return false;
}

}  // namespace

bool DeadlineScheduler::Due::before(const Due& other) const {
  return fires_before(deadline, place.rank, other.deadline, other.place.rank);
}

DeadlineScheduler::DeadlineScheduler(GraphState& state, const plan::Component& component, std::uint32_t shard)
    : state_(state),
      component_(component),
      shard_(shard),
      times_(state.stages.size()),
      running_(component.stages),
      held_before_(state.stages.size()),
      holding_(state.stages.size()),
      finished_(state.stages.size()),
      produced_(state.stages.size()),
      ticking_(state.plan->timers.size(), false) {
  for (const std::uint32_t rank : component.stages) {
    const plan::Stage& stage = state.plan->stages[rank];
    times_[rank] = &state.times[rank];
    finished_[rank].assign(stage.operators.size(), false);
    for (std::uint32_t op = 0; op < stage.operators.size(); ++op) {
      if (stage.operators[op].spec->needs_time()) closing_.push_back({.rank = rank, .op = op});
      if (stage.operators[op].spec->holds_rows()) holding_[rank].push_back(op);
    }
    for (const std::uint32_t producer : stage.upstream) {
      for (const std::uint32_t op : holding_[producer]) held_before_[rank].push_back({.rank = producer, .op = op});
    }
  }
}

std::optional<DeadlineScheduler::Holder> DeadlineScheduler::held_back_by(std::uint32_t rank) {
  const StageTime& own = time_of(rank);
  if (own.under_watermark()) return std::nullopt;
  std::optional<Holder> slowest;
  for (const Place held : held_before_[rank]) {
    if (finished_[held.rank][held.op]) continue;
    const EventTime time = std::min(time_of(held.rank).time(), operator_at(held).output_time_lower_bound());
    if (time < (slowest ? slowest->time : own.time())) slowest = {.rank = held.rank, .time = time};
  }
  return slowest;
}

EventTime DeadlineScheduler::time_before(std::uint32_t rank) {
  if (held_before_[rank].empty() || !runner_of(rank).needs_time()) return time_of(rank).time();
  const std::optional<Holder> holder = held_back_by(rank);
  return holder ? holder->time : time_of(rank).time();
}

EventTime DeadlineScheduler::time_at(Place place) {
  EventTime time = time_before(place.rank);
  for (const std::uint32_t op : holding_[place.rank]) {
    if (op < place.op && !finished_[place.rank][op]) time = std::min(time, operator_at({.rank = place.rank, .op = op}).output_time_lower_bound());
  }
  return time;
}

/// When time_at() reaches `to` if nothing comes any more, `clock` being now; none: not before something else has happened.
std::optional<EventTime> DeadlineScheduler::earliest_clock(Place place, EventTime to, EventTime clock) {
  const StageTime& own = time_of(place.rank);
  std::optional<EventTime> reached = own.earliest_clock(to, clock);
  const auto lets_pass = [&](Place holder) { return operator_at(holder).output_time_lower_bound() >= to; };
  if (!own.under_watermark()) {
    for (const Place holder : held_before_[place.rank]) {
      const std::optional<EventTime> before = time_of(holder.rank).earliest_clock(to, clock);
      if (!reached || !before || !lets_pass(holder)) return std::nullopt;
      reached = std::max(*reached, *before);
    }
  }
  const auto is_free = [&](std::uint32_t op) { return op >= place.op || lets_pass({.rank = place.rank, .op = op}); };
  return std::ranges::all_of(holding_[place.rank], is_free) ? reached : std::nullopt;
}

void DeadlineScheduler::find_wake_up(WakeUp& wake_up) {
  const auto consider = [&](Place place) {
    const catalog::OperatorSpec& spec = *state_.plan->stages[place.rank].operators[place.op].spec;
    const std::optional<EventTime> awaited = awaited_time(spec, operator_at(place), time_of(place.rank).time());
    if (awaited) wake_up.consider(earliest_clock(place, *awaited, wake_up.clock()));
  };
  std::ranges::for_each(closing_, consider);
  std::ranges::for_each(closing_in_tasks_, consider);
  // Whether a row that a stream before it makes is late hangs on how far the watermark ever was.
  for (const std::uint32_t rank : component_.stages) {
    const StageTime& time = time_of(rank);
    if (time.under_watermark() && !state_.plan->stages[rank].upstream.empty()) wake_up.consider(time.next_idle_name(wake_up.clock()));
  }
}

std::optional<DeadlineScheduler::Due> DeadlineScheduler::next_due(std::optional<std::uint32_t> only, std::optional<EventTime> limit, bool end_of_input) {
  std::optional<Due> best;
  const auto consider = [&](Due due) {
    if (!best || due.before(*best)) best = std::move(due);
  };
  for (const Place place : closing_) {
    if (only && place.rank != *only) continue;
    std::optional<Deadline> deadline = operator_at(place).next_deadline();
    // Stream time may be far beyond a tick in a gap; what ends only after its time still takes the tick.
    if (!deadline || (limit && !deadline->reached(*limit, false))) continue;
    // After the input has ended, a result with exactly the current time may still arrive.
    const bool is_final = end_of_input && !reorders_results(state_.plan->stages[place.rank]);
    // What is held back makes time earlier, never later.
    if (!deadline->reached(time_of(place.rank).time(), is_final) || !deadline->reached(time_at(place), is_final))
      continue;
    consider({.deadline = std::move(*deadline), .place = place, .timer = {}});
  }
  const TraceEntry* const traced = replay_ == nullptr || only ? nullptr : replay_->due_at(position_);
  if (traced != nullptr && (!limit || traced->deadline->reached(*limit, false)))
    consider({.deadline = *traced->deadline, .place = {.rank = traced->rank}, .timer = {}, .is_replayed = true});
  if (only || end_of_input) return best;
  for (const std::uint32_t timer : component_.timers) {
    const std::optional<EventTime> next = state_.timers.next(timer);
    if (ticking_[timer] || !next || *next > clock_ || (limit && *next > *limit)) continue;
    consider({.deadline = {.time = *next}, .place = {.rank = state_.plan->timers[timer].stage}, .timer = timer});
  }
  return best;
}

void DeadlineScheduler::run_deadlines(std::optional<std::uint32_t> only, std::optional<EventTime> limit, bool end_of_input) {
  while (const std::optional<Due> due = next_due(only, limit, end_of_input)) {
    if (due->timer) tick(*due->timer, due->deadline.time);
    else if (due->is_replayed) fire_replayed(*due);
    else fire(*due, !only, end_of_input);
  }
}

void DeadlineScheduler::fire(const Due& due, bool flow_on, bool end_of_input) {
  const std::uint32_t rank = due.place.rank;
  StageTime& time = time_of(rank);
  const std::optional<EventTime> outer = deadline_;
  if (!deadline_) deadline_ = due.deadline.time;
  const catalog::Firing firing{.position = position_, .deadline = *deadline_, .inferred = time.inferred()};
  // Behind a row that is released, the watermark stands at that row.
  const EventTime watermark = due.deadline.release ? time.lower_watermark(due.deadline.time) : EventTime();
  catalog::EvaluationContext evaluation = state_.evaluation(rank, *epoch_);
  const std::uint32_t list = runner_of(rank).next_list();
  const EventTime now = due.deadline.release ? std::min(time_before(rank), due.deadline.time) : time_before(rank);
  Produced made = runner_of(rank).fire(due.place.op, firing, call(rank, evaluation, now, end_of_input));
  if (due.deadline.release) time.restore_watermark(watermark);
  if (flow_on) produced_.clear(component_.stages);
  add_produced(rank, std::move(made));
  if (flow_on) flow_from(rank + 1, {}, false);
  deadline_ = outer;
  if (trace_ == nullptr || !flow_on) return;
  TraceEntry entry{.position = position_, .deadline = due.deadline, .rank = rank};
  if (list < (*notes_)[rank].turns.size()) entry.turn = (*notes_)[rank].turns[list];
  trace_->add_firing(std::move(entry), due.place.op, produced_);
}

void DeadlineScheduler::fire_replayed(const Due& due) {
  const std::optional<EventTime> outer = deadline_;
  if (!deadline_) deadline_ = due.deadline.time;
  produced_.clear(component_.stages);
  replay_->fire(produced_);
  flow_from(due.place.rank + 1, {}, false);
  deadline_ = outer;
}

void DeadlineScheduler::tick(std::uint32_t timer, EventTime at) {
  const plan::Timer& from = state_.plan->timers[timer];
  const std::uint64_t passed_over = state_.timers.tick(timer, clock_);
  if (passed_over > 0) runner_of(from.stage).count(catalog::Counter::ticks_passed_over, passed_over);
  for (const std::uint32_t rank : component_.stages) time_of(rank).observe_tick(from.type, at, clock_);
  ticking_[timer] = true;
  run_deadlines({}, at, false);
  ticking_[timer] = false;
  deadline_ = at;
  const std::vector<Timers::Tick> ticks = {{.position = position_, .at = at}};
  const Rows raw = state_.timers.rows(timer, ticks, epoch_->first_position);
  flow(RawRows::List{&raw});
  deadline_.reset();
}

void DeadlineScheduler::flow(std::span<const Rows* const> raw) {
  produced_.clear(component_.stages);
  flow_from(0, raw, false);
}

void DeadlineScheduler::flow_from(std::uint32_t rank, std::span<const Rows* const> raw, bool end_of_input) {
  for (const std::uint32_t each : running_) {
    if (each < rank) continue;
    catalog::EvaluationContext evaluation = state_.evaluation(each, *epoch_);
    StageRunner& runner = runner_of(each);
    receive(each, runner.collect_input(raw, state_.plan->stages, produced_, evaluation, MergeOrder::production, notes_),
            end_of_input);
  }
}

bool DeadlineScheduler::is_derived(std::uint32_t rank, std::string_view type) const {
  return std::ranges::any_of(state_.plan->stages[rank].upstream, [&](std::uint32_t producer) {
    const plan::Stage& stage = state_.plan->stages[producer];
    return stage.name == type || std::ranges::find(stage.routes, type) != stage.routes.end();
  });
}

void DeadlineScheduler::receive(std::uint32_t rank, Rows rows, bool end_of_input) {
  if (rows.empty()) return;
  StageRunner& runner = runner_of(rank);
  StageTime& time = time_of(rank);
  catalog::EvaluationContext evaluation = state_.evaluation(rank, *epoch_);
  if (!time.under_watermark() && (!end_of_input || needs_last_rows_first(runner.stage()))) {
    add_produced(rank, runner.process(std::move(rows), call(rank, evaluation, time_before(rank), end_of_input)));
    return;
  }
  if (!time.under_watermark() && may_batch() && can_batch_last_rows(runner)) {
    add_produced(rank, run_last_rows(runner, time, std::move(rows), call(rank, evaluation, time.time(), true)));
    return;
  }
  bool any_late = false;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Rows row = rows.slice(i, 1);
    if (time.under_watermark()) {
      if (is_derived(rank, row.type_of(0)) && !epoch_->is_outlier(row.position(0), row.time(0))) {
        time.observe_derived(row.type_of(0), row.time(0), clock_);
        run_deadlines(rank, {}, false);
      }
      if (time.is_late(row.time(0), time.time())) {
        if (evaluation.late_observer != nullptr) evaluation.late_observer->late(evaluation.stream, row, 0, time.time());
        runner.reject_late(in_new_list(row, runner.next_list()));
        any_late = true;
        continue;
      }
    }
    if (end_of_input) {
      time.raise(row.time(0));
      run_deadlines(rank, {}, false);
    }
    StageCall of_row = call(rank, evaluation, time_before(rank), end_of_input);
    of_row.wave = 1;  // the lists of all rows were numbered before the first row ran
    add_produced(rank, runner.process(row, of_row));
  }
  if (any_late) add_produced(rank, runner.process({}, call(rank, evaluation, time.time(), end_of_input)));
}

bool DeadlineScheduler::may_batch() const {
  return stage_observer_ == nullptr && !state_.options.step_everything && state_.plan->fast_paths;
}

void DeadlineScheduler::add_produced(std::uint32_t rank, Produced produced) {
  if (produced.empty()) return;
  append(produced_.at(rank).rows, std::move(produced.rows));
  append(produced_.at(rank).routed, std::move(produced.routed));
  append(produced_.at(rank).late, std::move(produced.late));
}

StageCall DeadlineScheduler::call(std::uint32_t rank, catalog::EvaluationContext& evaluation, EventTime time,
                                  bool end_of_input) const {
  return {.epoch = *epoch_,
          .evaluation = evaluation,
          .stage_observer = stage_observer_,
          .time = time,
          .end_of_input = end_of_input,
          .notes = notes_ == nullptr ? nullptr : &(*notes_)[rank],
          .wave = 0};
}

/// The end of the stretch from `begin` in which no deadline can fall due after `begin` itself, so that its rows may flow together.
std::uint32_t DeadlineScheduler::stretch(const Arrivals& arrivals, std::uint32_t begin, std::uint32_t limit) {
  const data::Epoch& epoch = arrivals.epoch;
  if (component_.one_by_one) return begin + 1;
  EventTime bound = trace_ == nullptr ? EventTime::max() : trace_->harmless_until();
  for (const Place place : closing_) {
    if (const std::optional<Deadline> deadline = operator_at(place).next_deadline()) bound = std::min(bound, deadline->time);
  }
  for (const std::uint32_t timer : component_.timers) bound = std::min(bound, state_.timers.next(timer).value_or(EventTime::max()));
  std::uint32_t end = begin;
  do {
    const std::uint32_t type = epoch.type_of_position[end];
    if (type < epoch.types.size() && !epoch.types[type].empty()) {  // of types that no stream reads there is no time
      for (const Place place : closing_) {
        const catalog::OperatorSpec& spec = *state_.plan->stages[place.rank].operators[place.op].spec;
        bound = std::min(bound, spec.earliest_deadline({arrivals.time[end]}));
      }
      if (trace_ != nullptr) bound = std::min(bound, trace_->harmless_until({arrivals.time[end]}));
    }
    ++end;
  } while (end < limit && EventTime{epoch.clock[end]} < bound);
  return end;
}

/// A stretch ends before a replayed deadline, and after each row where a trace needs that.
std::uint32_t DeadlineScheduler::stretch_limit(std::span<const Rows> types, std::span<const std::size_t> cursor) {
  std::uint32_t limit = epoch_->positions;
  if (replay_ != nullptr) return std::min(limit, replay_->next_firing());
  if (trace_ == nullptr || !trace_->needs_each_row()) return limit;
  for (std::size_t t = 0; t < types.size(); ++t) {
    if (cursor[t] < types[t].size()) limit = std::min(limit, types[t].position(cursor[t]) + 1);
  }
  return limit;
}

void DeadlineScheduler::begin_epoch(EpochTask& task, const std::map<std::uint32_t, StageTime>* times) {
  epoch_ = &task.epoch;
  stage_observer_ = task.stage_observer;
  // Lists are numbered throughout: rows of several flows may share a position.
  for (const std::uint32_t rank : component_.stages) runner_of(rank).next_list() = first_list;
  if (times == nullptr) return;
  notes_ = &task.shards[shard_].notes;
  for (const auto& [rank, time] : *times) times_[rank] = &own_times_.emplace(rank, time).first->second;
}

void DeadlineScheduler::end_epoch(EpochTask& task) {
  for (const std::uint32_t rank : component_.stages) {
    task.shards[shard_].effects[rank] = runner_of(rank).take_effects();
    times_[rank] = &state_.times[rank];
  }
  own_times_.clear();
  notes_ = nullptr;
  replay_ = nullptr;
}

void DeadlineScheduler::leave_to_tasks(std::span<const std::uint32_t> ranks) {
  const auto is_left = [&](std::uint32_t rank) { return std::ranges::binary_search(ranks, rank); };
  std::erase_if(running_, is_left);
  std::ranges::copy_if(closing_, std::back_inserter(closing_in_tasks_), is_left, &Place::rank);
  std::erase_if(closing_, [&](Place place) { return is_left(place.rank); });
}

void DeadlineScheduler::run(EpochTask& task, const DividedInput* divided) {
  begin_epoch(task, divided == nullptr ? nullptr : &divided->times);
  const std::vector<Rows>& raw = divided == nullptr ? task.epoch.types : divided->raw[shard_];
  const ChainShard chain{.state = state_,
                         .component = component_,
                         .shard = shard_,
                         .times = times_,
                         .notes = notes_,
                         .produced = produced_};
  const bool is_one_event = task.epoch.positions == 1 && task.epoch.ticks == 0;
  if (trace_ != nullptr || !may_batch() || is_one_event || !can_run_chain(chain)) run_positions(task, raw);
  else run_chain(chain, task, pointers(raw));
  end_epoch(task);
}

void DeadlineScheduler::replay(EpochTask& task, TraceReplay& trace, std::span<const Rows> raw) {
  replay_ = &trace;
  begin_epoch(task, nullptr);
  run_positions(task, raw);
  end_epoch(task);
}

void DeadlineScheduler::run_positions(const EpochTask& task, std::span<const Rows> types) {
  const Arrivals& arrivals = task.arrivals;
  const data::Epoch& epoch = task.epoch;
  std::vector<std::size_t> cursor(types.size(), 0);
  std::vector<catalog::TimeStep> steps;
  std::vector<RawRows::List> timing;
  for (const std::uint32_t rank : component_.stages) timing.push_back(task.raw.events_of(state_.raw_types.timing(rank)));
  const auto observe = [&](std::uint32_t begin, std::uint32_t end) {
    for (std::size_t i = 0; i < timing.size(); ++i)
      time_of(component_.stages[i]).observe(arrivals, timing[i], begin, end, steps);
    steps.clear();
  };
  for (std::uint32_t p = 0; p < epoch.positions;) {
    position_ = p;
    clock_ = {epoch.clock[p]};
    observe(p, p + 1);
    for (const std::uint32_t timer : component_.timers) state_.timers.begin_gap(timer);
    run_deadlines({}, {}, false);
    const std::uint32_t end = stretch(arrivals, p, stretch_limit(types, cursor));
    if (end > p + 1) observe(p + 1, end);
    const std::vector<Rows> raw = rows_at(types, cursor, end);
    if (replay_ != nullptr) {
      produced_.clear(component_.stages);
      if (replay_->pass(end, produced_) || !raw.empty()) flow_from(0, pointers(raw), false);
    } else if (!raw.empty()) {
      flow(pointers(raw));
      if (trace_ != nullptr) trace_->add_events(end - 1, produced_);
    }
    p = end;
  }
}

void DeadlineScheduler::finish(std::span<DeadlineScheduler> shards, EpochTask& last) {
  begin_finish(shards, last, shards.size() > 1);
  for (const std::uint32_t rank : shards.front().running_) finish_stage(shards, rank);
  for (DeadlineScheduler& shard : shards) shard.end_epoch(last);
}

void DeadlineScheduler::replay_finish(EpochTask& last, TraceReplay& trace) {
  replay_ = &trace;
  begin_finish({this, 1}, last, false);
  trace.pass(1, produced_);
  for (const std::uint32_t rank : component_.stages) {
    if (std::ranges::binary_search(running_, rank)) finish_stage({this, 1}, rank);
    else finished_[rank].assign(finished_[rank].size(), true);
  }
  end_epoch(last);
}

void DeadlineScheduler::begin_finish(std::span<DeadlineScheduler> shards, EpochTask& last, bool divided) {
  GraphState& state = shards.front().state_;
  const std::vector<std::uint32_t>& stages = shards.front().component_.stages;
  const EventTime clock{last.epoch.clock.back()};
  std::map<std::uint32_t, StageTime> times;
  for (const std::uint32_t rank : stages) {
    state.times[rank].end_input(clock);
    times.emplace(rank, state.times[rank]);
  }
  for (DeadlineScheduler& shard : shards) {
    shard.begin_epoch(last, divided ? &times : nullptr);
    shard.position_ = 0;
    shard.clock_ = clock;
    shard.run_deadlines({}, {}, true);
    shard.produced_.clear(stages);
  }
}

void DeadlineScheduler::receive_last_rows(std::uint32_t rank) {
  catalog::EvaluationContext evaluation = state_.evaluation(rank, *epoch_);
  Rows rows =
      runner_of(rank).collect_input({}, state_.plan->stages, produced_, evaluation, MergeOrder::production, notes_);
  receive(rank, std::move(rows), true);
  run_deadlines(rank, {}, true);
}

void DeadlineScheduler::finish_stage(std::span<DeadlineScheduler> shards, std::uint32_t rank) {
  const GraphState& state = shards.front().state_;
  for (DeadlineScheduler& shard : shards) shard.receive_last_rows(rank);
  for (std::uint32_t op = 0; op < state.stages[rank].operator_count(); ++op) {
    for (DeadlineScheduler& shard : shards) shard.release_held_rows({.rank = rank, .op = op});
    for (DeadlineScheduler& shard : shards) shard.finish_operator({.rank = rank, .op = op});
  }
}

/// Rows held for reordering come first, as if the watermark had reached the last of them. Outliers do not raise it.
void DeadlineScheduler::release_held_rows(Place place) {
  for (auto held = operator_at(place).next_deadline();
       held && held->release && held->time <= time_of(place.rank).latest(); held = operator_at(place).next_deadline()) {
    time_of(place.rank).raise_watermark(held->time);
    state_.times[place.rank].raise_watermark(held->time);
    run_deadlines(place.rank, {}, true);
  }
}

void DeadlineScheduler::finish_operator(Place place) {
  StageTime& time = time_of(place.rank);
  if (time.under_watermark()) {  // another shard may have released a later row
    time.raise_watermark(state_.times[place.rank].time());
    run_deadlines(place.rank, {}, true);
  }
  catalog::EvaluationContext evaluation = state_.evaluation(place.rank, *epoch_);
  StageCall of_batch = call(place.rank, evaluation, time.time(), true);
  of_batch.wave.reset();
  add_produced(place.rank, runner_of(place.rank).finish_operator(place.op, of_batch));
  finished_[place.rank][place.op] = true;
  run_deadlines(place.rank, {}, true);
}

}  // namespace varpulis::runtime
