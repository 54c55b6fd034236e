#pragma once
#include <cstring>

#include "data/value.h"

namespace varpulis::data {

/// Prefetches a long string without reading its header, as as_text() would. Harmless for any other value.
[[gnu::always_inline]] inline void prefetch_text(const Value& value) {
  const void* block = nullptr;
  std::memcpy(static_cast<void*>(&block), static_cast<const void*>(&value), sizeof block);
  __builtin_prefetch(block);
}

}  // namespace varpulis::data
