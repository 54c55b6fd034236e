// The end of input (docs/reference/semantics.md#end-of-the-input): after the overdue deadlines, each stream has a
// timeline of its own, whose moments are the last rows of the earlier streams.
#include <algorithm>

#include "data/merge_rows.h"
#include "runtime/chain/chain_scheduler.h"

namespace varpulis::runtime {
namespace {

void append_rows(data::Rows& to, data::Rows rows) {
  if (rows.empty()) return;
  to = to.empty() ? std::move(rows) : data::concatenate(std::vector{std::move(to), std::move(rows)});
}

/// Gives the i-th row the moment moment_of(i).
template <typename MomentOf>
void assign_moments(data::Rows& rows, MomentOf moment_of) {
  if (rows.empty()) return;
  auto keys = std::make_shared<data::Keys>(*rows.keys);
  keys->deadline.resize(keys->position.size());
  for (std::size_t i = 0; i < rows.size(); ++i) keys->deadline[rows.row(i)] = moment_of(i);
  rows.keys = std::move(keys);
}

class RowsOfMoment final : public catalog::Emitter {
 public:
  RowsOfMoment(MomentId moment, catalog::Emitter& out) : moment_(moment), out_(out) {}
  void emit(data::Rows rows) override {
    assign_moments(rows, [this](std::size_t) { return moment_; });
    out_.emit(std::move(rows));
  }

 private:
  MomentId moment_;
  catalog::Emitter& out_;
};

/// Makes each row a moment before the one event of the timeline. Returns the frontier of the rows still to come.
FrontierHistory add_last_rows(data::Rows& rows, Timeline& timeline) {
  std::vector<EventTime> bounds(rows.size() + 1, EventTime::max());
  for (std::size_t i = rows.size(); i-- > 0;) bounds[i] = std::min(bounds[i + 1], rows.time(i));
  FrontierHistory frontier{.initial = {.bound = bounds.front()}};
  assign_moments(rows, [&](std::size_t i) {
    const MomentId id = timeline.insert(0, {.due = catalog::DueTime::never(), .key = rows.deadline(i)});
    frontier.record(id, {.bound = bounds[i + 1]});
    return id;
  });
  timeline.commit();
  return frontier;
}

}  // namespace

void ChainScheduler::finish(std::span<ChainScheduler> shards, EpochTask& last) {
  const DividedInput no_rows;
  shards.front().end_input(last);
  for (ChainScheduler& shard : shards) {
    shard.run(last, shards.size() > 1 ? &no_rows : nullptr);
    shard.finish_stages(last, shards.size() > 1);
  }
}

void ChainScheduler::end_input(const EpochTask& last) {
  for (const std::uint32_t rank : component_.stages) state_.times[rank].end_input({last.epoch.clock.back()});
}

void ChainScheduler::finish_stages(EpochTask& last, bool is_divided) {
  task_ = &last;
  notes_ = is_divided ? &last.shards[shard_].notes : nullptr;
  ends_with_event_ = true;
  for (StageState& stage : stages_) {
    if (stage.runs_in_tasks) continue;
    StageRunner& runner = *stage.runner;
    const std::uint32_t rank = stage.plan().rank;
    catalog::EvaluationContext evaluation = state_.evaluation(rank, last.epoch);
    const StageCall call{.epoch = last.epoch,
                         .evaluation = evaluation,
                         .stage_observer = last.stage_observer,
                         .time = stage.time->time(),
                         .end_of_input = true,
                         .notes = notes_of(rank),
                         .is_read = state_.is_read[rank]};
    produced_.set(rank, runner.follows_time() ? finish_timed_stage(stage, call) : finish_untimed_stage(stage, call));
    last.shards[shard_].effects[rank].append(runner.take_effects());
  }
}

Produced ChainScheduler::finish_untimed_stage(StageState& stage, const StageCall& call) {
  StageRunner& runner = *stage.runner;
  return runner.finish(runner.collect_input({}, state_.plan->stages, produced_, call.evaluation, notes_), call);
}

Produced ChainScheduler::finish_timed_stage(StageState& stage, const StageCall& call) {
  StageRunner& runner = *stage.runner;
  const std::uint32_t lists_before = runner.next_list();
  data::Rows rows = runner.collect_input({}, state_.plan->stages, produced_, call.evaluation, notes_);
  // Their keys are no moments yet.
  task_->shards[shard_].effects[stage.plan().rank].append(runner.take_effects());
  timeline_.reset(0, 1);
  timeline_[0].due = catalog::DueTime::never();
  const FrontierHistory to_come = add_last_rows(rows, timeline_);
  std::uint32_t last_timed = 0;
  bool sorts = false;
  for (std::uint32_t op = 0; op < runner.operator_count(); ++op) {
    if (runner.flags_of(op).needs_time) last_timed = op;
    sorts = sorts || runner.flags_of(op).sorts_by != catalog::SortKey::none;
  }
  // Windows emit everything in the end, so only the operators after a reorder operator need time without the bound.
  const EventTime time = sorts ? stage.time->event_time() : stage.time->time();
  const catalog::TimeStep step{.position = 0, .time = time, .inferred = stage.time->inferred()};
  sources_ = {.time = {&time, 1}, .steps = {&step, 1}, .frontiers = {&to_come}, .due_delay = stage.plan().due_delay};
  finishes_before_ = last_timed;
  Produced produced = run_operators(stage, std::move(rows), call.evaluation, lists_before);
  finishes_before_.reset();
  for (const auto part : produced_parts) restore_deadlines(produced.*part, timeline_);
  // These need no timeline, and can pass their results on in groups.
  for (std::uint32_t op = last_timed; op < runner.operator_count(); ++op) {
    Produced more = runner.finish_operator(op, call);
    for (const auto part : produced_parts) append_rows(produced.*part, std::move(more.*part));
  }
  return produced;
}

void ChainScheduler::finish_in_timeline(std::uint32_t op, catalog::OperatorContext& context, catalog::Emitter& out,
                                        FrontierHistory* frontier) {
  const auto last = static_cast<std::uint32_t>(timeline_.order().size() - 1);
  const MomentId id = timeline_.insert(last, {.rank = running_->plan().rank, .due = catalog::DueTime::never()});
  timeline_.commit();
  context.deadline_order = timeline_.indices();
  RowsOfMoment results(id, out);
  running_->runner->operator_at(op).finish(context, results);
  if (frontier != nullptr) frontier->record(id, {});
}

}  // namespace varpulis::runtime
