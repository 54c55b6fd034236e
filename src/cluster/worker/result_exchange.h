#pragma once
// Carries results between workers, so that a client of any worker can follow all pipelines of its tenant.
#include <atomic>

#include "cluster/link.h"
#include "cluster/routing_snapshot.h"
#include "cluster/worker/result_relay.h"

namespace varpulis::cluster {

/// A worker with listeners subscribes at all other workers, because a pipeline may fail over to any of them. Thread-safe.
class ResultExchange {
 public:
  /// `local`, `scheduler` and `link` outlive this, and this outlives the responses of the link.
  ResultExchange(hosting::Worker& local, Scheduler& scheduler, Link& link, Endpoint own)
      : local_(local), scheduler_(scheduler), link_(link), own_(std::move(own)) {}

  // The side of the listeners.
  [[nodiscard]] hosting::ResultFeed::Subscription listen(const std::string& owner,
                                                         hosting::ResultFeed::Listener listener);
  [[nodiscard]] bool has_listeners(const std::string& owner);
  void receive(ResultsCall call);
  /// Ns for which a worker that is not silent has left a subscription unconfirmed.
  [[nodiscard]] std::int64_t longest_wait() const { return longest_wait_; }

  // The side of the pipelines.
  void subscribe(const SubscribeCall& call);
  /// As ResultRelay::follow_soon().
  void subscribe_soon(const Endpoint& worker, const std::string& owner);

  /// Updates the subscriptions and retries failed calls. Called periodically.
  void reconcile(const PeerWorkers& workers);

 private:
  struct Feed {
    hosting::ResultFeed results;
    std::optional<hosting::ResultFeed::Subscription> local;
  };
  /// This worker's subscription at another one.
  struct Publisher {
    Secret token;
    std::optional<std::vector<std::string>> owners = std::vector<std::string>();  // none: unknown
    bool is_pending = false;
    std::int64_t confirmed_at = 0;
    std::optional<std::int64_t> waits_since = {};
  };
  struct Subscriber {
    Mutex mutex;  // taken last, also by the threads of pipelines
    Endpoint endpoint VARPULIS_GUARDED_BY(mutex);
    std::function<void()> retry VARPULIS_GUARDED_BY(mutex);  // set after a failed call
    std::vector<std::string> owners;
    std::unique_ptr<ResultRelay> relay;
  };

  [[nodiscard]] Subscriber& subscriber_at(const Endpoint& worker) VARPULIS_REQUIRES(mutex_);
  void send(Subscriber& to, const std::vector<RelayedResults>& results, Done<void> done);
  void subscribe_at(const Endpoint& worker, const std::vector<std::string>& owners) VARPULIS_REQUIRES(mutex_);

  hosting::Worker& local_;
  Scheduler& scheduler_;
  Link& link_;
  const Endpoint own_;
  std::atomic<std::int64_t> longest_wait_ = 0;
  // Entries are never erased, because callbacks refer to them.
  Mutex mutex_;
  std::map<std::string, Feed> feeds_ VARPULIS_GUARDED_BY(mutex_);              // by tenant
  std::map<std::string, Publisher> publishers_ VARPULIS_GUARDED_BY(mutex_);    // by URL
  std::map<std::string, Subscriber> subscribers_ VARPULIS_GUARDED_BY(mutex_);  // by URL
};

}  // namespace varpulis::cluster
