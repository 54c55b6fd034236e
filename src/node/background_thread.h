#pragma once
// A thread that is stopped and joined when its owner is destroyed.
#include <thread>

#include "cluster/scheduler.h"

namespace varpulis::node {

/// Declare it after the members that its work uses.
class BackgroundThread {
 public:
  explicit BackgroundThread(cluster::Scheduler& scheduler) : woken_(scheduler.signal()) {}
  ~BackgroundThread() { stop(); }
  BackgroundThread(const BackgroundThread&) = delete;
  BackgroundThread& operator=(const BackgroundThread&) = delete;

  void start(std::function<void()> work) { thread_ = std::jthread(std::move(work)); }
  /// Does not wait for the thread.
  void stop() {
    is_stopped_ = true;
    woken_->raise();
  }
  void join() {
    stop();
    if (thread_.joinable()) thread_.join();
  }
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }
  /// For the thread itself: waits `time` ns. False if it has to stop.
  [[nodiscard]] bool pause(std::int64_t time) { return !is_stopped_ && !woken_->wait(time); }

 private:
  const std::shared_ptr<cluster::Signal> woken_;
  std::atomic<bool> is_stopped_ = false;
  std::jthread thread_;
};

}  // namespace varpulis::node
