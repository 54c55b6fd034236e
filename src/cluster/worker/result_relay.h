#pragma once
// Results on their way from a worker to the listeners at its coordinator or at another worker.
#include <map>

#include "base/mutex.h"
#include "cluster/calls.h"
#include "hosting/worker.h"

namespace varpulis::cluster {

/// What the coordinator does not get is counted, and listeners hear how much it was. Any thread.
class ResultRelay {
 public:
  static constexpr std::size_t waiting_bytes_max = std::size_t{8} << 20U;
  /// Its answer does not come before it returns.
  using Send = std::function<void(const std::vector<RelayedResults>& results, Done<void> done)>;

  /// Both outlive it, and it outlives the answers of `send`.
  ResultRelay(hosting::Worker& worker, Scheduler& scheduler, Send send)
      : worker_(worker), scheduler_(scheduler), send_(std::move(send)) {}

  /// As in the workload.
  void follow(const std::vector<std::string>& owners);
  /// One that the workload is about to have.
  void follow_soon(const std::string& owner);

 private:
  struct Followed {
    hosting::ResultFeed::Subscription subscription;
    std::int64_t asked_at = INT64_MIN;  // by follow_soon()
  };

  Followed& subscribe(const std::string& owner) VARPULIS_REQUIRES(following_);
  void add(const std::string& owner, const hosting::Results& results);
  void send_waiting() VARPULIS_REQUIRES(mutex_);

  hosting::Worker& worker_;
  Scheduler& scheduler_;
  const Send send_;

  Mutex mutex_;
  std::vector<RelayedResults> waiting_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::map<std::pair<std::string, std::string>, std::size_t> skipped_
      VARPULIS_GUARDED_BY(mutex_);  // by owner and program
  bool is_sending_ VARPULIS_GUARDED_BY(mutex_) = false;

  Mutex following_;  // never taken by a listener
  std::map<std::string, Followed> followed_ VARPULIS_GUARDED_BY(following_);
};

}  // namespace varpulis::cluster
