#pragma once
#include "expr/build.h"

namespace varpulis::expr {

/// The built-in `event_text()`. It is a node of its own, because functions receive only their arguments.
[[nodiscard]] ExpressionPtr event_text();
/// Its value for a row of the batch.
[[nodiscard, gnu::cold]] data::Value event_text_value(const data::Batch& batch, std::size_t row);

}  // namespace varpulis::expr
