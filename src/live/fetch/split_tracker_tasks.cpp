// Derives the horizon from the progress of the independent tasks that feed a pipeline.
#include <algorithm>

#include "live/fetch/split_tracker.h"

namespace varpulis::live {

void SplitTracker::set_progress(std::size_t source, const TaskProgressPort::Report& report, std::int64_t now) {
  Source& own = sources_[source];
  if (report.progress.time > own.report.progress.time) own.wait = {};
  if (!report.is_repeated) split_named(own, {}).wait = {};
  own.report = report;
  has_changed_ = true;
  const std::int64_t timeout = report.progress.idle_timeout;
  if (own.doubted_since && now - *own.doubted_since >= timeout / 2) own.doubted_since.reset();
  if (report.is_repeated || report.progress.is_idle) return;
  // After a pause, the first task to get input must not pass those whose input is on its way. Tasks become idle at
  // slightly different times, so a shorter pause counts too. The doubt is shorter still, so that it cannot last.
  const bool has_resumed = !own.input_at || now - *own.input_at >= timeout / 4 * 3;
  for (Source& each : sources_) {
    if (each.task_of != own.task_of) continue;
    each.input_at = now;
    if (has_resumed) each.doubted_since = now;
  }
}

bool SplitTracker::is_lagging(const Source& task) {
  const auto is_behind = [](const auto& each) { return each.second.state != catalog::SplitState::caught_up; };
  return task.is_unknown || task.is_unreachable || std::ranges::any_of(task.splits, is_behind);
}

bool SplitTracker::is_abandoned(const Source& task) {
  return task.wait.is_expired ||
         std::ranges::any_of(task.splits, [](const auto& each) { return each.second.wait.is_expired; });
}

/// Only then does a pause help. A task that is caught up needs more input, which a paused one would block.
bool SplitTracker::is_ahead_of_lagging_input(const Source& task) const {
  return std::ranges::any_of(sources_, [&task](const Source& other) {
    if (!other.policy.is_merged) return false;
    if (!other.is_task()) {
      return std::ranges::any_of(awaited_splits(other), [&other](const WaitList::Split& awaited) {
        const auto split = other.splits.find(awaited.name);
        return split == other.splits.end() || split->second.meter->bytes() == 0;
      });
    }
    return other.report.progress.time < task.report.progress.time && is_lagging(other) && !is_abandoned(other) &&
           !other.report.is_blocked;
  });
}

void SplitTracker::update_horizon() {
  horizon_.reset();
  for (const Source& task : sources_) {
    if (!task.is_task()) continue;
    Horizon& all = horizon_ ? *horizon_ : horizon_.emplace();
    const TaskProgress& progress = task.report.progress;
    all.time = std::max(all.time, progress.time);
    if (is_abandoned(task)) continue;
    const bool lags = is_lagging(task), is_idle = progress.is_idle && !lags && !task.doubted_since;
    all.limit = std::min(all.limit, is_idle ? std::max(progress.time, progress.pending) : progress.time);
    all.is_idle = all.is_idle && is_idle;
    if (lags) is_waiting_ = has_backlog_ = true;
  }
  if (!horizon_) return;
  horizon_->limit = std::max(horizon_->limit, forced_limit_);
  horizon_->time = std::min(horizon_->time, horizon_->limit);
}

std::size_t SplitTracker::task_bytes() const {
  std::size_t bytes = 0;
  for (const Source& task : sources_) {
    if (!task.is_task()) continue;
    for (const auto& [name, split] : task.splits) bytes += split.meter->queued_bytes;
  }
  return bytes;
}

void SplitTracker::force_horizon(std::int64_t time) {
  change(forced_limit_, time);
  if (const auto first = std::ranges::find_if(sources_, &Source::is_task); first != sources_.end()) ++first->overflows;
}

}  // namespace varpulis::live
