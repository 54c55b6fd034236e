#include "runtime/batch_scheduler.h"

#include "catalog/late_observer.h"
#include "plan/table_copies.h"
#include "runtime/divide_rows.h"
#include "runtime/input_rows.h"

namespace varpulis::runtime {

using data::Rows;

void BatchScheduler::add_ticks(const plan::Component& component, EpochTask& task) {
  const data::Epoch& epoch = task.epoch;
  std::vector<std::vector<Timers::Tick>> ticks(component.timers.size());
  for (std::uint32_t p = 0; p < epoch.positions; ++p) {
    const EventTime clock{epoch.clock[p]};
    for (std::size_t t = 0; t < component.timers.size(); ++t) {
      const std::uint32_t timer = component.timers[t];
      state_.timers.begin_gap(timer);
      for (auto next = state_.timers.next(timer); next && *next <= clock; next = state_.timers.next(timer)) {
        ticks[t].push_back({.position = p, .at = *next});
        const std::uint64_t passed_over = state_.timers.tick(timer, clock);
        if (passed_over > 0) task.ticks_passed_over.emplace_back(state_.plan->timers[timer].stage, passed_over);
      }
    }
  }
  for (std::size_t t = 0; t < ticks.size(); ++t) {
    if (!ticks[t].empty()) task.raw.add_ticks(state_.timers.rows(component.timers[t], ticks[t], epoch.first_position));
  }
}

Rows BatchScheduler::take_late(Rows& rows, catalog::TimeSteps steps, EventTime before, const StageTime& time,
                               const catalog::EvaluationContext& evaluation) {
  data::Bitmap late(rows.size(), false);
  EventTime watermark = before;
  std::size_t step = 0;
  bool any = false;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    while (step < steps.size() && steps[step].position <= rows.position(i)) watermark = steps[step++].time;
    if (!time.is_late(rows.time(i), watermark)) continue;
    if (evaluation.late_observer != nullptr) evaluation.late_observer->late(evaluation.stream, rows, i, watermark);
    late.set(i);
    any = true;
  }
  if (!any) return {};
  Rows result = rows.where(late);
  late.invert();
  rows = rows.where(late);
  return result;
}

DividedInput BatchScheduler::divide(const plan::Component& component, std::uint32_t shards, const EpochTask& task) {
  DividedInput input;
  input.raw = divide_rows(task.epoch, *state_.plan, component, shards);
  if (!component.tables.empty()) {
    input.division = &component.division;
    input.whole = undivided_rows(task.epoch, *state_.plan, component);
  }
  input.steps.resize(state_.stages.size());
  for (const std::uint32_t rank : component.stages) {
    if (!component.stepped && !state_.stages[rank].follows_time()) continue;
    if (component.stepped || state_.times[rank].under_watermark()) input.times.emplace(rank, state_.times[rank]);
    state_.times[rank].observe(task.arrivals, task.raw.events_of(state_.raw_types.timing(rank)), 0, task.epoch.positions, input.steps[rank]);
  }
  for (const std::uint32_t rank : component.division.exchanging) input.exchanged[rank].resize(shards);
  return input;
}

Rows BatchScheduler::collect_shard_input(std::uint32_t rank, std::uint32_t shard, const DividedInput& divided,
                                         EpochTask& task) {
  RawRows::List raw;
  const auto reads_all = [&](const Rows& rows) {
    return divided.division != nullptr && rows.type && plan::reads_all_rows(*divided.division, rank, *rows.type);
  };
  for (const Rows& each : divided.raw[shard]) {
    if (!reads_all(each)) raw.push_back(&each);
  }
  for (const Rows& each : divided.whole) {
    if (reads_all(each)) raw.push_back(&each);
  }
  StageRunner& runner = state_.stage(shard, rank);
  ShardWork& work = task.shards[shard];
  runner.next_list() = 0;
  catalog::EvaluationContext evaluation = state_.evaluation(rank, task.epoch);
  return runner.collect_input(raw, state_.plan->stages, work.produced, evaluation, &work.notes);
}

void BatchScheduler::publish_input(std::uint32_t rank, std::uint32_t shard, DividedInput& divided, EpochTask& task) {
  ExchangedInput& own = divided.exchanged.at(rank)[shard];
  own.rows = collect_shard_input(rank, shard, divided, task);
  if (own.rows.empty()) return;
  const catalog::OperatorSpec& first = *state_.plan->stages[rank].operators.front().spec;
  own.for_others = first.rows_for_other_shards(own.rows);
  if (task.epoch.outliers.empty() || first.state_scope().cross_key != catalog::StateScope::CrossKey::expiry) return;
  data::Bitmap trusted(own.for_others.size(), true);
  for (std::size_t i = 0; i < own.for_others.size(); ++i) {
    if (task.epoch.is_outlier(own.for_others.position(i), own.for_others.time(i))) trusted.reset(i);
  }
  if (!trusted.all()) own.for_others = own.for_others.where(trusted);
}

Rows BatchScheduler::shard_input(std::uint32_t rank, std::uint32_t shard, const DividedInput& divided,
                                 EpochTask& task) {
  const auto published = divided.exchanged.find(rank);
  if (published == divided.exchanged.end()) return collect_shard_input(rank, shard, divided, task);
  const ExchangedInput& own = published->second[shard];
  for (const ExchangedInput& each : published->second) {
    if (&each != &own && !each.for_others.empty())
      task.shards[shard].notes[rank].foreign_rows.push_back(&each.for_others);
  }
  return own.rows;
}

/// Whether the epoch has nothing for a stage without raw rows: no other row, no time, and nothing left to do from the last one.
bool BatchScheduler::passes_by(std::uint32_t rank, const EpochTask& task) const {
  const StageRunner& runner = state_.stages[rank];
  if (!task.ticks_passed_over.empty()) return false;
  const ProducedRows& produced = task.shards.front().produced;
  if (std::ranges::any_of(runner.stage().upstream, [&](std::uint32_t producer) { return produced.of(producer) != nullptr; })) return false;
  if (!runner.follows_time()) return true;
  if (const SharedTime* const time = task.shared_time_of(rank)) return runner.is_settled() && time->stays();
  return runner.is_settled() && !task.raw.any_of(state_.raw_types.timing(rank)) && state_.times[rank].stays(task.epoch);
}

RawRows::List BatchScheduler::raw_of(std::uint32_t rank, const EpochTask& task) {
  const SelectedRows* const selected = task.selected.empty() ? nullptr : task.selected[rank];
  if (selected == nullptr) return task.raw.of(state_.raw_types.read_by(rank));
  // Rows that the input drops would not have entered the stage.
  if (state_.plan->stages[rank].inputs.front().filter == nullptr) state_.stages[rank].count_passed_over(selected->passed_over);
  return selected->rows.empty() ? RawRows::List() : RawRows::List{&selected->rows};
}

void BatchScheduler::run_stage(std::uint32_t rank, std::uint32_t shard, const DividedInput* divided, EpochTask& task) {
  RawRows::List raw;
  if (divided == nullptr) {
    raw = raw_of(rank, task);
    if (raw.empty() && passes_by(rank, task)) return;
  }
  const data::Epoch& epoch = task.epoch;
  StageRunner& runner = state_.stage(shard, rank);
  ShardWork& work = task.shards[shard];
  if (divided == nullptr) runner.next_list() = 0;
  for (const auto& [stage, amount] : task.ticks_passed_over) {
    if (stage == rank) runner.count(catalog::Counter::ticks_passed_over, amount);
  }
  catalog::EvaluationContext evaluation = state_.evaluation(rank, epoch);
  const StageCall call{.epoch = epoch,
                       .evaluation = evaluation,
                       .stage_observer = task.stage_observer,
                       .notes = divided == nullptr ? nullptr : &work.notes[rank],
                       .is_read = state_.is_read[rank]};
  const bool may_accept_unmerged_inputs = divided == nullptr && task.stage_observer == nullptr && task.in_order && runner.may_accept_unmerged_inputs();
  if (may_accept_unmerged_inputs) {
    const std::vector<catalog::RowsOfType> by_type = task.ranks.of(raw);
    if (runner.accepts_unmerged_inputs(by_type) && state_.times[rank].pass(epoch, task.raw.events_of(state_.raw_types.timing(rank)), task.pauses)) {
      leave(rank, runner.process_by_type(by_type, call), work);
      work.effects[rank] = runner.take_effects();
      return;
    }
  }
  Rows rows = divided != nullptr ? shard_input(rank, shard, *divided, task)
                                 : runner.collect_input(raw, state_.plan->stages, work.produced, evaluation);
  std::vector<catalog::TimeStep> own_steps;
  catalog::TimeSteps steps;
  Rows late;
  if (divided != nullptr) {
    steps = divided->steps[rank];
    if (const auto before = divided->times.find(rank); before != divided->times.end())
      late = take_late(rows, steps, before->second.time(), before->second, evaluation);
  } else if (const SharedTime* const shared = task.shared_time_of(rank)) {
    steps = own_steps = shared->steps_for(rows, runner);
    if (shared->has_late_rows()) late = take_late(rows, steps, shared->before(), state_.times[rank], evaluation);
  } else if (runner.follows_time()) {
    StageTime& time = state_.times[rank];
    const EventTime before = time.time();
    time.observe(task.arrivals, task.raw.events_of(state_.raw_types.timing(rank)), 0, epoch.positions, own_steps);
    steps = own_steps;
    if (time.under_watermark()) late = take_late(rows, steps, before, time, evaluation);
  }
  if (rows.empty() && late.empty() && !runner.needs_time() && !call.has_foreign_rows()) {
    work.effects[rank] = runner.take_effects();  // of filters that let nothing pass
    return;
  }
  runner.reject_late(late);
  leave(rank, runner.advance(std::move(rows), steps, call), work);
  work.effects[rank] = runner.take_effects();
}

void BatchScheduler::leave(std::uint32_t rank, Produced produced, ShardWork& work) const {
  if (state_.is_read[rank]) work.produced.set(rank, std::move(produced));
}

void BatchScheduler::finish(const plan::Component& component, std::uint32_t shards, EpochTask& last) {
  for (const std::uint32_t rank : component.stages) state_.times[rank].end_input({last.epoch.clock.back()});
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    for (const std::uint32_t rank : component.stages)
      finish_stage(rank, shard, shards > 1, FinishPass::deadlines, last);
    last.shards[shard].produced.clear(component.stages);
    for (const std::uint32_t rank : component.stages)
      finish_stage(rank, shard, shards > 1, FinishPass::remainder, last);
  }
}

void BatchScheduler::finish_stage(std::uint32_t rank, std::uint32_t shard, bool divided, FinishPass pass,
                                  EpochTask& last) {
  ShardWork& work = last.shards[shard];
  StageRunner& runner = state_.stage(shard, rank);
  catalog::EvaluationContext evaluation = state_.evaluation(rank, last.epoch);
  const StageCall call{.epoch = last.epoch,
                       .evaluation = evaluation,
                       .stage_observer = last.stage_observer,
                       .time = state_.times[rank].time(),
                       .end_of_input = true,
                       .notes = divided ? &work.notes[rank] : nullptr,
                       .is_read = state_.is_read[rank]};
  if (pass == FinishPass::deadlines) runner.next_list() = 0;
  Rows rows = runner.collect_input({}, state_.plan->stages, work.produced, evaluation, divided ? &work.notes : nullptr);
  if (pass == FinishPass::remainder) {
    work.produced.set(rank, runner.finish(std::move(rows), call));
    work.effects[rank] = runner.take_effects();
  } else if (!rows.empty() || runner.needs_time()) {
    const std::vector<catalog::TimeStep> steps = {{.position = 0, .time = call.time}};
    work.produced.set(rank, runner.advance(std::move(rows), steps, call));
  }
}

}  // namespace varpulis::runtime
