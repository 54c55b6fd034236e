#pragma once
#include <latch>
#include <tuple>

namespace varpulis::hosting {

/// A `std::latch` whose wait ThreadSanitizer sees. That of libstdc++ 16 may load the counter in the uninstrumented library.
class Latch : private std::latch {
 public:
  using std::latch::count_down;
  using std::latch::latch;

  void wait() const {
    std::latch::wait();
    std::ignore = try_wait();
  }
};

}  // namespace varpulis::hosting
