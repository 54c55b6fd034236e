#pragma once
// The aggregates over tables. They follow the rules of their list forms, except that where numbers and durations meet,
// the numbers count, because no row is the first.
#include <memory>

#include "functions/vocabulary.h"

namespace varpulis::functions {

using RetractablePtr = std::unique_ptr<catalog::RetractableAggregate>;

[[nodiscard]] RetractablePtr retractable_count(Arguments constants);
[[nodiscard]] RetractablePtr retractable_count_if(Arguments constants);
[[nodiscard]] RetractablePtr retractable_sum(Arguments constants);
[[nodiscard]] RetractablePtr retractable_avg(Arguments constants);
[[nodiscard]] RetractablePtr retractable_min(Arguments constants);
[[nodiscard]] RetractablePtr retractable_max(Arguments constants);
[[nodiscard]] RetractablePtr retractable_variance(Arguments constants);
[[nodiscard]] RetractablePtr retractable_stddev(Arguments constants);
[[nodiscard]] RetractablePtr retractable_count_distinct(bool skips_nulls);
/// `q` from 0 to 1.
[[nodiscard]] RetractablePtr retractable_percentile(double q);

}  // namespace varpulis::functions
