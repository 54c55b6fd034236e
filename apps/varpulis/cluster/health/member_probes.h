#pragma once
// The health probes of a coordinator that has peers. They run on the leader and on every standby.
#include "apps/varpulis/cluster/cluster_storage.h"
#include "apps/varpulis/cluster/health/periodic_probe.h"
#include "apps/varpulis/cluster/health/round_trips.h"
#include "apps/varpulis/cluster/nats_member.h"
#include "server/cluster/coordinator_health.h"

namespace varpulis::app {

/// Thread-safe.
class MemberProbes {
 public:
  /// All outlive the probes.
  struct Parts {
    const Invocation& invocation;
    Clock& clock;
    net::Loop& loop;
    cluster::Scheduler& scheduler;
    Membership& membership;
    NatsMember* nats;       // null: this coordinator runs no nats-server
    std::string directory;  // private to this coordinator
    PeriodicProbe::Log log;
  };
  /// Starts immediately.
  explicit MemberProbes(Parts parts);
  ~MemberProbes();
  MemberProbes(const MemberProbes&) = delete;
  MemberProbes& operator=(const MemberProbes&) = delete;

  [[nodiscard]] server::CoordinatorHealth health() const;

 private:
  [[nodiscard]] bool is_forming() const { return parts_.nats != nullptr && !parts_.nats->condition().lack.empty(); }
  [[nodiscard]] Result<void> connect();
  [[nodiscard]] Result<void> check_etcd() const;
  [[nodiscard]] Result<void> check_jetstream();
  [[nodiscard]] Result<void> check_node() const;
  [[nodiscard]] Result<void> check_replica() const;

  const Parts parts_;
  // Used by the thread of the JetStream probe.
  std::unique_ptr<ClusterStorage> storage_;
  JournalRoundTrip round_trip_{parts_.scheduler};

  PeriodicProbe etcd_, node_;
  std::optional<PeriodicProbe> jetstream_, replica_;
};

}  // namespace varpulis::app
