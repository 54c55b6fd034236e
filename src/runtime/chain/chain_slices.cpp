// How an epoch is divided into timelines, and what each starts with. The division changes no result.
#include <algorithm>

#include "data/merge_rows.h"
#include "runtime/chain/chain_scheduler.h"

namespace varpulis::runtime {
namespace {

/// Of each type, the rows from `next` on that are before position `end`. Moves `next` past them.
std::vector<data::Rows> take_until(std::span<const data::Rows> types, std::vector<std::size_t>& next,
                                   std::uint32_t end) {
  std::vector<data::Rows> taken;
  next.resize(types.size(), 0);
  for (std::size_t t = 0; t < types.size(); ++t) {
    const std::size_t first = next[t];
    while (next[t] < types[t].size() && types[t].position(next[t]) < end) ++next[t];
    if (next[t] == first) continue;
    const data::Rows part = types[t].slice(first, next[t] - first);
    // What operators keep by row of a batch would otherwise cost each slice as much as its whole epoch.
    taken.push_back(part.size() * 4 < part.batch->rows ? data::compact(part) : part);
  }
  return taken;
}

}  // namespace

/// True where every step is observed, and in the reference runs of tests.
bool ChainScheduler::steps_through_positions() const {
  return task_->stage_observer != nullptr || state_.options.step_everything || !state_.plan->fast_paths;
}

/// A timeline holds all intermediate rows, so it ends before a deadline that may multiply them.
std::uint32_t ChainScheduler::end_of_slice(std::uint32_t begin) {
  const data::Epoch& epoch = task_->epoch;
  const std::uint32_t positions = std::max<std::uint32_t>(epoch.positions, 1);
  if (is_one_timeline_) return positions;
  if (steps_through_positions()) return begin + 1;
  const EventTime now{epoch.clock[begin]};
  EventTime limit = EventTime::max();
  for (const std::uint32_t timer : component_.timers) {
    std::int64_t span = 0;
    if (!__builtin_mul_overflow(state_.plan->timers[timer].period, Timers::ticks_per_gap_max, &span))
      limit = std::min(limit, plus(now, span));
  }
  for (StageState& stage : stages_) {
    for (std::size_t op = 0; multiplies_rows_ && op < stage.runner->operator_count(); ++op) {
      if (!stage.runner->flags_of(op).multiplies_rows) continue;
      const EventTime next = std::min(stage.runner->operator_at(op).timed()->deadline_lower_bound(),
                                      stage.plan().operators[op].spec->earliest_deadline(now));
      limit = std::min(limit, plus(next, stage.plan().due_delay));
    }
  }
  const auto later = std::span(epoch.clock.data(), positions).subspan(begin + 1);
  return begin + 1 + static_cast<std::uint32_t>(std::ranges::lower_bound(later, limit.ns) - later.begin());
}

/// Likewise, the deadlines in the gap before a position get a timeline for each due time. None: the rest needs only one.
std::optional<EventTime> ChainScheduler::next_due_until(std::uint32_t position, EventTime after) {
  // A watermark that follows rows advances only with the event, and its deadlines would then come after later ones.
  if (is_one_timeline_ || follows_rows_ || (!multiplies_rows_ && !steps_through_positions())) return std::nullopt;
  EventTime first = EventTime::max();
  bool is_needed = steps_through_positions();
  const EventTime clock{task_->epoch.clock[position]};
  for (StageState& stage : stages_) {
    for (std::size_t op = 0; op < stage.runner->operator_count(); ++op) {
      const catalog::OperatorFlags& flags = stage.runner->flags_of(op);
      const auto next = flags.holds_rows ? stage.runner->operator_at(op).next_deadline() : std::nullopt;
      const EventTime due = next ? plus(next->time, stage.plan().due_delay) : EventTime::max();
      if (due > after && due < clock) first = std::min(first, due);
      is_needed = is_needed || (flags.multiplies_rows && due < clock);
    }
  }
  for (const std::uint32_t timer : component_.timers) {
    if (const auto next = state_.timers.next(timer);
        next && *next > after && *next < clock && task_->epoch.positions > 0)
      first = std::min(first, *next);
  }
  return is_needed && first < clock ? std::optional(first) : std::nullopt;
}

void ChainScheduler::take_events(const Slice& slice) {
  const data::Epoch& epoch = task_->epoch;
  ends_with_event_ = !slice.due_until;
  events_.reset();
  whole_events_.clear();
  if (slice.due_until || epoch.positions == 0) {
    timeline_[0].due = {.time = slice.due_until.value_or(EventTime{epoch.clock[0]}), .sequence = UINT64_MAX};
    events_.emplace();
    return;
  }
  for (std::uint32_t p = slice.begin; p < slice.end; ++p) {
    const std::uint32_t type = epoch.type_of_position[p];
    const bool has_time = type < epoch.types.size() && !epoch.types[type].empty();
    timeline_[p - slice.begin].due = {
        .time = {has_time ? std::min(task_->arrivals.time[p], epoch.clock[p]) : epoch.clock[p]},
        .sequence = due_sequence::of_event(epoch.first_position + p)};
  }
  if (slice.end - slice.begin == epoch.positions) return;
  events_ = take_until(divided_ == nullptr ? epoch.types : divided_->raw[shard_], next_event_, slice.end);
  if (divided_ != nullptr) whole_events_ = take_until(divided_->whole, next_whole_event_, slice.end);
}

void ChainScheduler::add_ticks(const Slice& slice) {
  const data::Epoch& epoch = task_->epoch;
  ticks_.clear();
  if (epoch.positions == 0) return;
  for (const std::uint32_t timer : component_.timers) {
    const std::uint32_t rank = state_.plan->timers[timer].stage;
    std::vector<Timers::Tick> ticks;
    std::vector<MomentId> ids;
    std::uint32_t index = 0;
    for (std::uint32_t p = slice.begin; p < slice.end; ++p) {
      const EventTime clock{epoch.clock[p]};
      if (p != gap_) state_.timers.begin_gap(timer);
      for (auto at = state_.timers.next(timer); at && *at <= slice.due_until.value_or(clock);
           at = state_.timers.next(timer)) {
        const Moment tick{.position = p,
                          .rank = rank,
                          .due = {.time = *at, .sequence = due_sequence::of_tick(rank)},
                          .key = at->ns,
                          .is_tick = true};
        const auto precedes_tick = [&](MomentId id) {
          return timeline_[id].position < p || (id >= timeline_.events() && timeline_[id].due <= tick.due);
        };
        while (precedes_tick(timeline_.order()[index])) ++index;
        ids.push_back(timeline_.insert(index, tick));
        ticks.push_back({.position = p, .at = *at});
        if (const std::uint64_t passed_over = state_.timers.tick(timer, clock); passed_over > 0)
          stage_of(rank).runner->count(catalog::Counter::ticks_passed_over, passed_over);
      }
    }
    if (ticks.empty()) continue;
    timeline_.commit();
    replace_deadline_keys(ticks_.emplace_back(state_.timers.rows(timer, ticks, epoch.first_position)),
                          [&](std::size_t i, std::int64_t) { return std::int64_t{ids[i]}; });
  }
  gap_ = slice.end - 1;
}

}  // namespace varpulis::runtime
