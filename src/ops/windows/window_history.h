#pragma once
// Time windows in a changed program: how far back their results reach, and which saved windows they can continue.
#include "catalog/missing_history.h"
#include "catalog/state_conversion.h"
#include "ops/event_time/event_time_window.h"

namespace varpulis::ops {

/// The last instant of the last window that contains `time`.
[[nodiscard]] EventTime last_instant_with(const catalog::WindowGrid& grid, EventTime time);

/// Without `is_on_grid`, windows begin at the rows of their key, or slide with them.
[[nodiscard]] catalog::HistoryUse window_history_use(const EventTimeWindow& window, bool is_on_grid, bool slides);

/// For state that was saved under `saved_key` by the same window with another length. None: the open windows cannot be
/// split or extended to the new ones.
struct LengthChange {
  std::uint64_t added = 0;  // ns; 0: it is shorter
  std::function<EventTime(EventTime)> missing_until = nullptr;
};
[[nodiscard]] std::optional<LengthChange> length_change(const EventTimeWindow& window, bool is_on_grid, bool slides,
                                                        std::string_view saved_key, std::string_view key);

}  // namespace varpulis::ops
