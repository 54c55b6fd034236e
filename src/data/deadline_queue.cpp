#include "data/deadline_queue.h"

#include "data/array_growth.h"

namespace varpulis::data {

void DeadlineQueue::grow(std::size_t capacity) {
  constexpr std::size_t slice = growth_slice_bytes / sizeof(Entry);
  Buffer<Entry> larger(std::max<std::size_t>(16, capacity));
  for (std::size_t moved = 0, count = 0; moved < waiting_; moved += count) {
    const std::size_t from = (first_ + moved) & mask();
    count = std::min({slice, waiting_ - moved, fifo_.size() - from});
    std::copy_n(&fifo_[from], count, &larger[moved]);
    if (waiting_ >= slice) os::discard_pages(&fifo_[from], count * sizeof(Entry));
  }
  fifo_ = std::move(larger);
  first_ = 0;
}

}  // namespace varpulis::data
