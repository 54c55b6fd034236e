// Holds the idle clock while events cannot reach an intake.
#include "live/intake.h"

namespace varpulis::live {

bool Intake::holds_clock() {
  if (options_.holds_clock && options_.holds_clock()) return true;
  return !unreachable_source(0).empty() || outages_.holds_clock(clock_.now());
}

std::string Intake::unreachable_source(std::int64_t duration_min) {
  const MutexLock lock(mutex_);
  for (const std::unique_ptr<Origin>& origin : origins_) {
    const std::optional<std::int64_t> since = origin->unreachable_since;
    if (since && clock_.now() - *since >= duration_min) return origin->connector;
  }
  return {};
}

void Intake::end_outage(Origin& origin) {
  if (const auto since = std::exchange(origin.unreachable_since, std::nullopt))
    outages_.note_outage(*since, clock_.now());
}

}  // namespace varpulis::live
