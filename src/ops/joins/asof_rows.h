#pragma once
#include <map>
#include <vector>

#include "data/kept_rows.h"
#include "data/key_table.h"
#include "ops/rows/time_queue.h"
#include "state/snapshot.h"

namespace varpulis::ops {

/// The state of an as-of join: the left rows that wait for their result, and the right rows of each key by time.
/// Each operation on a row is O(log n).
class AsofRows {
 public:
  static constexpr std::uint32_t left = 0, right = 1;
  /// Approximate, without the fields.
  static constexpr std::uint64_t row_bytes = 80;

  struct Row {
    std::int64_t time = 0;
    std::uint64_t position = 0;  // in the whole input; stored only for left rows
    std::uint32_t key = 0;
    std::uint32_t fields = 0;  // a kept row of its source
  };

  /// Both outlive this object. `fields` is indexed by source.
  AsofRows(data::KeyTable& keys, std::vector<data::KeptRows>& fields) : keys_(keys), fields_(fields) {}

  /// A right row replaces the one with the same key and time.
  void add(std::uint32_t source, const Row& row);
  /// The first left row by time, then by arrival; null if there is none.
  [[nodiscard]] const Row* first_left() const { return waiting_.empty() ? nullptr : &waiting_.begin()->second; }
  void remove_first_left();
  /// The fields of the latest right row that is at most `before` ns older than `row`, or KeptRows::none.
  [[nodiscard]] std::uint32_t partner_of(const Row& row, std::uint64_t before) const;
  void remove_oldest_right(std::uint32_t key);
  /// Removes the right rows that are older than `horizon`.
  void expire(std::int64_t horizon);
  /// Frees the fields and keys of removed rows, which remain readable until then.
  void release_removed();

  [[nodiscard]] std::uint64_t size() const { return waiting_.size() + right_count_; }
  [[nodiscard]] std::uint64_t size_of(std::uint32_t source, std::uint32_t key) const;
  [[nodiscard]] std::uint64_t bytes() const;
  void save(state::SnapshotWriter& to) const;
  Result<void> load(state::SnapshotReader& from);

 private:
  struct KeyRows {
    std::map<std::int64_t, std::uint32_t> right_fields;  // by time
    std::uint32_t left_count = 0;

    [[nodiscard]] bool empty() const { return right_fields.empty() && left_count == 0; }
  };

  void save_row(std::uint32_t source, const Row& row, state::SnapshotWriter& to) const;

  data::KeyTable& keys_;
  std::vector<data::KeptRows>& fields_;
  std::multimap<std::int64_t, Row> waiting_;
  std::vector<KeyRows> by_key_;
  TimeQueue expiry_;  // the time and key of each right row, including evicted ones
  std::uint64_t right_count_ = 0;
  std::vector<std::uint32_t> emptied_keys_;
};

}  // namespace varpulis::ops
