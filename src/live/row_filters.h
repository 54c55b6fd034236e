#pragma once
#include "codec/table/row_filters.h"
#include "plan/plan.h"

namespace varpulis::live {

/// The comparisons that every row must pass to produce output. Null if leaving out other rows could change a result:
/// they advance time and positions, so only programs of plain `.where` and `.emit` qualify.
[[nodiscard]] std::shared_ptr<const codec::RowFilters> row_filters(const plan::Plan& plan);

}  // namespace varpulis::live
