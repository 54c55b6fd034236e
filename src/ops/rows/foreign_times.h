#pragma once
#include <algorithm>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::ops {

/// For each of a shard's `count` rows, and then for the end of the epoch: the latest timestamp of the other shards'
/// rows since the previous row. Empty if there are no such rows.
template <typename PositionOf>
[[nodiscard]] std::vector<std::int64_t> latest_foreign_times(std::size_t count, PositionOf position_of,
                                                             const catalog::OperatorContext& context) {
  if (context.notes == nullptr || context.notes->foreign_rows.empty()) return {};
  std::vector<std::int64_t> times(count + 1, EventTime::min().ns);
  for (const data::Rows* foreign : context.notes->foreign_rows) {
    std::size_t next = 0;
    for (std::size_t i = 0; i < foreign->size(); ++i) {
      while (next < count && position_of(next) < foreign->position(i)) ++next;
      times[next] = std::max(times[next], foreign->time(i).ns);
    }
  }
  return times;
}

}  // namespace varpulis::ops
