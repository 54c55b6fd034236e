#pragma once
// Alerts on their way from a worker to its coordinator, which stores them, and silences on their way back.
#include <atomic>
#include <deque>
#include <map>

#include "base/mutex.h"
#include "cluster/scheduler.h"
#include "hosting/alert_cache.h"
#include "hosting/alerts.h"

namespace varpulis::cluster {

/// While the coordinator is away they wait, up to a size; further ones are counted. Any thread.
class AlertRelay final : public hosting::AlertOutlet {
 public:
  static constexpr std::size_t waiting_bytes_max = std::size_t{64} << 20U;
  using Send = std::function<void(const std::vector<hosting::Alerts>& alerts, Done<void> done)>;
  /// Exchanges a hosting::AlertViewRequest for a hosting::AlertView, both in wire form.
  using Fetch = std::function<void(std::string request, Done<std::string> done)>;
  using Warn = std::function<void(std::string_view message)>;

  /// It outlives the threads of `scheduler`.
  explicit AlertRelay(Scheduler& scheduler)
      : scheduler_(scheduler), came_(scheduler.signal()), stopped_(scheduler.signal()) {}

  void start(Send send);
  /// Fills the cache, so that silences apply to the first event, and then refreshes it every second.
  void start_polling(Fetch fetch, Warn warn);
  /// Its thread ends when `send` has answered.
  void stop();

  [[nodiscard]] bool has_room() const override { return bytes_ < waiting_bytes_max; }
  void add(hosting::Alerts alerts) override;
  /// Waits a moment for a coordinator that answers. During a long outage checkpoints resume, or journals would fill up.
  [[nodiscard]] bool secure() override;
  [[nodiscard]] std::uint64_t sequence() const override { return added_; }
  [[nodiscard]] std::shared_ptr<hosting::AlertCache> cache() const override { return cache_; }

 private:
  [[nodiscard]] std::vector<hosting::Alerts> next_request();
  void deliver(const Send& send);
  /// Returns whether the silences have changed.
  [[nodiscard]] Result<bool> poll(const Fetch& fetch);

  Scheduler& scheduler_;
  const std::shared_ptr<Signal> came_, stopped_;
  const std::shared_ptr<hosting::AlertCache> cache_ = std::make_shared<hosting::AlertCache>();
  std::atomic<std::size_t> bytes_ = 0;
  std::atomic<std::uint64_t> added_ = 0, delivered_ = 0;  // alerts and resolutions
  std::atomic<bool> is_failing_ = false, ends_ = false;
  std::atomic<std::int64_t> sending_since_ = 0;  // of the current request, with its retries
  Mutex mutex_;
  std::deque<hosting::Alerts> waiting_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, std::uint64_t> missed_ VARPULIS_GUARDED_BY(mutex_);  // by program
};

}  // namespace varpulis::cluster
