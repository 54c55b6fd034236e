#include "ops/rows/sort_order.h"

#include "catalog/numbers_as_text.h"
#include "data/amount.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/misnamed_field.h"

namespace varpulis::ops {
namespace {

/// Compares neighbours only, so that a list costs no more than its length.
void warn_of_numbers_as_text(const catalog::BoundExpression& key, const data::Column& column, const data::Rows& rows,
                             catalog::Effects& effects) {
  bool has_warned = false;
  for_each_list(rows, [&](std::size_t begin, std::size_t end) {
    std::string_view previous;
    for (std::size_t i = begin; i < end && !has_warned; ++i) {
      if (order_class(column, i) != OrderClass::texts) continue;
      const std::string_view text =
          column.kind == data::ColumnKind::text ? column.texts[i].view() : column.values[i].as_text();
      has_warned = catalog::misorders_numbers(previous, text);
      if (has_warned) {
        const std::string subject = key.text();
        effects.warn_once(rows, i, fmt::format("sorted as text: {}", subject),
                          catalog::numbers_as_text_warning(subject, !catalog::field_named_by(key).empty(),
                                                           std::min(previous, text), std::max(previous, text)));
      }
      previous = text;
    }
  });
}

}  // namespace

data::ColumnPtr evaluate_sort_key(const catalog::BoundExpression& key, const data::Rows& rows,
                                  catalog::OperatorContext& context) {
  data::ColumnPtr column = data::for_comparison(evaluate_optional(key, rows, context));
  if (column->kind == data::ColumnKind::text || column->kind == data::ColumnKind::dynamic)
    warn_of_numbers_as_text(key, *column, rows, context.effects);
  return column;
}

}  // namespace varpulis::ops
