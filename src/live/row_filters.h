#pragma once
#include "formats/shared/table/row_filters.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Whether it is a `.where` or `.emit` that uses neither time nor positions.
[[nodiscard]] bool depends_only_on_row(const catalog::BoundOperator& bound);
/// Adds the comparisons of a conjunction. False: part of the condition is not a bound.
[[nodiscard]] bool collect_field_bounds(const catalog::ExpressionPtr& condition,
                                        std::vector<codec::FieldBound>& bounds);

/// The comparisons that every row must pass to produce output. Null if leaving out other rows could change a result:
/// they advance time and positions, so only programs of plain `.where` and `.emit` qualify.
[[nodiscard]] std::shared_ptr<const codec::RowFilters> row_filters(const plan::Plan& plan);

}  // namespace varpulis::live
