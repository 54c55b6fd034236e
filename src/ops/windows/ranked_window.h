#pragma once
#include "catalog/row_limit.h"
#include "ops/windows/windowed_operator.h"

namespace varpulis::ops {

/// Whether a row has the same sort keys when it arrives as when it is released.
[[nodiscard]] bool can_rank_on_arrival(const catalog::RowLimit& limit);
/// Whether the window can tell, as rows arrive, which of them are beyond the limit.
[[nodiscard]] bool can_rank(const WindowPlan& plan, const catalog::RowLimit& limit);

/// As make_released_window(), with the same saved state, but discards a row once `limit.rows` others outrank it. The
/// rest is released in arrival order, for the next operators to sort and cut. Requires can_rank().
[[nodiscard]] std::unique_ptr<catalog::Operator> make_ranked_window(const std::shared_ptr<const WindowPlan>& plan,
                                                                    catalog::RowLimit limit);

}  // namespace varpulis::ops
