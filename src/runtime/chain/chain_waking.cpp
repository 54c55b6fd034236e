// Between epochs: what holds the time of a stream back, and when time alone may bring something about.
#include <algorithm>

#include "runtime/chain/chain_scheduler.h"

namespace varpulis::runtime {
namespace {

/// The least timestamp that the first `count` operators of a stage may still emit.
EventTime held_by(StageRunner& runner, std::size_t count) {
  EventTime bound = EventTime::max();
  for (std::size_t op = 0; op < count; ++op) {
    if (runner.flags_of(op).holds_rows) bound = std::min(bound, runner.operator_at(op).output_time_lower_bound());
  }
  return bound;
}

/// A row waits for an overdue deadline only up to the idle timeout.
void consider_end_of_wait(StageRunner& runner, std::int64_t idle_timeout, WakeUp& wake_up) {
  for (std::size_t op = 0; op < runner.operator_count(); ++op) {
    const auto next = runner.flags_of(op).holds_rows ? runner.operator_at(op).next_deadline() : std::nullopt;
    if (next)
      wake_up.consider(
          plus(plus(std::max(plus(next->time, runner.stage().due_delay), next->row_due.time), idle_timeout), 1));
  }
}

}  // namespace

EventTime ChainScheduler::frontier_time_of(const StageState& stage, EventTime time, EventTime clock) const {
  const std::optional<EventTime> origin = state_.timers.origin();
  return time == EventTime::min() && origin ? stage.time->frontier_without_events(clock, *origin) : time;
}

std::optional<ChainScheduler::Holder> ChainScheduler::held_back_by(std::uint32_t rank, EventTime clock) {
  const StageState& stage = stage_of(rank);
  std::optional<Holder> slowest;
  for (const StageState* holder : stage.holders) {
    const EventTime time = std::min(frontier_time_of(*holder, holder->time->time(), clock),
                                    held_by(*holder->runner, holder->runner->operator_count()));
    if (time < (slowest ? slowest->time : stage.time->time())) slowest = {.rank = holder->plan().rank, .time = time};
  }
  return slowest;
}

/// Tells when the operator's time reaches `to` if nothing comes any more, unless something else has to happen first.
void ChainScheduler::consider_time(const StageState& stage, std::uint32_t op, EventTime to, WakeUp& wake_up) const {
  if (to <= stage.runner->progress()[op].time) return wake_up.consider(EventTime::min());
  for (std::uint32_t earlier = 0; earlier < op; ++earlier) to = plus(to, lag_of(stage.runner->flags_of(earlier)));
  const plan::Stage& plan = stage.plan();
  const std::optional<EventTime> own =
      stage.time->earliest_clock(plan.followed.empty() ? to : plus(to, plan.frontier_lag), wake_up.clock());
  to = plus(to, plan.frontier_lag);
  if (!own || held_by(*stage.runner, op) < to) return;
  for (const std::uint32_t rank : plan.followed) {
    StageRunner& filler = state_.stage(shard_, rank);
    if (held_by(filler, filler.operator_count()) <= to) return;
  }
  WakeUp::Wait wait = wake_up.by_idling(plan, *own);
  for (const StageState* holder : stage.holders) {
    const StageTime& time = *holder->time;
    const std::optional<EventTime> origin = state_.timers.origin();
    const std::optional<EventTime> passes = time.time() == EventTime::min() && origin
                                                ? time.earliest_clock_without_events(to, *origin)
                                                : time.earliest_clock(to, wake_up.clock());
    if (!passes || held_by(*holder->runner, holder->runner->operator_count()) < to) return;
    wait.include(wake_up.by_idling(holder->plan(), *passes));
  }
  wake_up.consider(wait);
}

void ChainScheduler::find_wake_up(WakeUp& wake_up) {
  for (const StageState& stage : stages_) {
    StageRunner& runner = *stage.runner;
    for (std::uint32_t op = 0; op < runner.operator_count(); ++op) {
      if (!runner.flags_of(op).needs_time) continue;
      const auto awaited = awaited_time(*stage.plan().operators[op].spec, runner.operator_at(op), stage.time->time());
      if (!awaited) continue;
      consider_time(stage, op, *awaited, wake_up);
      if (runner.flags_of(op).sorts_by != catalog::SortKey::due_time) continue;
      consider_end_of_wait(runner, stage.time->idle_timeout(), wake_up);
      for (const StageState* holder : stage.holders)
        consider_end_of_wait(*holder->runner, stage.time->idle_timeout(), wake_up);
      for (const std::uint32_t rank : stage.plan().awaited)
        consider_end_of_wait(*stage_of(rank).runner, stage.time->idle_timeout(), wake_up);
    }
    // Whether a row of an earlier stream is late depends on how far the watermark ever was.
    if (stage.time->under_watermark() && !stage.plan().upstream.empty())
      wake_up.consider(stage.time->next_idle_name(wake_up.clock()));
  }
}

}  // namespace varpulis::runtime
