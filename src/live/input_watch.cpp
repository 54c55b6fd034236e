#include "live/input_watch.h"

#include <algorithm>

namespace varpulis::live {
namespace {

/// A producer with exponential backoff waits about as long as the outage has lasted. A fixed period would let a
/// connection that often drops for a moment hold the clock forever.
std::int64_t end_of_grace(std::int64_t begin, std::int64_t end) {
  return end + std::min(2 * (end - begin), InputWatch::grace_max);
}

}  // namespace

void InputWatch::confirm(std::int64_t now) {
  const MutexLock lock(mutex_);
  if (confirmed_at_ && now - *confirmed_at_ > gap_max)
    held_until_ = std::max(held_until_, end_of_grace(*confirmed_at_, now));
  confirmed_at_ = now;
}

void InputWatch::stop_expecting() {
  const MutexLock lock(mutex_);
  confirmed_at_.reset();
}

void InputWatch::note_outage(std::int64_t begin, std::int64_t end) { hold_until(end_of_grace(begin, end)); }

void InputWatch::hold_until(std::int64_t moment) {
  const MutexLock lock(mutex_);
  held_until_ = std::max(held_until_, moment);
}

bool InputWatch::is_interrupted(std::int64_t now) const {
  const MutexLock lock(mutex_);
  return confirmed_at_ && now - *confirmed_at_ > gap_max;
}

std::int64_t InputWatch::held_until() const {
  const MutexLock lock(mutex_);
  return held_until_;
}

}  // namespace varpulis::live
