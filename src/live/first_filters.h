#pragma once
#include "formats/shared/table/row_filters.h"
#include "plan/plan.h"

namespace varpulis::live {

/// The filters of the input types that every stream filters first. Whatever follows a filter may have state: it never
/// sees a rejected row, only that row's position and time.
[[nodiscard]] std::map<std::string, codec::FirstFilter> first_filters(const plan::Plan& plan);

}  // namespace varpulis::live
