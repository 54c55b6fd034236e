#include "ops/rows/key_evaluation.h"

#include "catalog/carried_key.h"
#include "catalog/evaluate.h"
#include "catalog/field_hint.h"
#include "catalog/key_fields.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {
namespace {

std::string missing_key_hint(std::string_view key, const data::Rows& rows) {
  std::string suggestion = catalog::field_hint(key, rows);
  if (!suggestion.empty()) return suggestion;
  return ". Hint: check the field name; if the field is optional, give it a default with `coalesce(field, default)`";
}

/// Evaluates a key or a part of one. Adds the rows that lack it to `lacking`, and warns once for each event type.
data::ColumnPtr evaluate_part(const catalog::BoundExpression& part, const data::Rows& rows,
                              catalog::OperatorContext& context, const std::function<bool(std::size_t)>& counts,
                              data::Bitmap& lacking) {
  data::ColumnPtr column = evaluate(part, rows, context);
  if (column->all_present()) [[likely]]
    return column;
  data::Bitmap missing(rows.size(), false);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (column->is_missing(i) && (!counts || counts(i))) missing.set(i);
  }
  if (!missing.any()) return column;
  const data::Rows affected = rows.where(missing);
  catalog::report_errors(part, *data::repeat(data::Value(), affected.size()), affected, context.evaluation,
                         context.effects, "key");
  const std::string text = part.text();
  std::optional<std::string_view> warned;
  for (std::size_t i = 0; i < affected.size(); ++i) {
    const std::string_view type = affected.type_of(i);
    if (std::exchange(warned, type) == type) continue;
    context.effects.warn_once(
        affected, i, fmt::format("key {} of {}", text, type),
        fmt::format("`{}` has no value for an event of type `{}`: such events form a separate partition{}", text, type,
                    missing_key_hint(text, rows)));
  }
  if (lacking.empty()) lacking = std::move(missing);
  else lacking |= missing;
  return column;
}

}  // namespace

data::ColumnPtr evaluate_key(const catalog::BoundExpression& key, const data::Rows& rows,
                             catalog::OperatorContext& context, const std::function<bool(std::size_t)>& counts) {
  if (catalog::is_hidden_key(key)) return key.evaluate(rows, context.evaluation);  // reported where it was computed
  data::Bitmap lacking;
  std::vector<data::ColumnPtr> parts;
  for (const catalog::ExpressionPtr& part : key.elements())
    parts.push_back(evaluate_part(*part, rows, context, counts, lacking));
  data::ColumnPtr column =
      parts.empty() ? evaluate_part(key, rows, context, counts, lacking) : catalog::composite_keys(parts, rows.size());
  if (!lacking.empty()) context.effects.count(catalog::Counter::without_key, lacking.count());
  return column;
}

std::vector<data::ColumnPtr> evaluate_keys(std::span<const catalog::ExpressionPtr> keys, const data::Rows& rows,
                                           catalog::OperatorContext& context) {
  std::vector<data::ColumnPtr> columns;
  for (const catalog::ExpressionPtr& key : keys) columns.push_back(evaluate_key(*key, rows, context));
  return columns;
}

}  // namespace varpulis::ops
