#pragma once
// Aggregates take a missing field without a word, since events may lack one. Where the input has a similar name instead,
// the program most likely means that one.
#include <string_view>

#include "catalog/operator.h"

namespace varpulis::ops {

/// Warns once where none of the rows has the field, and they have one with a similar name.
void warn_if_misnamed(std::string_view field, const data::Rows& rows, catalog::Effects& effects);

/// As evaluate(), with that warning for the fields of an expression that has no value. Evaluation errors are counted and reported.
[[nodiscard]] data::ColumnPtr evaluate_optional(const catalog::BoundExpression& expression, const data::Rows& rows,
                                                catalog::OperatorContext& context);

}  // namespace varpulis::ops
