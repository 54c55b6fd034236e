#pragma once
#include <algorithm>
#include <cstdint>
#include <span>

#include "data/key_class.h"
#include "data/key_table.h"
#include "state/closed_ends.h"

namespace varpulis::pattern {

/// The greatest deadline at which a run went: a candidate that happened before it and comes behind it may have been meant to go on with that run.
/// Of a partitioned pattern for each class of keys, because single ones are forgotten.
class ExpiredRuns {
 public:
  explicit ExpiredRuns(bool partitioned) : partitioned_(partitioned) {}

  /// A run of the partition whose key key_of() gives went at its deadline.
  template <typename KeyOf>
  void add(std::int64_t deadline, KeyOf key_of) {
    last_ = std::max(last_, deadline);
    if (partitioned_) by_class_.add(class_of(key_of()), deadline);
  }
  /// Whether one went at `time` or later of which that partition may have been.
  template <typename KeyOf>
  [[nodiscard]] bool reach(std::int64_t time, KeyOf key_of) const {
    return time <= last_ && (!partitioned_ || time <= by_class_.until(class_of(key_of())));
  }

  void save(state::SnapshotWriter& to) const {
    state::put_max(to, last_);
    if (partitioned_) by_class_.save(to);
  }
  [[nodiscard]] Result<void> load(state::SnapshotReader& from) {
    VARPULIS_CHECK(from.get(last_));
    return partitioned_ ? by_class_.load(from) : Result<void>();
  }

 private:
  [[nodiscard]] static std::uint32_t class_of(const data::Value& key) { return data::key_class(data::KeyTable::hash(std::span(&key, 1))); }

  bool partitioned_;
  std::int64_t last_ = INT64_MIN;
  state::ClosedEnds by_class_;
};

}  // namespace varpulis::pattern
