#pragma once
// The health probes of a coordinator that has peers. They run on the leader and on every standby.
#include "base/mutex.h"
#include "hosting/cause.h"
#include "node/background_thread.h"
#include "node/context.h"
#include "node/health/round_trips.h"
#include "node/nats/cluster_storage.h"
#include "node/nats/nats_member.h"

namespace varpulis::node {

// Repeats a health check on its own thread.
/// Thread-safe.
class PeriodicProbe {
 public:
  using Check = std::function<Result<void>()>;

  /// A success counts for this long from the start of its check, which bridges a leader election in a store.
  static constexpr std::int64_t validity = 9 * ns_per_s;

  /// Starts immediately. `name` appears in messages. The destructor waits for a check that is in progress.
  PeriodicProbe(const Context& context, std::string name, Check check);

  /// Starts no further check.
  void stop() { thread_.stop(); }
  /// Empty only while a success is valid, so a check that hangs or has never run counts as failed.
  [[nodiscard]] std::string error() const;

 private:
  void run(const Check& check, const Log& log);
  [[nodiscard]] bool attempt(const Check& check);

  Clock& clock_;
  const std::string name_;
  mutable Mutex mutex_;
  std::int64_t valid_until_ VARPULIS_GUARDED_BY(mutex_) = INT64_MIN;
  std::string last_error_ VARPULIS_GUARDED_BY(mutex_);
  BackgroundThread thread_;
};

/// Each string is the error of a probe; an empty one means that the probe succeeded recently.
struct CoordinatorHealth {
  std::optional<std::string> etcd = {}, jetstream = {};  // none: the cluster does not use that store
  std::string local = {};                                // this node's disk, etcd member and JetStream replica
  bool is_forming = false;                               // JetStream starts when more coordinators have joined
  std::optional<std::uint64_t> free_disk_bytes = {};     // on the fullest of this node's disks; none: unknown

  /// The first error, for administrators. Ignores JetStream while the cluster is forming.
  [[nodiscard]] std::string error() const;
  /// The same without addresses and paths, for unauthenticated clients.
  [[nodiscard]] hosting::Cause summary() const;
  /// Why the probe at `path` does not report success; empty if it does.
  [[nodiscard]] hosting::Cause reason_at(std::string_view path) const;
};

/// Thread-safe.
class MemberProbes {
 public:
  /// Starts immediately. `membership` and `nats` outlive it; `nats` is null if this coordinator runs no nats-server.
  /// `etcd_directory` is empty if etcd's data is in the context's directory.
  MemberProbes(Context context, const StorageSettings& settings, Membership& membership, NatsMember* nats,
               std::string etcd_directory);
  /// Stops the etcd probe early, so that the timeouts of the last checks overlap.
  ~MemberProbes() { etcd_.stop(); }

  [[nodiscard]] CoordinatorHealth health() const;

 private:
  [[nodiscard]] bool is_forming() const { return nats_ != nullptr && !nats_->condition().lack.empty(); }
  [[nodiscard]] Result<void> connect();
  [[nodiscard]] Result<void> check_jetstream();
  [[nodiscard]] Result<void> check_node();
  [[nodiscard]] Result<void> check_replica() const;

  const Context context_;
  const std::vector<std::string> servers_;  // of an external NATS
  Membership& membership_;
  NatsMember* const nats_;
  const std::string etcd_directory_;
  std::atomic<std::uint64_t> free_disk_bytes_ = UINT64_MAX;  // at the last check of the node
  // Used by the thread of the JetStream probe.
  std::unique_ptr<ClusterStorage> storage_;
  JournalRoundTrip round_trip_{context_.scheduler};

  PeriodicProbe etcd_, node_;
  std::optional<PeriodicProbe> jetstream_, replica_;
};

}  // namespace varpulis::node
