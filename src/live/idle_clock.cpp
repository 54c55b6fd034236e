#include "live/idle_clock.h"

#include <algorithm>

#include "plan/event_keys.h"

namespace varpulis::live {

void IdleClock::watch(const plan::Plan& plan, std::int64_t idle_timeout) {
  interval_ = std::clamp(idle_timeout / 10, 10 * ns_per_ms, 3 * ns_per_s);
  for (const plan::Stage& stage : plan.stages) {
    if (plan::follows_time(stage)) timed_types_.insert(stage.raw_types.begin(), stage.raw_types.end());
  }
}

std::optional<EventTime> IdleClock::latest_timed_row(const data::Epoch& epoch) const {
  std::optional<EventTime> latest;
  for (const data::Rows& rows : epoch.types) {
    if (rows.empty() || !timed_types_.contains(*rows.type)) continue;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (!epoch.is_outlier(rows.position(i), rows.time(i)))
        latest = std::max(latest.value_or(EventTime::min()), rows.time(i));
    }
  }
  return latest;
}

void IdleClock::observe(const data::Epoch& epoch, std::int64_t now) {
  for (const data::Rows& rows : epoch.types) {
    if (!rows.empty() && timed_types_.contains(*rows.type)) arrived_at_[*rows.type] = now;
  }
  const EventTime before = std::exchange(clock_, EventTime{epoch.clock.back()});
  const bool has_advanced = clock_ > before && clock_ != requested_;
  const std::optional<EventTime> latest = has_advanced ? clock_ : latest_timed_row(epoch);
  if (!latest) return;
  has_old_rows_ = *latest < clock_;
  if (!has_old_rows_) return restart(clock_, now);
  // Old rows keep their own stream active, but not the others. Streams measure pauses by the engine clock, so it has to
  // follow in steps that are too small for that stream to seem idle.
  if (const std::int64_t lead = at(now).ns - clock_.ns; lead > 2 * interval_) since_ += lead - 2 * interval_;
}

EventTime IdleClock::silent_from(const plan::Stage& stage, std::int64_t idle_timeout) const {
  EventTime from = EventTime::min();
  for (const std::string& type : stage.raw_types) {
    if (const auto found = arrived_at_.find(type); found != arrived_at_.end()) from = std::max(from, at(found->second));
  }
  if (from == EventTime::min()) return from;
  return __builtin_add_overflow(from.ns, idle_timeout, &from.ns) ? EventTime::max() : from;
}

EventTime IdleClock::tick_for(EventTime due) const {
  return has_old_rows_ && due.ns - interval_ > clock_.ns ? EventTime{clock_.ns + interval_} : due;
}

}  // namespace varpulis::live
