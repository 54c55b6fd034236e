#pragma once
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "base/mutex.h"

namespace varpulis::hosting {

/// For what may take a while: compiling, asking the database, waiting for programs. A busy owner does not keep others
/// waiting: owners take turns, and none has all threads. Any thread.
class WorkQueue {
 public:
  static constexpr std::size_t waiting_max = 1000;  // of one owner

  explicit WorkQueue(std::size_t threads);
  ~WorkQueue();  // after all that waits
  WorkQueue(const WorkQueue&) = delete;
  WorkQueue& operator=(const WorkQueue&) = delete;

  /// False: too much of this owner waits already, and this is not done.
  [[nodiscard]] bool try_add(std::string_view owner, std::function<void()> work);
  /// Waits until nothing waits and nothing is being done. Gives how much work there has been.
  std::uint64_t drain();
  /// For the rest of what was begun: it is never refused.
  void add(std::string_view owner, std::function<void()> work);
  void add(std::function<void()> work) { add(std::string_view(), std::move(work)); }

 private:
  struct Owner {
    std::deque<std::function<void()>> waiting;
    std::size_t busy = 0;
  };
  using Owners = std::map<std::string, Owner, std::less<>>;

  void add(Owners::iterator owner, std::function<void()> work) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] bool may_work(const Owner& owner) const {
    return !owner.waiting.empty() && owner.busy < threads_of_owner_;
  }
  void run();

  const std::size_t threads_of_owner_;
  Mutex mutex_;
  std::condition_variable came_, done_;
  Owners owners_ VARPULIS_GUARDED_BY(mutex_);                       // that have something to do
  std::deque<Owners::iterator> turns_ VARPULIS_GUARDED_BY(mutex_);  // those of them that may have a thread, each once
  std::uint64_t added_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool ends_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::vector<std::thread> threads_;
};

}  // namespace varpulis::hosting
