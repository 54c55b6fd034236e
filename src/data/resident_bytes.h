#pragma once
// The memory that state occupies in this process, for statistics and server limits. It depends on the history of the
// containers, so results must never depend on it: eviction uses state_size().
#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "data/value.h"

namespace varpulis::data {

/// The cost of one allocation, with the allocator's header and rounding.
[[nodiscard]] constexpr std::uint64_t allocation_bytes(std::uint64_t requested) {
  return requested == 0 ? 0 : std::max<std::uint64_t>((requested + 8 + 15) / 16 * 16, 32);
}

/// The array of a vector, without what its elements own. Large spare capacity has no pages yet.
template <typename T, typename Allocator>
[[nodiscard]] std::uint64_t array_bytes(const std::vector<T, Allocator>& vector) {
  constexpr std::uint64_t page_bytes = 4096;
  return allocation_bytes(
      std::min<std::uint64_t>(vector.capacity() * sizeof(T), vector.size() * sizeof(T) + page_bytes));
}

/// The heap memory of a value. Every copy of a shared value counts.
[[nodiscard]] inline std::uint64_t owned_bytes(const Value& value) { return allocation_bytes(value.heap_bytes()); }

/// Estimates the sum of bytes_of(i) for i below `count`, in bounded time. Exact for a small count. Very rare large
/// elements are underestimated: extrapolating from one of them could stop a pipeline that is within its limit.
[[nodiscard]] std::uint64_t sampled_bytes(std::uint64_t count,
                                          const std::function<std::uint64_t(std::size_t)>& bytes_of);

[[nodiscard]] inline std::uint64_t owned_bytes(std::span<const Value> values) {
  return sampled_bytes(values.size(), [&](std::size_t i) { return owned_bytes(values[i]); });
}

}  // namespace varpulis::data
