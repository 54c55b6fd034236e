#pragma once
// Values where a time is wanted. Like build.h, for the semantic analysis.
#include "expr/build.h"
#include "expr/time_site.h"

namespace varpulis::expr {

/// The time that a value means; what means none stays as it is. Written like `value` alone.
[[nodiscard]] ExpressionPtr as_time(ExpressionPtr value, TimeSite site);

}  // namespace varpulis::expr
