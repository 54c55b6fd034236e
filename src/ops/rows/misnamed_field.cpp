#include "ops/rows/misnamed_field.h"

#include "catalog/evaluate.h"
#include "catalog/field_hint.h"
#include "catalog/notice.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {

void warn_if_misnamed(std::string_view field, const data::Rows& rows, catalog::Effects& effects) {
  if (rows.empty() || rows.batch->find(field) != nullptr) return;
  const std::string hint = catalog::field_hint(field, rows);
  if (hint.empty()) return;
  effects.warn_once(rows, 0, fmt::format("misnamed: {}", field), fmt::format("field `{}` is missing{}", field, hint));
}

data::ColumnPtr evaluate_optional(const catalog::BoundExpression& expression, const data::Rows& rows,
                                  catalog::OperatorContext& context) {
  data::ColumnPtr column = evaluate(expression, rows, context);
  catalog::report_errors(expression, *column, rows, context.evaluation, context.effects, "argument");
  if (rows.empty() || !column->is_missing(0)) [[likely]]
    return column;
  catalog::FieldUse use;
  expression.collect_fields(use);
  for (const std::string& field : use.fields) {
    if (!catalog::Notice::is_notice(field)) warn_if_misnamed(field, rows, context.effects);
  }
  return column;
}

}  // namespace varpulis::ops
