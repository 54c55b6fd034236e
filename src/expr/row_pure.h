#pragma once
#include "catalog/evaluation.h"

namespace varpulis::expr {

/// Whether the value depends only on the row's fields, its type name and constants. False for calls of user functions,
/// because their limits are options of the engine.
[[nodiscard]] bool is_row_pure(const catalog::BoundExpression& expression, const catalog::Globals& globals);

}  // namespace varpulis::expr
