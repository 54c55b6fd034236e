#pragma once
// Growth of the largest arrays of a state. A plain reallocation holds the elements twice for a moment, and the
// allocator then keeps the pages of the old block.
#include <iterator>

#include "data/large_memory.h"
#include "os/memory.h"

namespace varpulis::data {

/// Elements move in slices of this size. A smaller array is not worth a system call.
inline constexpr std::size_t growth_slice_bytes = std::size_t{512} << 10U;

/// Like resize(), but returns the old pages to the system as the elements move.
template <typename T>
void resize_releasing(LargeVector<T>& vector, std::size_t size) {
  constexpr std::size_t slice = growth_slice_bytes / sizeof(T);
  if (size <= vector.capacity() || vector.size() < slice) return resize(vector, size);
  LargeVector<T> larger;
  larger.reserve(grown_capacity(size, sizeof(T)));
  // A vector gives up elements only at its end, and their pages must outlive them.
  std::reverse(vector.begin(), vector.end());
  while (!vector.empty()) {
    const std::size_t count = std::min(slice, vector.size());
    const auto from = std::make_move_iterator(vector.rbegin());
    larger.insert(larger.end(), from, from + static_cast<std::ptrdiff_t>(count));
    vector.resize(vector.size() - count);
    os::discard_pages(vector.data() + vector.size(), count * sizeof(T));
  }
  vector.swap(larger);
  vector.resize(size);
}

}  // namespace varpulis::data
