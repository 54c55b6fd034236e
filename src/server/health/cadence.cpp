#include "server/health/cadence.h"

#include <algorithm>
#include <utility>

namespace varpulis::server {

void Cadence::Period::add(std::int64_t pause) {
  ++pauses;
  second_longest = std::max(second_longest, std::min(longest, pause));
  longest = std::max(longest, pause);
}

void Cadence::observe(std::uint64_t messages, std::int64_t date) {
  silent_since_ = std::min(silent_since_, date);  // the clock may have been set back
  if (std::exchange(messages_, messages) == messages || messages == 0) return;
  if (date - period_begin_ >= period_min && current_.pauses >= pauses_min) {
    previous_ = std::exchange(current_, Period());
    period_begin_ = date;
  }
  if (std::exchange(has_received_, true)) current_.add(date - silent_since_);
  silent_since_ = date;
}

void Cadence::resume(std::uint64_t messages, std::int64_t last_arrival) {
  messages_ = messages;
  has_received_ = has_received_ || last_arrival > 0;
  silent_since_ = std::max(silent_since_, last_arrival);
}

std::optional<std::int64_t> Cadence::limit() const {
  if (current_.pauses + previous_.pauses < pauses_min) return std::nullopt;
  Period both = current_;
  both.add(previous_.longest);
  both.add(previous_.second_longest);
  return std::max(limit_min, limit_factor * both.second_longest);
}

}  // namespace varpulis::server
