#pragma once
// Results of windows without events (`empty: true`).
#include <span>
#include <vector>

#include "ops/windows/aggregate_plan.h"

namespace varpulis::ops {

/// Makes `first(k)` and `last(k)` of a partition key `k` that key in the results numbered `empty`, so that later operators can tell whose they are.
/// `keys` has the partition key of each result, `results` a column for each call.
void fill_key_aggregates(const AggregatePlan& plan, const data::Column& keys, std::span<const std::uint32_t> empty,
                         std::vector<data::ColumnPtr>& results);

/// Counts the keys that reached their last empty window, and warns once of the default bound. `expired`: their results in `rows`, ascending.
void report_expired_keys(const catalog::EmptyWindows& empty, const data::Rows& rows,
                         std::span<const std::uint32_t> expired, catalog::Effects& effects);

}  // namespace varpulis::ops
