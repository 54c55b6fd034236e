#pragma once
#include <cstdint>

#include "data/value.h"

namespace varpulis::data {

/// The approximate memory of a value. Unlike Value::heap_bytes() it depends on the content alone, so an eviction that it
/// triggers is the same after a restart.
[[nodiscard]] inline std::uint64_t state_size(const Value& value) {
  constexpr std::uint64_t block_bytes = 64, inline_text_max = 14, name_bytes = 32;
  std::uint64_t bytes = sizeof(Value);
  if (value.kind() == Kind::text && value.as_text().size() > inline_text_max)
    bytes += block_bytes + value.as_text().size();
  if (value.kind() == Kind::array) {
    bytes += block_bytes;
    for (const Value& element : value.as_array()) bytes += state_size(element);
  }
  if (value.kind() == Kind::map) {
    bytes += block_bytes;
    for (const auto& [name, member] : value.as_map().entries()) bytes += name_bytes + state_size(member);
  }
  return bytes;
}

}  // namespace varpulis::data
