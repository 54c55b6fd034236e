#pragma once
// Carries the input events behind a row to a `.correlate` that records its matches.
#include "catalog/correlation.h"

namespace varpulis::ops {

/// The row's value of catalog::original_events_column or, without one, its own fields as a map.
[[nodiscard]] data::Value original_events(const data::Rows& rows, std::size_t i);
/// `made`, which has one row for each of `from`, with that hidden column.
[[nodiscard]] data::BatchPtr with_original_events(const data::Batch& made, const data::Rows& from);

}  // namespace varpulis::ops
