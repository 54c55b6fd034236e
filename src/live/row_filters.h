#pragma once
#include "formats/shared/table/row_filters.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Whether it is a `.where` or `.emit` that uses neither time nor positions.
[[nodiscard]] bool depends_only_on_row(const catalog::BoundOperator& bound);
/// Of a comparison with a constant: returns the other operand and sets `bound`, except for its field. Otherwise null.
[[nodiscard]] catalog::ExpressionPtr compared_operand(const catalog::ExpressionPtr& condition,
                                                      codec::FieldBound& bound);
/// Adds the comparisons of a conjunction. False: part of the condition is not a bound.
[[nodiscard]] bool collect_field_bounds(const catalog::ExpressionPtr& condition,
                                        std::vector<codec::FieldBound>& bounds);

/// The comparisons that every row must pass to produce output. Other rows still advance time and positions, so
/// they may be skipped only for programs of plain `.where` and `.emit`. Null without fast paths.
[[nodiscard]] std::shared_ptr<const codec::RowFilters> row_filters(const plan::Plan& plan);

}  // namespace varpulis::live
