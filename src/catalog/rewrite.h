#pragma once
#include <vector>

#include "catalog/operator.h"

namespace varpulis::catalog {

/// The last `.partition_by` or partitioned pattern before an operator counts for it; `outer` for those before the first
/// one (null: none). Once an operator has used the key, the later ones get the same value (catalog/carried_key.h).
[[nodiscard]] std::vector<BoundOperator> partition(std::vector<BoundOperator> operators, const PartitionKey* outer);
[[nodiscard]] bool depends_on_time_or_order(const BoundOperator& op);
/// The flags of an operator as if it were fused with the next one, so that decisions do not depend on fast paths.
[[nodiscard]] OperatorFlags fused_flags(std::span<const BoundOperator> operators, std::size_t op);
/// Neighbours that can run as one become one operator.
[[nodiscard]] std::vector<BoundOperator> fuse(std::vector<BoundOperator> operators);
/// Lets the operators of a stream take part in what stands around them: settings leave the pipeline and go to `settings`, partitions wrap
/// the operators behind them, `.watermark` turns windows to event time and puts rows in order before the first operator that needs it,
/// and neighbours that can run as one are fused. Without `fast_paths` only those are that must be, and each takes the general way.
[[nodiscard]] std::vector<BoundOperator> rewrite(std::vector<BoundOperator> operators, StreamSettings& settings, bool fast_paths = true);

}  // namespace varpulis::catalog
