#pragma once
#include "ops/event_time/closed_windows.h"

namespace varpulis::ops {

/// As aggregated_windows(), for arguments that read the bounds of the window: it stores whole rows, and evaluates the
/// arguments for each window that closes.
[[nodiscard]] std::unique_ptr<ClosedWindows> deferred_aggregates(std::shared_ptr<const AggregatePlan> plan,
                                                                 RootNumbers roots);

}  // namespace varpulis::ops
