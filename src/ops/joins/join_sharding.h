#pragma once
// Every row that enters a join expires the stored rows of all keys, so a shard needs the times of the other shards' rows.
#include <optional>
#include <span>
#include <vector>

#include "catalog/operator.h"
#include "ops/joins/join_input.h"
#include "ops/joins/join_plan.h"

namespace varpulis::ops {

[[nodiscard]] catalog::StateScope join_state_scope(const JoinPlan& plan);

/// The key fields of the sources, if `field` equals them in every result.
[[nodiscard]] std::optional<catalog::CarriedField> carried_join_key(const JoinPlan& plan, std::string_view field);

/// The rows that have all key fields of their source.
[[nodiscard]] data::Rows rows_with_join_key(const JoinPlan& plan, const data::Rows& rows);

/// For each arrival, and then for the end of the epoch: the latest timestamp of the other shards' rows since the
/// previous arrival. Empty if there are no such rows.
[[nodiscard]] std::vector<std::int64_t> foreign_times(std::span<const JoinArrival> arrivals, const data::Rows& rows,
                                                      const catalog::OperatorContext& context);

}  // namespace varpulis::ops
