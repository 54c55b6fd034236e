#include "node/members/peer_watch.h"

#include "cluster/transport/http_pool.h"
#include "codec/json_answer.h"

namespace varpulis::node {
namespace {

using PeerRole = CoordinatorView::Role;

constexpr std::int64_t peer_interval = 500 * ns_per_ms, candidate_interval = 50 * ns_per_ms;
constexpr std::chrono::milliseconds peer_patience{5'000};

std::optional<CoordinatorView> peer_in_raft_metrics(const std::string& json) {
  const Result<data::Map> body = codec::read_answer(json);
  if (!body) return std::nullopt;
  const auto* const state = std::ranges::find(raft_states, text_member(*body, "state"));
  if (state == raft_states.end()) return std::nullopt;
  const std::string reason(text_member(*body, "reason"));
  return CoordinatorView{.role = static_cast<CoordinatorView::Role>(state - raft_states.begin()),
                         .trouble = truth_member(*body, "healthy") ? ""
                                    : !reason.empty() ? reason + ". Hint: see its log"
                                                      : "unhealthy because of etcd, the leader lease, or its replica "
                                                        "of the alerts and audit log. Hint: see the coordinator's log"};
}

CoordinatorView view_of_member(const Member& member, PeerRole role, std::string trouble) {
  return {member.node, member.name, member.url, member.release, role, std::move(trouble)};
}

}  // namespace

void PeerWatch::set_secret(std::string secret) {
  const MutexLock lock(mutex_);
  secret_ = Secret(std::move(secret));
}

std::string PeerWatch::secret() const {
  const MutexLock lock(mutex_);
  return std::string(secret_.reveal());
}

CoordinatorView PeerWatch::own_view(const Membership::Condition& condition, const std::string& lease_trouble) const {
  PeerRole role = condition.is_learner ? PeerRole::learner : PeerRole::follower;
  if (election_.tenure() != 0) role = serves_ ? PeerRole::leader : PeerRole::candidate;
  std::string trouble = condition.trouble;
  if (trouble.empty())
    trouble = condition.is_learner ? "the coordinator's etcd member is not a voting member yet" : lease_trouble;
  return view_of_member(membership_.own(), role, trouble.empty() ? history_.trouble() : trouble);
}

PeerStanding PeerWatch::standing() const {
  const cluster::Election::Standing lease = election_.standing();
  const Membership::Condition condition = membership_.condition();
  PeerStanding standing{.own = own_view(condition, lease.trouble),
                        .size = membership_.size(),
                        .transitions = lease.leader.transitions,
                        .etcd = condition,
                        .health = probes_.health()};
  if (standing.own.trouble.empty()) standing.own.trouble = standing.health.error();
  const auto view_of = [&](const Member& member) {
    if (member.url == standing.own.url) return standing.own;
    const MutexLock lock(mutex_);
    const auto found = heard_.find(member.url);
    const CoordinatorView heard = found == heard_.end() ? Heard().peer : found->second.peer;
    return view_of_member(member, heard.role, heard.trouble);
  };
  Member holder{.name = lease.leader.holder, .url = lease.leader.url};
  for (const Member& each : membership_.members()) {
    standing.all.push_back(view_of(each));
    if (each.url == holder.url) holder.node = each.node;
  }
  if (!holder.name.empty()) standing.holder = view_of(holder);
  return standing;
}

void PeerWatch::look_after() {
  const PeerStanding now = standing();
  if (now.holder && now.holder->url != now.own.url)
    ask(now.holder->url, now.has_leader() ? peer_interval : candidate_interval);
  for (const CoordinatorView& each : now.all) {
    if (each.url != now.own.url) ask(each.url, peer_interval);
  }
}

bool PeerWatch::is_closed(const std::string& url) const {
  const MutexLock lock(mutex_);
  const auto found = heard_.find(url);
  return found != heard_.end() && found->second.is_closed;
}

void PeerWatch::ask(const std::string& url, std::int64_t interval) {
  {
    const MutexLock lock(mutex_);
    Heard& heard = heard_[url];
    if (heard.is_asked || clock_.now() < heard.asked_at + interval) return;
    heard.is_asked = true;
    heard.asked_at = clock_.now();
  }
  pool_.send({.url = url, .method = "GET", .path = std::string(raft_metrics_path), .timeout = peer_patience},
             [this, url](const Result<cluster::HttpPool::Answer>& answer) {
               const std::optional<CoordinatorView> said = answer ? peer_in_raft_metrics(answer->body) : std::nullopt;
               const MutexLock lock(mutex_);
               heard_[url].is_asked = false;
               heard_[url].is_closed = !answer && clock_.now() - heard_[url].asked_at < ns_per_s;
               heard_[url].peer = said.value_or(
                   CoordinatorView{.trouble = answer ? fmt::format("{} did not respond like a coordinator (HTTP status "
                                                                   "{}). Hint: check which process listens at "
                                                                   "that address",
                                                                   url, answer->status)
                                                     : answer.error().message()});
             });
}

}  // namespace varpulis::node
