#include "ops/correlations/input_clock.h"

namespace varpulis::ops::correlations {
namespace {

constexpr std::uint64_t trusted_step_max = ns_per_minute;
constexpr std::uint64_t confirming_events_min = 10, confirming_events_max = 1000;

/// One batch from one sender should not suffice.
bool confirms_jump(std::uint64_t events, std::uint64_t covered) {
  return events >= (covered >= trusted_step_max ? confirming_events_min : confirming_events_max);
}

}  // namespace

std::int64_t InputClock::observe(std::int64_t time, std::uint64_t position) {
  if (!has_started()) now_ = time;
  latest_ = time;
  if (time < earlier_by(now_, trusted_step_max)) {
    observe_behind(time);
    return now_;
  }
  behind_ = 0;
  support_ = std::min(support_ + 1, confirming_events_max);
  // An older event supports a jump only up to its own time.
  for (auto each = ahead_.rbegin(); each != ahead_.rend() && each->time > time; ++each) each->time = time;
  ahead_.push_back({.time = time, .position = position});
  const std::int64_t first = ahead_.front().time;
  std::int64_t target = confirms_jump(ahead_.size(), time_apart(first, time)) ? std::max(now_, first) : now_;
  for (; !ahead_.empty() && ahead_.front().time <= later_by(target, trusted_step_max); ahead_.pop_front())
    target = std::max(target, ahead_.front().time);
  return target;
}

void InputClock::observe_behind(std::int64_t time) {
  if (behind_++ == 0) first_behind_ = time;
  if (support_ > 0) --support_;
  // A time that is too early only delays decisions, so a tie suffices to return to it.
  if (support_ > 0 && !confirms_jump(behind_, time_apart(first_behind_, time))) return;
  now_ = time;
  behind_ = 0;
  ahead_.clear();
}

std::int64_t InputClock::finish() {
  const std::int64_t target = ahead_.empty() ? now_ : ahead_.back().time;
  ahead_.clear();
  return target;
}

void InputClock::advance(std::int64_t time) {
  if (time <= now_) return;
  if (has_started()) elapsed_ = later_by(elapsed_, time_apart(now_, time));
  now_ = time;
}

void InputClock::idle(std::uint64_t ns) {
  advance(later_by(now_, ns));
  latest_ = later_by(latest_, ns);
}

void InputClock::save(state::SnapshotWriter& to) const {
  put_items(to, now_, latest_, elapsed_, behind_, first_behind_, support_, std::uint64_t{ahead_.size()});
  for (const Jump& jump : ahead_) put_items(to, jump.time, jump.position);
}

Result<void> InputClock::load(state::SnapshotReader& from) {
  VARPULIS_CHECK(get_items(from, now_, latest_, elapsed_, behind_, first_behind_, support_));
  return get_each(from, [&] {
    Jump& jump = ahead_.emplace_back();
    return get_items(from, jump.time, jump.position);
  });
}

}  // namespace varpulis::ops::correlations
