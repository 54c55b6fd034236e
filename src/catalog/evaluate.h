#pragma once
// Evaluation over rows with the bookkeeping that every evaluating operator owes the user: what had no value and why.
#include <string_view>

#include "catalog/effects.h"
#include "catalog/evaluation.h"

namespace varpulis::catalog {

/// The values of `rows`. Calls of user functions that ran out of fuel or depth are counted, warned about and reported as failed rows.
/// Remarks are reported too.
[[nodiscard]] data::ColumnPtr evaluate(const BoundExpression& expression, const data::Rows& rows, EvaluationContext& context, Effects& effects);

/// Counts the missing rows of `column` (the values of `expression`) under `counter`, warns once for each cause, and reports rows that
/// miss their value for another reason than a missing field. `what` begins the warning: "condition `x > 1`". Free when nothing misses.
/// A key that a table does not have is neither counted nor reported.
void report_missing(const BoundExpression& expression, const data::Column& column, const data::Rows& rows, const EvaluationContext& context,
                    Effects& effects, Counter counter, std::string_view what);

/// For expressions that may lack a value, such as keys and arguments of aggregates: counts the missing rows of `column` that are due to an
/// error, and warns once for each cause. Rows in which the expression reads a null are no errors. `role` says what it is, such as
/// "key"; `shown` replaces the text of the expression.
void report_errors(const BoundExpression& expression, const data::Column& column, const data::Rows& rows,
                   const EvaluationContext& context, Effects& effects, std::string_view role,
                   std::string_view shown = {});

/// Counts a hidden error, and warns once for each topic. The i-th row caused the remark.
void report_remark(const Remark& remark, const data::Rows& rows, std::size_t i, Effects& effects);

/// The rows for which the condition is true. A condition without value is false, counted and warned about; so is one that is not a bool.
[[nodiscard]] data::Bitmap evaluate_condition(const BoundExpression& condition, const data::Rows& rows, EvaluationContext& context, Effects& effects);

}  // namespace varpulis::catalog
