#include "node/members/admission.h"

#include "base/hinted_message.h"
#include "cluster/transport/http_pool.h"
#include "codec/json_answer.h"
#include "data/members.h"
#include "node/etcd/etcd_process.h"
#include "node/members/member.h"

namespace varpulis::node {

Result<data::Map> Admission::ask_card(const std::string& url) {
  VARPULIS_TRY(
      const cluster::HttpPool::Answer answer,
      coordinators_.send_and_wait(
          scheduler_, {.url = url, .method = "GET", .path = "/raft/member", .timeout = cluster::EtcdClient::patience}));
  Result<data::Map> card = codec::read_answer(answer.body);
  if (answer.status != 200 || !card || number_member(*card, "node") == 0)
    return Error(
        ErrorCode::unavailable,
        fmt::format(
            "{} is not a coordinator started with --raft (HTTP status {}). Hint: check the addresses in --raft-peers",
            url, answer.status));
  return card;
}

Result<std::vector<Member>> Admission::find_cluster(const MemberFile& file) {
  std::vector<Member> known = file.members;
  std::set<std::int64_t> without;
  std::vector<std::string> failures;
  bool exists = file.has_cluster();
  for (const std::string& url : settings_.peers) {
    const Result<data::Map> card = ask_card(url);
    if (!card) {
      failures.push_back(card.error().message());
    } else if (truth_member(*card, "has_cluster")) {
      exists = true;
      for (const Member& each : members_in(*card)) known = members_with(std::move(known), each);
    } else if (std::cmp_not_equal(number_member(*card, "node"), settings_.own.node)) {
      without.insert(number_member(*card, "node"));
    }
  }
  std::erase_if(known, [this](const Member& each) { return each.node == settings_.own.node; });
  if (!known.empty() || (!exists && settings_.witnesses && without.size() >= *settings_.witnesses)) return known;
  const std::string_view cause =
      exists ? "this coordinator has lost its etcd data, and no other coordinator has a copy. Hint: recover the data, "
               "or empty the state "
               "directories of all coordinators and restore a backup with `varpulis cluster restore`; without a "
               "backup, deploy the pipelines again"
      : settings_.witnesses
          ? "node 1 initializes the cluster after a majority of the coordinators confirm that none exists yet"
          : "waiting for node 1 to initialize the cluster: no other coordinator has joined one yet";
  failures.insert(failures.begin(), std::string(cause));
  return Error(ErrorCode::unavailable, fmt::format("{}", fmt::join(failures, "; ")));
}

Result<bool> Admission::remove_predecessors(const std::vector<EtcdAdmin::Peer>& peers) {
  const Member& own = settings_.own;
  VARPULIS_TRY(const std::vector<Member> members, read_members(etcd_, scheduler_));
  // A member that has never started has no name yet.
  const auto before = std::ranges::find(members, own.node, &Member::node);
  bool has_removed = false;
  for (const EtcdAdmin::Peer& peer : peers) {
    const bool is_unnamed_own =
        peer.name.empty() &&
        (peer.peer_url == etcd_peer_url(own) || (before != members.end() && peer.peer_url == etcd_peer_url(*before)));
    if (peer.name != etcd_name_of(own.node) && !is_unnamed_own) continue;
    if (!peer.client_url.empty()) {
      if (const Result<EtcdAdmin::Status> status = admin_.status(peer.client_url); status && status->id == peer.id)
        return Error(ErrorCode::invalid_argument, fmt::format("node {} is already running (its etcd responds at {}). "
                                                              "Hint: use a different --raft-node-id, or stop the other "
                                                              "coordinator",
                                                              own.node, peer.client_url));
    }
    VARPULIS_CHECK(admin_.remove(peer.id));
    has_removed = has_removed || !peer.name.empty();
  }
  return has_removed;
}

Result<Admission::Seat> Admission::enter(const std::vector<Member>& others) {
  std::vector<std::string> urls(others.size());
  std::ranges::transform(others, urls.begin(), &etcd_client_url);
  etcd_.set_members(std::move(urls));
  Result<std::vector<EtcdAdmin::Peer>> peers = admin_.peers();
  for (std::size_t attempt = 1; !peers && attempt < others.size(); ++attempt) peers = admin_.peers();
  if (!peers)
    return Error(ErrorCode::unavailable, fmt::format("cannot join etcd: {}. Hint: check that a majority of the "
                                                     "coordinators is running with the same --api-key or "
                                                     "--cluster-secret",
                                                     without_hint(peers.error().message())));
  // Its etcd has given up before it took anything in, as it does when another learner was added meanwhile.
  if (const auto own = std::ranges::find(*peers, added_, &EtcdAdmin::Peer::id);
      own != peers->end() && own->name.empty())
    return Seat{.id = added_, .peers = std::move(*peers)};
  VARPULIS_TRY(const bool replaces, remove_predecessors(*peers));
  VARPULIS_CHECK(write_member(etcd_, scheduler_, settings_.own));
  VARPULIS_TRY(added_, admin_.add_learner(etcd_peer_url(settings_.own)));
  VARPULIS_TRY(std::vector<EtcdAdmin::Peer> all, admin_.peers());
  return Seat{.id = added_, .peers = std::move(all), .replaces = replaces};
}

}  // namespace varpulis::node
