#pragma once
#include "runtime/chain/frontier.h"
#include "runtime/chain/progress.h"
#include "runtime/time_arithmetic.h"

namespace varpulis::runtime {

/// What determines the time of an operator along a timeline.
struct TimeSources {
  std::span<const EventTime> time;           // by event: the least of its stream's time and those of upstream holders
  std::span<const catalog::TimeStep> steps;  // of its own stream, from the first position on
  std::vector<const FrontierHistory*> frontiers = {};
  std::int64_t due_delay = 0;      // as in plan::Stage
  std::int64_t frontier_lag = 0;   // of all earlier operators
  std::int64_t lag_in_stream = 0;  // of those in its own stream, which `time` does not include
  std::int64_t idle_timeout = 0;
  data::LimitReader limits = {};  // of upstream watermarks
};

[[nodiscard]] inline std::int64_t lag_of(const catalog::OperatorFlags& flags) {
  return static_cast<std::int64_t>(std::min<std::uint64_t>(flags.frontier_lag, INT64_MAX));
}

/// The time of one operator as it walks a timeline (docs/reference/semantics.md#time-between-streams).
class OperatorClock {
 public:
  /// All three outlive the clock.
  OperatorClock(const TimeSources& sources, const Timeline& timeline, OperatorProgress& progress)
      : sources_(sources),
        timeline_(timeline),
        progress_(progress),
        upstream_(sources.frontiers, timeline),
        limits_(sources.limits) {
    bound_ = held_bound();
  }

  /// Moves to the point before the moment at `index`, one index at a time. True: held rows now allow another time.
  bool move_before(std::uint32_t index) {
    if (!upstream_.is_stale(index)) return false;
    upstream_.seek(index);
    const EventTime before = std::exchange(bound_, held_bound());
    const catalog::DueTime& due = timeline_[timeline_.order()[index - 1]].due;
    // Otherwise, the deadlines that it lets pass are due no earlier by themselves.
    if (bound_ > before && due.time > plus(before, sources_.due_delay) && due != catalog::DueTime::never())
      progress_.unblock(before, due);
    return bound_ != before;
  }

  /// The latest time that the operator may reach at the position.
  [[nodiscard]] EventTime reachable(std::uint32_t position) const {
    const EventTime time = minus(sources_.time[position - timeline_.first_position()], sources_.lag_in_stream);
    return std::max(progress_.time, std::min(time, bound_));
  }
  /// Advances time to a moment. Stream time jumps at an event, but the deadlines before it pass that span in order.
  EventTime reach(const Moment& moment, bool is_event, EventTime reachable) {
    const EventTime time = is_event ? reachable : std::min(reachable, minus(moment.due.time, sources_.due_delay));
    return progress_.time = std::max(progress_.time, time);
  }

  /// When the deadline is due if nothing blocks it.
  [[nodiscard]] catalog::DueTime own_due_time(const catalog::Deadline& deadline, std::uint32_t rank) const {
    return {.time = plus(deadline.time, sources_.due_delay),
            .sequence = deadline.release     ? due_sequence::of_release(rank)
                        : deadline.inclusive ? due_sequence::of_inclusive_deadline(rank)
                                             : due_sequence::of_exclusive_deadline(rank)};
  }
  [[nodiscard]] catalog::DueTime due_time(const catalog::Deadline& deadline, catalog::DueTime own) const {
    return std::max({own, deadline.row_due, progress_.unblocked_at(deadline)});
  }
  [[nodiscard]] bool is_blocked(const catalog::Deadline& deadline) const {
    return !deadline.reached(std::max(bound_, progress_.time), false);
  }
  [[nodiscard]] catalog::DueTime overdue(const data::Epoch& epoch, std::uint32_t position) {
    const EventTime clock{epoch.clock[position]};
    // A watermark that waits for a partition is not idle, so that wait does not count.
    const EventTime oldest = minus(std::min(clock, limits_.at(position)), sources_.idle_timeout);
    return upstream_.first_pending(oldest, clock);
  }

 private:
  [[nodiscard]] EventTime held_bound() const {
    const EventTime bound = upstream_.bound();
    return bound == EventTime::max() ? bound : minus(bound, sources_.frontier_lag);
  }

  const TimeSources& sources_;
  const Timeline& timeline_;
  OperatorProgress& progress_;
  FrontierReader upstream_;
  data::LimitReader limits_;
  EventTime bound_;
};

}  // namespace varpulis::runtime
