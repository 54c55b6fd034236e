#pragma once
#include <string_view>

#include "sigma/detection.h"
#include "sigma/vpl_text.h"

namespace varpulis::sigma {

/// The VPL condition for a simplified detection. It is true or false for every event, so that `not` holds for missing fields.
[[nodiscard]] Result<Expression> predicate(const Detection& detection, std::string_view event_type);

}  // namespace varpulis::sigma
