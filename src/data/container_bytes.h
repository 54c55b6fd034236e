#pragma once
// resident_bytes.h for state that has a container for each key.
#include <deque>

#include "data/resident_bytes.h"

namespace varpulis::data {

/// Estimates the sum of bytes_of(element).
template <typename Elements, typename BytesOf>
[[nodiscard]] std::uint64_t sampled_sum(const Elements& elements, const BytesOf& bytes_of) {
  return sampled_bytes(elements.size(), [&](std::size_t i) -> std::uint64_t { return bytes_of(elements[i]); });
}

/// The array of a vector, and what its elements own according to bytes_of(element).
template <typename T, typename Allocator, typename BytesOf>
[[nodiscard]] std::uint64_t nested_bytes(const std::vector<T, Allocator>& vector, const BytesOf& bytes_of) {
  return array_bytes(vector) + sampled_sum(vector, bytes_of);
}

/// The blocks and the block index of a deque, as in libstdc++, where even an empty one has both.
template <typename T>
[[nodiscard]] std::uint64_t deque_bytes(const std::deque<T>& deque) {
  constexpr std::uint64_t block_bytes = 512, index_bytes = 64;
  return allocation_bytes(index_bytes) + (deque.size() * sizeof(T) / block_bytes + 1) * allocation_bytes(block_bytes);
}

[[nodiscard]] inline std::uint64_t value_deque_bytes(const std::deque<Value>& values) {
  return deque_bytes(values) + sampled_sum(values, [](const Value& value) { return owned_bytes(value); });
}

}  // namespace varpulis::data
