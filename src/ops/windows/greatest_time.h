#pragma once
#include <cstdint>
#include <deque>
#include <memory>

#include "data/container_bytes.h"
#include "state/snapshot.h"

namespace varpulis::ops {

/// The greatest time among the last rows of a window that slides by count. A row's time stays a candidate until a later row is as late; in
/// input in time order there is one candidate, which costs no memory of its own.
class GreatestTime {
 public:
  /// A row joins. Rows are numbered; numbers ascend.
  void add(std::uint64_t row, std::int64_t time) {
    if (is_latest(time)) [[likely]] first_ = {row, time};
    else add_other(row, time);
  }
  /// Whether a row of that time would be the only candidate, which many rows in order of time can be told at once; there was a row before.
  [[nodiscard]] bool is_latest(std::int64_t time) const { return any_ && others_ == nullptr && first_.time <= time; }
  /// Rows before `row` left.
  void leave_before(std::uint64_t row) {
    if (any_ && first_.row < row) [[unlikely]] take_next(row);
  }
  /// Requires a row.
  [[nodiscard]] std::int64_t time() const { return first_.time; }
  [[nodiscard]] std::uint64_t heap_bytes() const {
    return others_ ? sizeof(decltype(others_)::element_type) + data::deque_bytes(*others_) : 0;
  }

  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  struct Candidate {
    std::uint64_t row = 0;
    std::int64_t time = 0;
  };
  void add_other(std::uint64_t row, std::int64_t time);
  void take_next(std::uint64_t row);

  Candidate first_;
  std::unique_ptr<std::deque<Candidate>> others_;  // descending in time, ascending in row
  bool any_ = false;
};

}  // namespace varpulis::ops
