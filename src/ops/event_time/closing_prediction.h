#pragma once
// Without `.watermark`, a row is late for a ranked window once any key has closed that window or a later one. Shards
// therefore tell each other when they are going to close windows.
#include <algorithm>
#include <set>
#include <span>
#include <unordered_map>
#include <vector>

#include "ops/event_time/event_time_kinds.h"
#include "ops/rows/time_merge.h"

namespace varpulis::ops {

/// A dry run of one shard. It may admit a row that another shard makes late, but the windows that only this row fills
/// end no later than one that has closed, so the maximum over all shards is exact.
template <typename Kind>
class ClosingPrediction {
 public:
  struct Times {
    std::int64_t closed = 0;         // the end of the latest closed window
    std::int64_t now = 0, last = 0;  // stream time before and after the epoch
  };

  /// `folds`: a key with an open window admits no row for an earlier one. `kind` and `keys` outlive this.
  ClosingPrediction(const Kind& kind, std::span<const KeyRows> keys, Times times, bool folds)
      : kind_(kind), keys_(keys), times_(times), folds_(folds) {}

  void add_open_windows() {
    for (const KeyRows& key : keys_) {
      for (std::int64_t end = key.deadline; end <= times_.last && end < last_end;) {
        ends_.insert(end);
        const std::uint32_t next = key.not_before(kind_.start_of(kind_.end_after(end)), key.head);
        if (next == key.end()) break;
        end = kind_.end_after(std::max(key.rows[next].time, end));
      }
    }
  }

  /// The latest end that closes at each position.
  [[nodiscard]] std::vector<catalog::TimeStep> run(catalog::TimeSteps steps, const data::Rows& rows,
                                                   const std::uint32_t* slots, std::uint32_t positions) {
    std::vector<catalog::TimeStep> closings;
    const auto is_due = [&] { return !ends_.empty() && *ends_.begin() <= times_.now; };
    const auto close = [&](std::uint32_t position) {
      if (!is_due()) return;
      for (; is_due(); ends_.erase(ends_.begin())) times_.closed = *ends_.begin();
      closings.push_back({.position = position, .time = {times_.closed}});
    };
    for_each_position(
        steps, rows.size(), [&](std::uint32_t i) { return rows.position(i); }, positions, false,
        [&](const catalog::TimeStep& step) { times_.now = step.time.ns; }, is_due, close,
        [&](std::uint32_t i) { arrive(slots[i], rows.time(i).ns); });
    return closings;
  }

 private:
  static constexpr std::int64_t last_end = KeyRows::no_deadline - 1;

  void arrive(std::uint32_t slot, std::int64_t time) {
    std::int64_t end = kind_.end_after(std::max(time, times_.closed));
    if (kind_.start_of(end) > time) return;
    if (folds_) {
      if (end <= times_.now && end < first_open_window(slot)) return;
      unindexed_.emplace_back(slot, end);
    }
    for (; end <= times_.last && end < last_end && kind_.start_of(end) <= time; end = kind_.end_after(end))
      ends_.insert(end);
  }

  /// Its end; INT64_MIN: the key has none. Needed only for a row of a window that is over but had no rows.
  [[nodiscard]] std::int64_t first_open_window(std::uint32_t slot) {
    for (const auto& [key, end] : std::exchange(unindexed_, {})) opened_[key].insert(end);
    std::set<std::int64_t>& own = opened_[slot];
    const KeyRows& key = keys_[slot];
    if (key.deadline != KeyRows::no_deadline) own.insert(key.deadline);
    if (key.head < key.end()) own.insert(kind_.end_after(key.rows.back().time));
    const auto open = own.upper_bound(times_.closed);
    return open == own.end() ? INT64_MIN : *open;
  }

  const Kind& kind_;
  std::span<const KeyRows> keys_;
  Times times_;
  bool folds_;
  std::set<std::int64_t> ends_;                                    // of the windows with rows that close in this epoch
  std::vector<std::pair<std::uint32_t, std::int64_t>> unindexed_;  // not yet in `opened_`
  std::unordered_map<std::uint32_t, std::set<std::int64_t>> opened_;  // window ends by slot
};

/// The predictions of the other shards.
class ForeignClosings {
 public:
  explicit ForeignClosings(const catalog::ShardNotes* notes) {
    if (notes == nullptr) return;
    for (const data::Rows* rows : notes->foreign_rows) {
      for (std::size_t i = 0; i < rows->size(); ++i) pending_.emplace_back(rows->position(i), rows->time(i).ns);
    }
    std::ranges::sort(pending_, std::greater());
  }

  /// Raises `closed` to the windows that have closed before the row at `position`.
  void apply(std::uint32_t position, std::int64_t& closed) {
    for (; !pending_.empty() && pending_.back().first <= position; pending_.pop_back())
      closed = std::max(closed, pending_.back().second);
  }

 private:
  std::vector<std::pair<std::uint32_t, std::int64_t>> pending_;  // position and end, the earliest last
};

}  // namespace varpulis::ops
