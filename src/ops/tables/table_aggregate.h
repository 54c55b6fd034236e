#pragma once
#include "ops/windows/aggregate_plan.h"

namespace varpulis::ops {

/// See catalog::AggregatesWithTables::over_table(). Every call of `aggregate` is retractable.
[[nodiscard]] catalog::OperatorSpecPtr aggregate_over_table(std::shared_ptr<const AggregateSpec> aggregate,
                                                            std::vector<catalog::BoundOperator> row_wise);

}  // namespace varpulis::ops
