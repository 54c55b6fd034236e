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

/// Estimates the sum of bytes_of(i) for i below `count`, in bounded time. Exact for a small count. Very rare large
/// elements are underestimated: extrapolating from one of them could stop a pipeline that is within its limit.
template <typename BytesOf>
[[nodiscard]] std::uint64_t sampled_bytes(std::uint64_t count, const BytesOf& bytes_of) {
  constexpr std::uint64_t samples_min = 256, samples_max = 16'384, hits_min = 64, negligible_bytes = 256;
  struct Estimate {
    std::uint64_t sum = 0, largest = 0;
  };
  const auto estimate = [&](std::uint64_t samples, std::uint64_t extrapolated_max) {
    Estimate found;
    for (std::uint64_t i = 0; i < samples; ++i) {
      const std::uint64_t begin = i * count / samples, length = (i + 1) * count / samples - begin;
      // A fixed offset in each range would miss data that alternates.
      const std::uint64_t bytes = bytes_of(static_cast<std::size_t>(begin + (i * 0x9e3779b97f4a7c15U >> 32U) % length));
      found.sum += bytes + (length - 1) * std::min(bytes, extrapolated_max);
      found.largest = std::max(found.largest, bytes);
    }
    return found;
  };
  for (std::uint64_t samples = samples_min;; samples *= 8) {
    const Estimate found = estimate(std::min(samples, count), UINT64_MAX);
    if (samples >= count) return found.sum;
    const std::uint64_t typical_max = negligible_bytes + found.sum / count * (samples / hits_min);
    if (found.largest <= typical_max) return found.sum;
    if (samples == samples_max) return estimate(samples, typical_max).sum;
  }
}

[[nodiscard]] inline std::uint64_t owned_bytes(std::span<const Value> values) {
  return sampled_bytes(values.size(), [&](std::size_t i) { return owned_bytes(values[i]); });
}

}  // namespace varpulis::data
