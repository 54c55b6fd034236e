#include "runtime/shared_time.h"

#include <algorithm>

namespace varpulis::runtime {
namespace {

EventTime first_deadline_of(StageRunner& runner, const data::Rows& rows) {
  EventTime oldest = EventTime::max(), first = EventTime::max();
  for (std::size_t i = 0; i < rows.size(); ++i) oldest = std::min(oldest, rows.time(i));
  for (std::size_t op = 0; op < runner.operator_count(); ++op) {
    if (!runner.flags_of(op).needs_time) continue;
    if (const auto next = runner.operator_at(op).next_deadline()) first = std::min(first, next->time);
    if (!rows.empty()) first = std::min(first, runner.stage().operators[op].spec->earliest_deadline(oldest));
  }
  return first;
}

}  // namespace

SharedTime::SharedTime(StageTime& time, const Arrivals& arrivals, const RawRows::List& own) : before_(time.time()) {
  time.observe(arrivals, own, 0, arrivals.epoch.positions, steps_);
  if (own.empty()) return;
  reached_.reserve(arrivals.epoch.positions);
  for (std::uint32_t s = 0; s < steps_.size(); ++s) reached_.resize(steps_[s].position, s);
  reached_.resize(arrivals.epoch.positions, static_cast<std::uint32_t>(steps_.size()));
  for (const data::Rows* rows : time.under_watermark() ? own : RawRows::List()) {
    for (std::size_t i = 0; i < rows->size() && !has_late_rows_; ++i) {
      const std::uint32_t reached = reached_[rows->position(i)];
      has_late_rows_ = time.is_late(rows->time(i), reached == 0 ? before_ : steps_[reached - 1].time);
    }
  }
}

std::vector<catalog::TimeStep> SharedTime::steps_for(const data::Rows& rows, StageRunner& runner) const {
  std::vector<catalog::TimeStep> steps;
  if (steps_.empty()) return steps;
  const auto exact = std::ranges::lower_bound(steps_.begin(), steps_.end() - 1, first_deadline_of(runner, rows), {},
                                              &catalog::TimeStep::time);
  steps.reserve(std::min(steps_.size(), rows.size() + static_cast<std::size_t>(steps_.end() - exact)));
  std::uint32_t taken = 0;
  for (std::size_t i = 0; i < rows.size() && rows.position(i) < exact->position; ++i) {
    const std::uint32_t reached = reached_[rows.position(i)];
    if (std::exchange(taken, reached) != reached) steps.push_back(steps_[reached - 1]);
  }
  steps.insert(steps.end(), exact, steps_.end());
  return steps;
}

}  // namespace varpulis::runtime
