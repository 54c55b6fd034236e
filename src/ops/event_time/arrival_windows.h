#pragma once
// Reads the state of aggregated tumbling windows or sessions that was saved before their stream had `.watermark`.
#include <vector>

#include "ops/event_time/closed_windows.h"
#include "ops/event_time/event_time_window.h"

namespace varpulis::ops {

/// A second base class for the windows in event time, through which catalog::StateConversion loads them.
class ContinuedWindows {
 public:
  /// After load(), as WindowPolicy::lengthen().
  virtual void lengthen() = 0;
  /// In place of load().
  [[nodiscard]] virtual Result<void> load_arrival_windows(const EventTimeWindow& window,
                                                          state::SnapshotReader& from) = 0;

 protected:
  ~ContinuedWindows() = default;
};

/// Each open window becomes one whose rows are folded. Returns the time up to which windows have been emitted.
[[nodiscard]] Result<EventTime> read_arrival_windows(const EventTimeWindow& window, state::SnapshotReader& from,
                                                     WindowKeys& keys, ClosedWindows& closed,
                                                     std::vector<KeyRows>& by_slot);

}  // namespace varpulis::ops
