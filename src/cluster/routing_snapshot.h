#pragma once
// What a worker needs to accept events from clients without the leader. It is sent in full once per leader, then as
// deltas, and is never stored.
#include "cluster/protocol.h"
#include "tenancy/fields.h"

namespace varpulis::cluster {

struct SnapshotVersion {
  std::string leader = {};  // differs for each start and term of a coordinator
  std::uint64_t revision = 0;

  static auto wire_members(auto& of) { return std::tie(of.leader, of.revision); }
};

/// The leader's settings for client requests.
struct ClientPolicy {
  std::string anonymous_tenant = {}, public_url = {};
  bool is_for_this_machine = false;
  std::vector<std::string> origins = {};
  double requests_per_second = 0, request_burst = 0;  // 0: no limit
  std::uint64_t sockets_max = 0, connections_max = 0, connections_per_key = 0, connections_per_address = 0;

  static auto wire_members(auto& of) {
    return std::tie(of.anonymous_tenant, of.public_url, of.is_for_this_machine, of.origins, of.requests_per_second,
                    of.request_burst, of.sockets_max, of.connections_max, of.connections_per_key,
                    of.connections_per_address);
  }
};

/// A worker as the leader sees it.
struct PeerWorker {
  Endpoint endpoint = {};  // empty until it has registered with this leader
  bool is_silent = false;
  bool is_legacy = false;                // its release sends results only to the leader
  std::vector<TaskReport> stopped = {};  // its failed pipelines

  static auto wire_members(auto& of) { return std::tie(of.endpoint, of.is_silent, of.is_legacy, of.stopped); }
};
using PeerWorkers = std::map<std::string, PeerWorker>;  // by id

template <typename Record>
struct TableDelta {
  std::vector<std::string> changed = {};  // ids; those without a record were deleted
  std::vector<Record> records = {};

  static auto wire_members(auto& of) { return std::tie(of.changed, of.records); }
};

struct RoutingSnapshot {
  SnapshotVersion version = {};
  std::uint64_t term = 0;  // as in Workload
  std::int64_t ttl = 0;    // ns for which it is valid; 0: workers forward all requests to the leader
  std::int64_t heartbeat_timeout = 0;
  bool is_full = false;
  ClientPolicy policy = {};
  std::optional<Failure> journal_full = {};
  std::optional<PeerWorkers> workers = {};  // none: unchanged
  TableDelta<tenancy::Tenant> tenants = {};
  TableDelta<tenancy::StoredKey> keys = {};
  TableDelta<tenancy::Program> programs = {};  // without their source
  TableDelta<tenancy::Placement> placements = {};
  TableDelta<tenancy::Move> moves = {};    // without their ticket
  std::vector<tenancy::Usage> usage = {};  // of `tenants`, in their latest month

  static auto wire_members(auto& of) {
    return std::tie(of.version, of.term, of.ttl, of.heartbeat_timeout, of.is_full, of.policy, of.journal_full,
                    of.workers, of.tenants, of.keys, of.programs, of.placements, of.moves, of.usage);
  }
};

template <tenancy::HasFields Record>
auto members(Wire /*wire*/, Record& of) {
  if constexpr (A<Record, tenancy::Program> || A<Record, tenancy::Placement>)
    return tenancy::fields(tenancy::Whole<Record>{of});
  else return tenancy::fields(of);
}

}  // namespace varpulis::cluster
