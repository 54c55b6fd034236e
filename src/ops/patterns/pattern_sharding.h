#pragma once
#include "catalog/operator.h"

namespace varpulis::ops {

[[nodiscard]] catalog::StateScope pattern_state_scope(const catalog::PatternDescription& pattern);

/// The rows of a negated type that lack the partition key.
[[nodiscard]] data::Rows keyless_negated_rows(const catalog::PatternDescription& pattern, const data::Rows& rows);

}  // namespace varpulis::ops
