#pragma once
// A worker's side of the cluster: it reports, fetches its workload, and has a holding for each program in it.
#include <atomic>
#include <map>

#include "cluster/calls.h"
#include "cluster/worker/holding.h"
#include "live/input_watch.h"

namespace varpulis::cluster {

/// Any thread.
class Agent {
 public:
  struct Options {
    Registration registration;  // with which the worker has got
    Welcome welcome;            // this
    /// Adds what is known of the machine as a whole. Like the next ones it must not wait, and may be null.
    std::function<void(Report& report)> describe = nullptr;
    std::function<void(std::vector<Share> shares)> take_shares = nullptr;
    std::function<void(const std::vector<std::string>& owners)> follow = nullptr;
    /// The coordinator does not know this process any more, and will not have it.
    std::function<void()> refused = nullptr;
    std::function<void(const StorageAccess& access)> take_storage = nullptr;
    /// A backup has been restored, after which its welcome does not hold: it takes no workload any more.
    std::function<void()> restored = nullptr;
    live::InputWatch& leader_watch;  // is confirmed by probes, and outlives the agent
  };
  /// `parts` and `uplink` outlive it, and it outlives the threads of the scheduler.
  Agent(const WorkerParts& parts, Uplink& uplink, Options options);

  void start();
  /// There is news for the coordinator.
  void wake() { changed_->raise(); }
  /// The end, in this order: nothing changes any more; the owner closes the programs; the coordinator hears that they may
  /// go on elsewhere, for which leave() waits; all threads end.
  void freeze();
  void leave();
  void release();

  void pull(PullCall call, const Done<PullCall::Answer>& done) const;
  void note_probe(const ProbeCall& probe);
  /// For calls to other workers.
  [[nodiscard]] Link& link() const { return parts_.link; }
  [[nodiscard]] bool takes_events(const std::string& program) const;
  /// Null: the pipeline is not on this worker.
  [[nodiscard]] std::shared_ptr<Holding> holding_of(const std::string& program) const;
  /// Why the coordinator has not answered the last report; empty: it has.
  [[nodiscard]] std::string trouble() const;

 private:
  void keep_reporting();
  void keep_listening();
  [[nodiscard]] Result<void> enrol_again();
  [[nodiscard]] Report report();
  [[nodiscard]] Result<std::vector<Share>> send(Report report);
  void note_trouble(const std::string& trouble);
  [[nodiscard]] bool is_restored(const Welcome& welcome) const;
  [[nodiscard]] bool is_current(std::uint64_t term);
  void take(const Workload& workload);
  [[nodiscard]] std::vector<std::shared_ptr<Holding>> holdings() const;

  const WorkerParts& parts_;
  Uplink& uplink_;
  const Options options_;
  const std::shared_ptr<Signal> changed_, enrolled_;
  std::atomic<bool> is_frozen_ = false;
  std::atomic<std::uint64_t> reports_ = 0;
  std::uint64_t term_;  // as in the ledger; of the thread that listens

  mutable Mutex mutex_;
  std::map<std::string, std::shared_ptr<Holding>> holdings_ VARPULIS_GUARDED_BY(mutex_);  // by id of the program
  std::string trouble_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
