#pragma once
// The size of a value as the limits on computed values count it. It depends on the content alone, and a shared part
// counts each time that it occurs, because output and checkpoints write it each time.
#include <algorithm>

#include "data/value.h"

namespace varpulis::data {

struct ValueSize {
  static constexpr std::uint64_t container_bytes = 64, key_bytes = 32;
  static constexpr std::uint64_t bytes_max = std::uint64_t{1} << 46U, depth_max = 0xffff;  // where counting stops

  [[nodiscard]] static ValueSize of_empty_container() { return {sizeof(Value) + container_bytes, 1}; }
  [[nodiscard]] static ValueSize of_text(std::size_t size) { return {sizeof(Value) + size, 0}; }

  void add_element(ValueSize element) {
    bytes = std::min(bytes + element.bytes, bytes_max);
    depth = std::max(depth, std::min(element.depth + 1, depth_max));
  }
  void add_entry(std::string_view key, ValueSize value) {
    add_element({key_bytes + key.size() + value.bytes, value.depth});
  }
  void add_elements_of(ValueSize array) { add_element({array.bytes - of_empty_container().bytes, array.depth - 1}); }

  std::uint64_t bytes = sizeof(Value);
  std::uint64_t depth = 0;  // levels of arrays and maps
};

/// An array or a map is traversed once, and then stores its size.
[[nodiscard]] ValueSize size_of(const Value& value);
/// Takes constant time: omits what the elements refer to, unless the size is already stored.
[[nodiscard]] std::uint64_t estimated_bytes(const Value& value);
/// Value::array() for a caller that has added up the size.
[[nodiscard]] Value array_of_size(Array elements, ValueSize size);

}  // namespace varpulis::data
