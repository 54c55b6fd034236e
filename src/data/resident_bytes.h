#pragma once
// The memory that state occupies in this process, for statistics and server limits. It depends on the history of the
// containers, so results must never depend on it: eviction uses state_size().
#include <algorithm>
#include <cstdint>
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

/// Estimates the sum of bytes_of(i) for i below `count`, in constant time. Exact for a small count.
template <typename BytesOf>
[[nodiscard]] std::uint64_t sampled_bytes(std::uint64_t count, const BytesOf& bytes_of) {
  const std::uint64_t samples = std::min<std::uint64_t>(count, 256);
  std::uint64_t sum = 0;
  for (std::uint64_t i = 0; i < samples; ++i) {
    const std::uint64_t begin = i * count / samples, length = (i + 1) * count / samples - begin;
    // A fixed offset in each range would miss data that alternates.
    sum += length * bytes_of(static_cast<std::size_t>(begin + (i * 0x9e3779b97f4a7c15U >> 32U) % length));
  }
  return sum;
}

[[nodiscard]] inline std::uint64_t owned_bytes(std::span<const Value> values) {
  return sampled_bytes(values.size(), [&](std::size_t i) { return owned_bytes(values[i]); });
}

}  // namespace varpulis::data
