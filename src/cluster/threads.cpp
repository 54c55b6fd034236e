#include "cluster/threads.h"

#include <condition_variable>

namespace varpulis::cluster {
namespace {

class ThreadSignal final : public Signal {
 public:
  void raise() override {
    const MutexLock lock(mutex_);
    is_raised_ = true;
    raised_.notify_one();
  }
  bool wait(std::int64_t time) override {
    MutexLock lock(mutex_);
    raised_.wait_for(lock, std::chrono::nanoseconds(time), [this]() VARPULIS_REQUIRES(mutex_) { return is_raised_; });
    return std::exchange(is_raised_, false);
  }

 private:
  Mutex mutex_;
  std::condition_variable raised_;
  bool is_raised_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace

std::shared_ptr<Signal> Threads::signal() { return std::make_shared<ThreadSignal>(); }

void Threads::spawn(std::function<void()> work) {
  const MutexLock lock(mutex_);
  threads_.remove_if([](Thread& each) {
    if (each.has_ended) each.thread.join();
    return each.has_ended;
  });
  Thread& own = threads_.emplace_back();
  own.thread = std::thread([this, &own, work = std::move(work)]() mutable {
    std::exchange(work, nullptr)();
    const MutexLock ended(mutex_);
    own.has_ended = true;
  });
}

void Threads::join() {
  for (;;) {
    std::list<Thread> all;
    {
      const MutexLock lock(mutex_);
      all.splice(all.end(), threads_);
    }
    if (all.empty()) return;
    for (Thread& each : all) each.thread.join();
  }
}

}  // namespace varpulis::cluster
