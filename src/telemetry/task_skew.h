#pragma once
#include <span>

#include "engine/engine.h"

namespace varpulis::telemetry {

/// How evenly the tasks of a pipeline share its events.
struct TaskSkew {
  /// `tasks` outlive it.
  explicit TaskSkew(std::span<const engine::TaskStatistics> tasks) noexcept {
    for (const engine::TaskStatistics& task : tasks) {
      total += task.events;
      if (task.events > (busiest == nullptr ? 0 : busiest->events)) busiest = &task;
    }
  }
  /// From 0 to 1, even for an estimate that is too high.
  [[nodiscard]] double share(std::uint64_t events) const {
    return total == 0 ? 0 : static_cast<double>(std::min(events, total)) / static_cast<double>(total);
  }

  std::uint64_t total = 0;
  const engine::TaskStatistics* busiest = nullptr;  // null before the first event
};

}  // namespace varpulis::telemetry
