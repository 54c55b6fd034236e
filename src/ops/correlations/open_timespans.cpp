#include "ops/correlations/open_timespans.h"

namespace varpulis::ops::correlations {

void OpenTimespans::add(Timeline& timeline) {
  by_end_.insert({timeline.anchor, timeline.id});
  running_[{timeline.due, timeline.id}] = &timeline;
}

void OpenTimespans::remove(const Timeline& timeline) {
  by_end_.erase({timeline.anchor, timeline.id});
  running_.erase({timeline.due, timeline.id});
  elapsed_.erase({timeline.anchor, timeline.id});
}

void OpenTimespans::collect(std::int64_t elapsed) {
  while (!running_.empty() && running_.begin()->first.time <= elapsed) {
    auto node = running_.extract(running_.begin());
    node.key().time = node.mapped()->anchor;
    elapsed_.insert(std::move(node));
  }
}

Timeline* OpenTimespans::ended(std::int64_t elapsed, std::int64_t time) {
  collect(elapsed);
  return !elapsed_.empty() && elapsed_.begin()->first.time < time ? elapsed_.begin()->second : nullptr;
}

std::uint64_t OpenTimespans::wait(std::int64_t elapsed, std::int64_t time) {
  if (ended(elapsed, time) != nullptr) return 0;
  return std::min(running_.empty() ? UINT64_MAX : time_apart(elapsed, running_.begin()->first.time),
                  elapsed_.empty() ? UINT64_MAX : time_apart(time, later_by(elapsed_.begin()->first.time, 1)));
}

}  // namespace varpulis::ops::correlations
