#include "runtime/wake_up.h"

#include <algorithm>

namespace varpulis::runtime {
namespace {

EventTime just_after(EventTime time) { return time == EventTime::max() ? time : EventTime{time.ns + 1}; }

}  // namespace

void WakeUp::consider(std::optional<EventTime> moment) {
  if (!moment || *moment == EventTime::max()) return;
  if (*moment <= clock_) {
    if (is_settled_) return;
    moment = just_after(clock_);
  }
  next_ = std::min(next_.value_or(EventTime::max()), *moment);
}

void WakeUp::consider(const Wait& wait) {
  consider(wait.moment);
  if (wait.not_before > wait.moment) postponed_.push_back(wait);
}

std::optional<EventTime> WakeUp::next() {
  // A tick advances all idle streams, whichever of them asked for it.
  std::ranges::sort(postponed_, {}, &Wait::moment);
  for (const Wait& wait : postponed_) {
    if (next_ && wait.moment <= *next_) next_ = std::max(*next_, wait.not_before);
  }
  return next_;
}

std::optional<EventTime> awaited_time(const catalog::OperatorSpec& spec, catalog::Operator& op, EventTime now) {
  const std::optional<catalog::Deadline> deadline = op.next_deadline();
  if (!deadline) return std::nullopt;
  // Where nothing comes out by time, deadlines only let go of memory, such as that of unfinished matches: it is enough to do that once, when all are
  // over that rows up to now have brought about.
  if (!spec.holds_rows()) return just_after(std::max(deadline->time, spec.earliest_deadline(now)));
  return deadline->inclusive ? deadline->time : just_after(deadline->time);
}

}  // namespace varpulis::runtime
