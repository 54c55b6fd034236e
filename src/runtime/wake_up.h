#pragma once
#include <functional>
#include <optional>
#include <vector>

#include "plan/plan.h"

namespace varpulis::runtime {

/// The next moment, by the engine clock, at which something may happen while nothing comes: the earliest of those that it is told.
class WakeUp {
 public:
  /// As for Engine::wakes_at(); may be null.
  using SilentFrom = std::function<EventTime(const plan::Stage&)>;
  /// A moment that no tick may pass before `not_before`.
  struct Wait {
    EventTime moment = EventTime::min();
    EventTime not_before = EventTime::min();

    /// Both have to come.
    void include(const Wait& other) {
      moment = std::max(moment, other.moment);
      not_before = std::max(not_before, other.not_before);
    }
  };

  /// `silent_from` outlives this. `clock`: now. `is_settled`: nothing has come since the last tick, so that what is due already has come out, as far as it ever does by itself.
  WakeUp(EventTime clock, bool is_settled, const SilentFrom& silent_from)
      : clock_(clock), is_settled_(is_settled), silent_from_(silent_from) {}

  /// None: nothing happens by itself. Moments that are over stand for what is due already, which comes out at the next position.
  void consider(std::optional<EventTime> moment);
  void consider(const Wait& wait);
  /// A moment at which the time of the stage gets somewhere because its types are idle.
  [[nodiscard]] Wait by_idling(const plan::Stage& stage, EventTime moment) const {
    return {.moment = moment, .not_before = silent_from_ && moment > clock_ ? silent_from_(stage) : EventTime::min()};
  }
  [[nodiscard]] EventTime clock() const { return clock_; }
  /// Later than that.
  [[nodiscard]] std::optional<EventTime> next();

 private:
  EventTime clock_;
  bool is_settled_;
  const SilentFrom& silent_from_;
  std::optional<EventTime> next_;
  std::vector<Wait> postponed_;
};

/// The stream time that an operator with deadlines waits for, `now` being what it has come to; none: no deadline is left.
[[nodiscard]] std::optional<EventTime> awaited_time(const catalog::OperatorSpec& spec, catalog::Operator& op, EventTime now);

}  // namespace varpulis::runtime
