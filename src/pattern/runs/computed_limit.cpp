// `.within(expression)`: each run has its own time limit. Such runs never slide.
#include <algorithm>
#include <bit>

#include "pattern/runs/matcher.h"

namespace varpulis::pattern {

std::int64_t Matcher::computed_limit_of(std::uint32_t run) const {
  const data::Value& limit = runs_.captured(run)[program_.limit_slot];
  if (limit.kind() != data::Kind::duration) return *program_.within;
  return static_cast<std::int64_t>(std::min(limit.as_duration(), static_cast<std::uint64_t>(*program_.within)));
}

/// A later step may yield a limit that has passed. Results cannot go back in time, so the run then expires at that step.
std::int64_t Matcher::computed_deadline_of(std::uint32_t run) const {
  std::int64_t deadline = deadline_of(runs_.start_of(run), computed_limit_of(run));
  for (std::uint64_t bits = program_.limit_steps; bits != 0; bits &= bits - 1) {
    const std::uint32_t element = runs_.last_of(run, static_cast<std::uint32_t>(std::countr_zero(bits)));
    if (element != none) deadline = std::max(deadline, runs_.element(element).time);
  }
  return deadline;
}

bool Matcher::compute_limit(std::uint32_t run, Events& events) {
  if (!runs_.captured(run)[program_.limit_slot].is_missing()) return true;
  for (std::uint64_t bits = program_.limit_steps; bits != 0; bits &= bits - 1) {
    if (runs_.last_of(run, static_cast<std::uint32_t>(std::countr_zero(bits))) == none) return true;
  }
  data::Value limit = events.time_limit(event_, runs_.captured(run));
  if (limit.is_missing()) {
    end(run, RunObserver::End::no_limit, events);
    return false;
  }
  runs_.captured(run)[program_.limit_slot] = std::move(limit);
  enter_expiry(run);
  if (!is_over(run, time_)) return true;
  if (is_complete(run) && !awaits_absence()) {
    ++timed_out_;
    end(run, RunObserver::End::expired, events);
  } else {
    update_waiting(run);
  }
  return false;
}

}  // namespace varpulis::pattern
