#pragma once
#include <algorithm>
#include <tuple>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::ops {

struct WaitingRow {
  catalog::DueTime key;  // by timestamp: without a sequence
  std::uint64_t arrival = 0;
  catalog::DueTime due = {};
  std::int64_t time = 0;
  std::uint32_t row = 0;        // its id in the store, or its index in the batch | ReleasedRows::arriving
  bool continues_list = false;  // it is released together with the row before it

  friend bool operator<(const WaitingRow& a, const WaitingRow& b) {
    return std::tie(a.key, a.arrival) < std::tie(b.key, b.arrival);
  }
};

/// Rows in (key, arrival) order: a queue, and a heap of those that came after a later one. Rows in order cost a push
/// and a pop, and the others O(log n).
class WaitingRows {
 public:
  [[nodiscard]] bool empty() const { return head_ == queue_.size() && late_.empty(); }
  [[nodiscard]] std::size_t size() const { return queue_.size() - head_ + late_.size(); }
  /// Whether a row with this key is the last one so far.
  [[nodiscard]] bool is_last(catalog::DueTime key) const { return head_ == queue_.size() || key >= queue_.back().key; }
  void add_last(const WaitingRow& row) { queue_.push_back(row); }
  void add_late(const WaitingRow& row) {
    late_.push_back(row);
    std::ranges::push_heap(late_, later);
  }
  /// Both require !empty().
  [[nodiscard]] const WaitingRow& first() const { return late_is_first() ? late_.front() : queue_[head_]; }
  void remove_first() {
    if (!late_is_first()) {
      ++head_;
      return;
    }
    std::ranges::pop_heap(late_, later);
    late_.pop_back();
  }
  /// Visits the rows of add_last(), newest first, while `use` returns true.
  template <typename Use>
  void for_each_added_last(Use use) {
    for (std::size_t i = queue_.size(); i > head_ && use(queue_[i - 1]); --i) {}
  }
  /// Frees the space of removed rows.
  void compact() {
    if (2 * head_ < queue_.size()) return;
    queue_.erase(queue_.begin(), queue_.begin() + static_cast<std::ptrdiff_t>(head_));
    head_ = 0;
  }
  [[nodiscard]] std::vector<WaitingRow> in_order() const {
    std::vector<WaitingRow> rows(queue_.begin() + static_cast<std::ptrdiff_t>(head_), queue_.end());
    rows.insert(rows.end(), late_.begin(), late_.end());
    std::ranges::sort(rows, std::less<>());
    return rows;
  }

 private:
  static bool later(const WaitingRow& a, const WaitingRow& b) { return b < a; }
  [[nodiscard]] bool late_is_first() const {
    return !late_.empty() && (head_ == queue_.size() || late_.front() < queue_[head_]);
  }

  std::vector<WaitingRow> queue_;  // those before head_ were removed
  std::size_t head_ = 0;
  std::vector<WaitingRow> late_;  // a heap, with the first row on top
};

}  // namespace varpulis::ops
