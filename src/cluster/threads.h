#pragma once
#include <list>
#include <thread>

#include "base/clock.h"
#include "base/mutex.h"
#include "cluster/scheduler.h"

namespace varpulis::cluster {

/// The scheduler of a real machine.
class Threads final : public Scheduler {
 public:
  /// `clock` outlives it.
  explicit Threads(Clock& clock) : clock_(clock) {}
  ~Threads() override { join(); }
  Threads(const Threads&) = delete;
  Threads& operator=(const Threads&) = delete;

  [[nodiscard]] std::int64_t now() override { return clock_.now(); }
  [[nodiscard]] std::int64_t date() override { return clock_.date(); }
  void spawn(std::function<void()> work) override;
  [[nodiscard]] std::shared_ptr<Signal> signal() override;

  /// Waits for all work, also for that which is spawned meanwhile.
  void join();

 private:
  struct Thread {
    std::thread thread;
    bool has_ended = false;
  };

  Clock& clock_;
  Mutex mutex_;
  std::list<Thread> threads_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
