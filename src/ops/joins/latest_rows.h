#pragma once
#include <algorithm>
#include <span>
#include <vector>

#include "data/kept_rows.h"
#include "data/large_memory.h"
#include "data/resident_bytes.h"
#include "ops/rows/time_queue.h"

namespace varpulis::ops {

/// The rows that a join of the latest ones knows while its input is in order of time: of each key and source the last one. A row takes the place of the one
/// before it, which can never come into a result again, so that nothing is linked or taken out of the middle.
class LatestRows {
 public:
  static constexpr std::uint32_t none = data::KeptRows::none;
  struct Row {
    std::int64_t time = EventTime::min().ns;
    std::uint32_t row = none;  // its fields, in the KeptRows of its source
  };
  struct Held {
    std::int64_t time = 0;
    std::uint32_t key = 0, source = 0, row = 0;
  };

  /// `rows`, by source, outlives this.
  explicit LatestRows(std::size_t sources, std::vector<data::KeptRows>& rows) : sources_(sources), rows_(rows), by_time_(sources) {}

  /// Makes room for keys below `keys`.
  void reserve_keys(std::size_t keys) {
    if (latest_.size() < keys * sources_) data::resize(latest_, keys * sources_);
  }
  /// The last rows of a key, by source.
  [[nodiscard]] Row* of(std::uint32_t key) { return &latest_[key * sources_]; }
  /// A row arrives. `of_key` is the result of of().
  void replace(Row* of_key, std::uint32_t source, const Row& by) {
    Row& last = of_key[source];
    if (last.row != none) {
      rows_[source].erase(last.row);
    } else {
      ++size_;
      key_count_ += static_cast<std::uint64_t>(is_empty(of_key));
    }
    last = by;
  }
  /// The row is there and not older than `horizon`.
  [[nodiscard]] static bool is_live(const Row& row, std::int64_t horizon) { return row.row != none && row.time >= horizon; }

  /// Ends an epoch for a source of which `count` rows arrived, `key_of(i)` and `row_of(i)` of each: those that are the last ones go on as copies.
  template <typename KeyOf, typename RowOf>
  void keep(std::uint32_t source, std::size_t count, KeyOf key_of, RowOf row_of) {
    keys_.clear();
    ids_.clear();
    for (std::size_t i = 0; i < count; ++i) {
      const std::uint32_t key = key_of(i);
      if (key == none || latest_[key * sources_ + source].row != row_of(i)) continue;
      keys_.push_back(key);
      ids_.push_back(row_of(i));
    }
    keep_copies(source);
  }
  /// Puts in what was held elsewhere, in order of time.
  void hold(const Held& held);
  /// Gives up the rows that are older than `horizon`; the keys that have none left then are added to `idle`.
  void expire(std::int64_t horizon, std::vector<std::uint32_t>& idle);

  /// Not while an epoch is under way, and not for hot paths: all rows, the oldest first.
  [[nodiscard]] std::vector<Held> all() const;
  /// Likewise the rows that expired without a successor, in any order and without fields.
  [[nodiscard]] std::vector<Held> expired() const;
  /// Removes the expired rows of keys whose ids will be reused.
  void forget(std::span<const std::uint32_t> keys);
  [[nodiscard]] bool has_rows(std::uint32_t key) const {
    return key * sources_ < latest_.size() && !is_empty(&latest_[key * sources_]);
  }
  [[nodiscard]] std::uint64_t size() const { return size_; }
  /// Keys with rows.
  [[nodiscard]] std::uint64_t keys() const { return key_count_; }
  /// At most so many rows are held.
  [[nodiscard]] std::size_t size_max() const;
  [[nodiscard]] std::uint64_t bytes() const {
    return data::array_bytes(latest_) + size_max() * sizeof(TimeQueue::Item);
  }
  void clear();

 private:
  [[nodiscard]] bool is_empty(const Row* of_key) const {
    return std::ranges::all_of(of_key, of_key + sources_, [](const Row& row) { return row.row == none; });
  }
  void keep_copies(std::uint32_t source);

  std::size_t sources_;
  std::uint64_t size_ = 0, key_count_ = 0;
  std::vector<data::KeptRows>& rows_;
  data::LargeVector<Row> latest_;           // by key and source
  std::vector<TimeQueue> by_time_;          // by source: keys of rows kept; of one that another has replaced, the time tells
  std::vector<std::uint32_t> keys_, ids_;   // scratch memory
};

}  // namespace varpulis::ops
