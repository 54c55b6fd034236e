#pragma once
// When the undelivered rows of a port were added. Rows are numbered from 0 in the order of delivery.
#include <algorithm>
#include <cstdint>
#include <deque>

#include "base/time.h"

namespace varpulis::live {

class RowAges {
 public:
  /// Rows that are added within this time share an entry, so an age may be too high by as much.
  static constexpr std::int64_t resolution = 100 * ns_per_ms;

  /// The rows before `end` exist at the time `now`.
  void extend(std::uint64_t end, std::int64_t now) {
    if (end <= end_) return;
    end_ = end;
    if (groups_.empty() || now - groups_.back().added_at >= resolution) groups_.push_back({end, now});
    else groups_.back().end = end;
  }
  /// The rows before `end` are delivered.
  void release(std::uint64_t end) {
    while (!groups_.empty() && groups_.front().end <= end) groups_.pop_front();
  }
  /// The row was rejected, and later rows take over its number.
  void remove(std::uint64_t row) {
    for (auto each = groups_.rbegin(); each != groups_.rend() && each->end > row; ++each) --each->end;
    if (end_ > row) --end_;
  }
  /// The age of the row in ns; 0 if there is no such row.
  [[nodiscard]] std::int64_t age_of(std::uint64_t row, std::int64_t now) const {
    const auto group = std::ranges::upper_bound(groups_, row, {}, &Group::end);
    return group == groups_.end() ? 0 : now - group->added_at;
  }

 private:
  struct Group {
    std::uint64_t end = 0;
    std::int64_t added_at = 0;
  };
  std::deque<Group> groups_;
  std::uint64_t end_ = 0;
};

}  // namespace varpulis::live
