#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "data/batch.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Projects the engine clock by the wall clock while no event advances it. Arguments named `now` are Clock::now().
class IdleClock {
 public:
  /// Adds the event types whose rows keep a stream of the plan from being idle.
  void watch(const plan::Plan& plan, std::int64_t idle_timeout);
  void forget_plans() { timed_types_.clear(); }

  /// The projection continues from this engine clock.
  void set_clock(EventTime clock) { base_ = clock_ = clock; }
  /// Makes at(now) equal `projected`.
  void restart(EventTime projected, std::int64_t now) {
    base_ = projected;
    since_ = now;
  }
  /// Takes each epoch of a live input.
  void observe(const data::Epoch& epoch, std::int64_t now);

  [[nodiscard]] EventTime at(std::int64_t now) const { return {base_.ns + (now - since_)}; }
  /// When at() reaches `clock`.
  [[nodiscard]] std::int64_t reaches(EventTime clock) const { return since_ + (clock.ns - base_.ns); }
  /// The projection at which the stream's own types will have been silent for the idle timeout in real time.
  [[nodiscard]] EventTime silent_from(const plan::Stage& stage, std::int64_t idle_timeout) const;
  /// The next tick, given the engine clock at which something is due.
  [[nodiscard]] EventTime tick_for(EventTime due) const;

  /// The tick may arrive later, through the journal.
  void note_request(EventTime tick) { requested_ = tick; }
  [[nodiscard]] bool awaits_tick() const { return requested_ && *requested_ > clock_; }

 private:
  /// Of the rows that keep some stream from being idle; none: there is no such row.
  [[nodiscard]] std::optional<EventTime> latest_timed_row(const data::Epoch& epoch) const;

  std::set<std::string, std::less<>> timed_types_;
  std::map<std::string, std::int64_t, std::less<>> arrived_at_;  // by timed type: when its last row came
  std::int64_t interval_ = ns_per_s;                             // between the ticks for old rows
  std::int64_t since_ = 0;
  EventTime base_;                      // the engine clock at `since_`
  EventTime clock_ = EventTime::min();  // after the last epoch
  std::optional<EventTime> requested_;
  bool has_old_rows_ = false;  // since an event last advanced the clock
};

}  // namespace varpulis::live
