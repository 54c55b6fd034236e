#include "data/amount.h"

#include <algorithm>

#include "data/column_builder.h"

namespace varpulis::data {
namespace {

ColumnPtr converted(const ColumnPtr& column, const Value& (*convert)(const Value&)) {
  if (column == nullptr || column->kind != ColumnKind::dynamic) return column;
  const auto is_amount = [](const Value& value) { return value.as_amount() != nullptr; };
  if (std::ranges::none_of(column->values, is_amount)) return column;
  ColumnBuilder builder;
  for (std::size_t row = 0; row < column->rows; ++row) builder.value(row, convert(column->value(row)));
  return builder.finish(column->rows);
}

}  // namespace

Value without_number(const Value& value) { return value.as_amount() != nullptr ? Value::text(value.as_text()) : value; }

bool differ_in_unit(const Value& a, const Value& b) {
  const Amount* const x = a.as_amount();
  const Amount* const y = b.as_amount();
  return x != nullptr && y != nullptr && !x->unit.empty() && !y->unit.empty() && x->unit != y->unit;
}

ColumnPtr for_calculation(const ColumnPtr& column) { return converted(column, &for_calculation); }

ColumnPtr for_comparison(const ColumnPtr& column) { return converted(column, &for_comparison); }

}  // namespace varpulis::data
