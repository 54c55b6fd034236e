#pragma once
// Answers the long polls of workers for the routing snapshot.
#include <atomic>
#include <deque>

#include "cluster/coordinator/coordinator.h"
#include "cluster/routing_snapshot.h"
#include "tenancy/directory.h"

namespace varpulis::server {

/// Thread-safe.
class SnapshotPublisher {
 public:
  /// Each new leader sends every pipeline to every worker. A larger cluster routes events through the leader instead.
  static constexpr std::size_t pipelines_max = 50'000;
  /// A worker that has missed more changes gets a full snapshot.
  static constexpr std::size_t changes_max = 16'384;

  /// `directory` and `coordinator` outlive this. `leader` and `ttl` are as in cluster::RoutingSnapshot.
  SnapshotPublisher(tenancy::Directory& directory, cluster::Coordinator& coordinator, std::string leader,
                    std::int64_t ttl);
  ~SnapshotPublisher() { directory_.observe(nullptr); }
  SnapshotPublisher(const SnapshotPublisher&) = delete;
  SnapshotPublisher& operator=(const SnapshotPublisher&) = delete;

  void set_policy(cluster::ClientPolicy policy);
  /// `done` gets a serialized snapshot after the next change, or an empty delta after a heartbeat interval.
  /// The poll also confirms that `worker` has applied `known`.
  void await(const std::string& worker, const cluster::SnapshotVersion& known, cluster::Done<std::string> done);
  /// Waits up to 3 s for the workers to confirm all changes so far. Returns the ids of those that may still use an older
  /// snapshot.
  [[nodiscard]] std::vector<std::string> await_confirmations();
  /// Called after each round of the coordinator, on its thread.
  void publish(const std::optional<Error>& journal_full);
  /// Rejects all current and future polls.
  void close();

  [[nodiscard]] std::int64_t ttl() const { return ttl_; }

 private:
  enum class Subject : std::uint8_t { tenant, key, program, placement, move, workers, policy };
  using Changed = std::pair<Subject, std::string>;
  struct Poll {
    std::uint64_t known = 0;  // revision; 0: none
    std::int64_t deadline = 0;
    cluster::Done<std::string> done;
  };

  void note(Subject subject, const std::string& id = {});
  void note_change(const tenancy::Change& change);
  void update_workers();
  [[nodiscard]] std::vector<std::string> workers_before(std::uint64_t revision);
  [[nodiscard]] cluster::RoutingSnapshot snapshot_since(std::uint64_t known);

  tenancy::Directory& directory_;
  cluster::Coordinator& coordinator_;
  const std::string leader_;
  const std::int64_t ttl_;

  // Used only by publish().
  cluster::PeerWorkers workers_;
  std::map<std::string, std::shared_ptr<const cluster::Report>> reports_;  // from which workers_ was derived
  std::optional<cluster::Failure> journal_full_;
  std::atomic<bool> is_too_large_ = false;  // also read by workers_before()

  Mutex mutex_;                                              // taken after the lock of the directory
  std::deque<Changed> changes_ VARPULIS_GUARDED_BY(mutex_);  // one per revision, up to revision_
  std::uint64_t revision_ VARPULIS_GUARDED_BY(mutex_) = 1;
  cluster::ClientPolicy policy_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<Poll> polls_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, std::uint64_t> confirmed_ VARPULIS_GUARDED_BY(mutex_);  // revisions, by worker
  bool is_closed_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace varpulis::server
