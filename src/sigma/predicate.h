#pragma once
#include <string_view>

#include "sigma/detection.h"
#include "sigma/vpl_text.h"

namespace varpulis::sigma {

/// The VPL condition for a simplified detection. It is true or false for every event, so that `not` holds for missing fields.
[[nodiscard]] Result<Expression> predicate(const Detection& detection, const FieldAccess& access);
[[nodiscard]] Result<std::string> predicate_text(const Detection& detection, const FieldAccess& access);
/// The value that an item tests.
[[nodiscard]] Result<std::string> subject_text(const Item& item, const FieldAccess& access);

}  // namespace varpulis::sigma
