#include "server/cluster/peers.h"

#include "node/directory.h"
#include "server/overview_json.h"

namespace varpulis::server {
namespace {

using RaftRole = node::CoordinatorView::Role;
/// By RaftRole.
constexpr std::array<std::string_view, 5> role_words{"unknown", "learner", "follower", "candidate", "leader"};

std::string_view role_word(const node::CoordinatorView& peer) {
  return role_words[static_cast<std::size_t>(peer.role)];
}

std::optional<std::uint64_t> leader_node(const node::PeerStanding& standing) {
  return standing.has_leader() ? std::optional(standing.holder->node) : std::nullopt;
}

node::PeerStanding standing_of(const node::PeerWatch* peers) {
  return peers == nullptr ? node::PeerStanding{.own = {.role = RaftRole::leader}} : peers->standing();
}

}  // namespace

std::string raft_metrics_json(const node::PeerWatch* peers) {
  const node::PeerStanding standing = standing_of(peers);
  JsonObject membership, text;
  for (const node::CoordinatorView& each : standing.all) membership.set(std::to_string(each.node), each.url);
  text.set("id", standing.own.node)
      .set("state", node::raft_states[static_cast<std::size_t>(standing.own.role)])
      .set("current_term", standing.transitions)
      .set("current_leader", leader_node(standing));
  text.set("last_applied", standing.etcd.applied_index)
      .set("last_log_index", standing.etcd.commit_index)
      .set("membership", membership);
  add_cause(text, standing.health.summary(), "reason");
  return text.set("healthy", standing.own.trouble.empty()).text();
}

std::string raft_status_json(const node::PeerWatch* peers) {
  const node::PeerStanding standing = standing_of(peers);
  JsonList nodes;
  for (const node::CoordinatorView& each : standing.all) {
    // Existing consoles know three words.
    const bool is_between = each.role == RaftRole::learner || each.role == RaftRole::candidate;
    nodes.add(JsonObject()
                  .set("id", each.node)
                  .set("address", each.url)
                  .set("role", is_between ? "follower" : role_word(each))
                  .set("is_current", each.url == standing.own.url));
  }
  JsonObject text;
  text.set("enabled", peers != nullptr).set("this_node_id", standing.own.node).set("leader_id", leader_node(standing));
  return text.set("term", standing.transitions)
      .set("commit_index", standing.etcd.commit_index)
      .set("nodes", nodes)
      .text();
}

void add_coordinators(const node::PeerStanding& standing, JsonObject& status) {
  JsonList list;
  for (const node::CoordinatorView& each : standing.all) {
    JsonObject text;
    text.set("node", each.node)
        .set("name", each.name)
        .set("url", each.url)
        .set("role", role_word(each))
        .set("version", each.release);
    if (!each.trouble.empty()) text.set("trouble", each.trouble);
    list.add(text);
  }
  status.set("coordinators", list).set("coordinators_wanted", standing.size);
}

telemetry::PeerNumbers measure_peers(const node::PeerWatch* peers, const node::CoordinatorHealth& health) {
  const node::PeerStanding standing = standing_of(peers);
  const RaftRole role = standing.own.role;
  telemetry::PeerNumbers numbers{.role = role == RaftRole::leader      ? 2U
                                         : role == RaftRole::candidate ? 1U
                                                                       : 0U,
                                 .term = standing.transitions,
                                 .commit_index = standing.etcd.commit_index,
                                 .etcd_restarts = standing.etcd.restarts};
  for (const node::CoordinatorView& each : standing.all)
    numbers.coordinators.emplace_back(each.name, each.trouble.empty());
  if (health.etcd) numbers.probes.emplace_back("etcd", health.etcd->empty());
  if (health.jetstream) numbers.probes.emplace_back("jetstream", health.jetstream->empty());
  if (const std::optional<std::uint64_t> bytes = health.free_disk_bytes)
    numbers.disk = {.free_bytes = *bytes, .is_full = *bytes < node::required_disk_bytes};
  return numbers;
}

}  // namespace varpulis::server
