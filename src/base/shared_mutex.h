#pragma once
#include <shared_mutex>

namespace varpulis {

/// Use this in place of std::shared_mutex. mingw-w64 initializes that one when it is first locked, and if two threads
/// do so at once, one of them continues without the lock.
class SharedMutex : public std::shared_mutex {
 public:
  SharedMutex() {
    lock();
    unlock();
  }
};

}  // namespace varpulis
