#pragma once
#include <exception>
#include <tuple>

namespace varpulis::os {

/// Allocates the thread-local data that the calling thread needs to report a failed allocation. In a loaded library,
/// glibc allocates it at first use, and ends the process if it cannot.
inline void allocate_thread_storage() {
  // Each library has its own block: first that of the C++ runtime, then ours.
  std::ignore = std::current_exception();
  [[maybe_unused]] static thread_local volatile bool own = false;
  own = true;
}

}  // namespace varpulis::os
