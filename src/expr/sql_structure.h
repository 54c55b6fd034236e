#pragma once
#include "expr/structure.h"

namespace varpulis::expr {

/// The outermost operation of SQL as a call, without the wrappers that only turn a missing value into NULL.
/// structure_of() leaves these opaque, because their rules differ from those of VPL. Anything else is opaque here.
[[nodiscard]] Structure sql_structure_of(const ExpressionPtr& expression);

}  // namespace varpulis::expr
