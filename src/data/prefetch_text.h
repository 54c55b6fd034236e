#pragma once
#include <bit>
#include <cstring>

#include "data/value.h"

namespace varpulis::data {

/// Prefetches a long string without reading its header, as as_text() would. Harmless for any other value.
[[gnu::always_inline]] inline void prefetch_text(const Value& value, std::size_t offset = 0) {
  std::uintptr_t heap = 0;
  std::memcpy(static_cast<void*>(&heap), static_cast<const void*>(&value), sizeof heap);
  __builtin_prefetch(std::bit_cast<const void*>(heap + offset));
}

}  // namespace varpulis::data
