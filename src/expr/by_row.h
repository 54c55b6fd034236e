#pragma once
// Row-at-a-time fallback for whatever no kernel suits.
#include "data/column_builder.h"
#include "data/value_size.h"
#include "expr/batch_budget.h"

namespace varpulis::expr {

/// The column of compute(i) for rows 0 to rows - 1. Stops early if it exhausts the BatchBudget.
template <typename Compute>
[[nodiscard]] data::ColumnPtr by_row(std::size_t rows, Compute compute) {
  data::ColumnBuilder builder;
  const std::uint64_t bytes_left = BatchBudget::bytes_left();
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i < rows && bytes < bytes_left; ++i) {
    const data::Value value = compute(i);
    if (value.kind() >= data::Kind::text) bytes += data::estimated_bytes(value);
    if (!value.is_missing()) builder.value(i, value);
  }
  BatchBudget::charge(bytes);
  return builder.finish(rows);
}

}  // namespace varpulis::expr
