#pragma once
#include "ops/windows/local_grid.h"
#include "ops/windows/window_policy.h"

namespace varpulis::ops {

/// `.window(size)`: a key's window begins at its first row, or, aligned, at the multiple of the size before that, and is over `size` later.
/// `early`: results that come before, at each multiple of it after the start; 0: none.
[[nodiscard]] std::shared_ptr<const WindowPolicyPlan> tumbling_window(std::uint64_t size, bool aligned, std::uint64_t early);
/// The same, aligned to the calendar or the clocks of a time zone.
[[nodiscard]] std::shared_ptr<const WindowPolicyPlan> tumbling_window(const LocalGrid& grid, std::uint64_t early);

}  // namespace varpulis::ops
