#pragma once
// One of several coordinators, from term to term: the real election and the real store, in the order in which
// app::CoordinatorRun uses them.
#include "cluster/election/election.h"
#include "cluster/etcd/etcd_store.h"

namespace varpulis::sim {

/// It outlives the fibers of its scheduler.
class Candidate {
 public:
  struct Options {
    std::string name;
    std::int64_t lease_time = 5 * ns_per_s;
    /// Of its terms; `process` gets a number for each of them, and the functions are set.
    cluster::EtcdStoreOptions store;
    /// On a fiber. It calls wait_for_end(), unless it cannot read the store.
    std::function<void(cluster::OpenedStore opened)> lead;
    std::function<bool(const std::string& url)> is_closed = nullptr;  // as for cluster::Election
  };
  Candidate(cluster::Scheduler& scheduler, std::unique_ptr<cluster::KeyValues> keys, Options options);

  /// Of the term that it has.
  void wait_for_end(std::uint64_t term);
  /// It ends its term, frees the lease, and calls `ended`.
  void stop(std::function<void()> ended);
  /// As far as it knows; empty: there is none.
  [[nodiscard]] std::string leader() const { return election_.standing().leader.holder; }
  [[nodiscard]] std::int64_t vacancy() const { return election_.vacancy(); }

 private:
  void live();
  void serve_term();

  cluster::Scheduler& scheduler_;
  const std::unique_ptr<cluster::KeyValues> keys_;
  const Options options_;
  const std::unique_ptr<cluster::Lease> lease_;
  cluster::Election election_;
  const std::shared_ptr<cluster::Signal> woken_;
  std::function<void()> ended_;
  std::uint64_t attempts_ = 0, tenure_ = 0;
  std::uint64_t current_ = 0;  // the attempt whose term has not ended
};

}  // namespace varpulis::sim
