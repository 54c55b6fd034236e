#pragma once
#include <span>
#include <utility>

#include "ops/event_time/event_time_rows.h"

namespace varpulis::ops {

/// Rows that belong far before the end of their key's rows. Inserting one would move all later rows, so they wait here
/// and are merged together. None of them is the first, the last or a fed row of its key.
class DelayedRows {
 public:
  /// False: the row has to be inserted, after settle() if may_overlap().
  [[nodiscard]] bool add(std::uint32_t slot, const KeyRows& key, const KeptRow& row) {
    constexpr std::uint32_t far = 256;
    if (key.end() - key.head <= far || row.time >= key.rows[key.end() - far].time) return false;
    if (row.time < key.first || key.fed >= key.end() || row.time < key.rows[std::max(key.fed, key.head)].time)
      return false;
    rows_.emplace_back(slot, row);
    latest_ = std::max(latest_, row.time);
    return true;
  }
  /// Whether a row with this timestamp may belong among those that wait.
  [[nodiscard]] bool may_overlap(std::int64_t time) const { return time <= latest_; }

  /// Call it before reading the rows of any key by their place. `keys`: by slot.
  void settle(std::span<KeyRows> keys) {
    if (rows_.empty()) return;
    std::ranges::stable_sort(rows_, {}, [](const auto& each) { return std::pair(each.first, each.second.time); });
    for (auto next = rows_.begin(); next != rows_.end();) {
      const std::uint32_t slot = next->first;
      KeyRows& key = keys[slot];
      const std::uint32_t begin = key.not_before(next->second.time, key.head), end = key.end();
      for (; next != rows_.end() && next->first == slot; ++next) key.rows.push_back(next->second);
      std::ranges::inplace_merge(key.rows.begin() + begin, key.rows.begin() + end, key.rows.end(), {}, &KeptRow::time);
    }
    rows_.clear();
    latest_ = INT64_MIN;
  }

 private:
  std::vector<std::pair<std::uint32_t, KeptRow>> rows_;  // with their slots
  std::int64_t latest_ = INT64_MIN;
};

}  // namespace varpulis::ops
