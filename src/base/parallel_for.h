#pragma once
#include <cstddef>
#include <functional>

namespace varpulis {

/// Calls `work` for 0 to `count` - 1, in any order and on any threads, and returns when all calls have.
using ParallelFor = std::function<void(std::size_t count, const std::function<void(std::size_t)>& work)>;

/// The ParallelFor of a single thread.
inline void sequential_for(std::size_t count, const std::function<void(std::size_t)>& work) {
  for (std::size_t i = 0; i < count; ++i) work(i);
}

}  // namespace varpulis
