#include "server/partitions/task_clocks.h"

#include <algorithm>

namespace varpulis::server {
namespace {

std::int64_t greatest_type_time(const live::TypeTimes& times) {
  std::int64_t greatest = INT64_MIN;
  for (const auto& [type, time] : times) greatest = std::max(greatest, time);
  return greatest;
}

}  // namespace

void TaskClocks::begin_round(std::int64_t now, bool is_input_rejected) {
  if (is_hashed_) {
    holds_all_ = are_clients_blocked(now, is_input_rejected) ||
                 std::ranges::any_of(tasks_, [](const Task& each) { return !each.progress; });
    return;
  }
  holds_all_ = std::ranges::any_of(tasks_, [now](const Task& each) {
    if (each.unreachable_since) return !each.is_stopped && now - *each.unreachable_since < wait_max;
    return !each.progress || !each.progress->is_caught_up;
  });
  settled_ = latest_;
  const auto times = is_most_input_ahead() ? &live::InputTimes::trusted : &live::InputTimes::punctual;
  for (const Task& each : tasks_) {
    if (!each.progress) continue;
    for (const auto& [type, time] : each.progress->times.*times) live::raise_time(latest_, type, time);
  }
}

/// Includes the grace period in which they retry.
bool TaskClocks::are_clients_blocked(std::int64_t now, bool is_input_rejected) {
  const auto is_blocking = [](const Task& each) {
    return each.unreachable_since || (each.progress && !each.progress->accepts_input);
  };
  if (is_input_rejected || std::ranges::any_of(tasks_, is_blocking)) {
    if (!blocked_since_) blocked_since_ = now - round_interval;
    clients_.note_outage(*blocked_since_, now);
  } else {
    blocked_since_.reset();
  }
  return clients_.holds_clock(now);
}

/// As with a simulator. One device reaches only one task, so it never decides this, however much it sends.
bool TaskClocks::is_most_input_ahead() const {
  std::int64_t lead = 0;
  std::size_t ahead = 0, punctual = 0;
  for (const Task& each : tasks_) {
    if (!each.progress || each.progress->times.trusted.empty()) {
      if (!each.progress || !each.progress->is_caught_up) ++punctual;  // its input is not known yet
      continue;
    }
    lead += each.progress->times.lead;
    ++(each.progress->times.lead > 0 ? ahead : punctual);
  }
  return lead > 0 && ahead > std::max<std::size_t>(punctual, 1);
}

bool TaskClocks::begin_call(std::uint32_t task) {
  Task& own = tasks_[task];
  own.offered = settled_;
  // The input is not idle while a mark is still to come.
  return holds_all_ || greatest_type_time(own.known) < greatest_type_time(latest_);
}

TaskClocks::Marks TaskClocks::note_progress(std::uint32_t task, const hosting::TaskProgress& progress) {
  Task& own = tasks_[task];
  own.progress = progress;
  own.unreachable_since.reset();
  for (const auto& [type, time] : progress.times.trusted) live::raise_time(own.known, type, time);
  Marks marks;
  if (!progress.is_caught_up) return marks;
  for (const auto& [type, time] : own.offered) {
    const auto known = own.known.find(type);
    if (known == own.known.end() || known->second < time) marks.emplace_back(time, type);
  }
  std::ranges::sort(marks);
  return marks;
}

void TaskClocks::note_delivered(std::uint32_t task, const Marks& marks) {
  for (const auto& [time, type] : marks) live::raise_time(tasks_[task].known, type, time);
}

void TaskClocks::note_unreachable(std::uint32_t task, std::int64_t now, bool is_stopped) {
  Task& own = tasks_[task];
  if (!own.unreachable_since || own.is_stopped) own.unreachable_since = now;
  own.is_stopped = is_stopped;
}

}  // namespace varpulis::server
