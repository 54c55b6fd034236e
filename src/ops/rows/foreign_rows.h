#pragma once
#include <algorithm>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::ops {

/// Splits an epoch at the rows that other shards have published. Calls advance(steps, rows) for each part, and
/// take_foreign(row) between the parts.
template <typename Advance, typename TakeForeign>
void split_at_foreign_rows(catalog::TimeSteps steps, const data::Rows& rows, const catalog::OperatorContext& context,
                           Advance advance, TakeForeign take_foreign) {
  std::vector<data::Rows> foreign;
  for (const data::Rows* of_shard : context.notes->foreign_rows) {
    for (std::size_t i = 0; i < of_shard->size(); ++i) foreign.push_back(of_shard->slice(i, 1));
  }
  std::ranges::stable_sort(foreign, {}, [](const data::Rows& row) { return row.position(0); });
  std::size_t next_row = 0;
  const auto advance_to = [&](std::uint32_t position) {
    const std::size_t first_row = next_row;
    while (next_row < rows.size() && rows.position(next_row) < position) ++next_row;
    const data::Rows own =
        next_row == first_row ? data::Rows() : data::compact(rows.slice(first_row, next_row - first_row));
    const auto later = std::ranges::upper_bound(steps, position, {}, &catalog::TimeStep::position);
    advance(catalog::TimeSteps(steps.begin(), later), own);
    steps = {later, steps.end()};
  };
  for (const data::Rows& row : foreign) {
    advance_to(row.position(0));
    take_foreign(data::compact(row));
  }
  advance_to(context.epoch.positions);
}

}  // namespace varpulis::ops
