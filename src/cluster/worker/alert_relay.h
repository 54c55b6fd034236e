#pragma once
// Alerts on their way from a worker to its coordinator, which stores them, and silences on their way back.
#include <atomic>

#include "cluster/scheduler.h"
#include "hosting/alert_cache.h"
#include "hosting/alert_queue.h"

namespace varpulis::cluster {

/// Alerts stay queued until the coordinator acknowledges them. Any thread.
class AlertRelay final : public hosting::AlertOutlet {
 public:
  using Send = std::function<void(const std::vector<hosting::Alerts>& alerts, Done<void> done)>;
  /// Exchanges a hosting::AlertViewRequest for a hosting::AlertView, both in wire form.
  using Fetch = std::function<void(std::string request, Done<std::string> done)>;
  using Warn = std::function<void(std::string_view message)>;

  /// It outlives the threads of `scheduler`.
  explicit AlertRelay(Scheduler& scheduler, const hosting::AlertQueue::Limits& limits = {})
      : scheduler_(scheduler), came_(scheduler.signal()), stopped_(scheduler.signal()), queue_(limits) {}

  void start(Send send);
  /// Fills the cache, so that silences apply to the first event, and then refreshes it every second.
  void start_polling(Fetch fetch, Warn warn);
  /// Its thread ends when `send` has answered.
  void stop();

  void add(hosting::Alerts alerts) override;
  void flush() override;
  [[nodiscard]] const hosting::AlertQueue& queue() const override { return queue_; }
  [[nodiscard]] std::shared_ptr<hosting::AlertCache> cache() const override { return cache_; }

 private:
  void deliver(const Send& send);
  /// Returns whether the silences have changed.
  [[nodiscard]] Result<bool> poll(const Fetch& fetch);

  Scheduler& scheduler_;
  const std::shared_ptr<Signal> came_, stopped_;
  const std::shared_ptr<hosting::AlertCache> cache_ = std::make_shared<hosting::AlertCache>();
  hosting::AlertQueue queue_;
  std::atomic<bool> is_failing_ = false, ends_ = false;
};

}  // namespace varpulis::cluster
