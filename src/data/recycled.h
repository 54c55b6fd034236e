#pragma once
#include <atomic>
#include <memory>

namespace varpulis::data {

/// Up to this many rows what is made for an epoch is used again for the next one: memory for each event would cost more than the event. More are
/// worth their own, so that what is idle keeps little.
inline constexpr std::size_t recycled_rows_max = 64;

/// The last object of a kind that was handed out, which is used again when no consumer holds it any more.
template <typename T>
class Recycled {
 public:
  /// As its last users left it, or new.
  [[nodiscard]] std::shared_ptr<T> take() {
    if (last_.use_count() != 1) return last_ = std::make_shared<T>();
    std::atomic_thread_fence(std::memory_order_acquire);  // behind what its last user did with it, perhaps on another thread
    return last_;
  }
  void forget() { last_ = nullptr; }

 private:
  std::shared_ptr<T> last_;
};

}  // namespace varpulis::data
