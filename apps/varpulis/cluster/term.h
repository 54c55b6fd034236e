#pragma once
// What one of several coordinators has while it leads. Each term is like a start of a single coordinator.
#include "apps/varpulis/cluster/members/membership.h"
#include "journal/object_store.h"
#include "server/cluster/peers.h"

namespace varpulis::server {
class History;
}

namespace varpulis::app {

class NatsMember;

/// All outlives the term.
struct Term {
  std::uint64_t number = 0;
  Membership& membership;
  const server::Peers& peers;
  journal::ObjectStore& shared;  // in place of the folder `coordinator` of a single one
  server::History& history;
  std::string folder;  // --state-dir, or a temporary one; absolute
  /// False: it is over. Any thread.
  std::function<bool()> goes_on;
  NatsMember* nats = nullptr;  // null: the coordinators run no JetStream
  std::int64_t vacancy = 0;    // as cluster::Election::vacancy()
};

}  // namespace varpulis::app
