#pragma once
// What a coordinator knows of the others: from the lease, from its membership, and by asking each one.
#include <map>

#include "base/secret.h"
#include "cluster/election/election.h"
#include "node/health/member_probes.h"
#include "node/history/history.h"
#include "node/members/membership.h"

namespace varpulis::node {

struct CoordinatorView {
  enum class Role : std::uint8_t {
    unknown,    // it does not answer
    learner,    // its member of etcd has no vote yet
    follower,   // it stands by
    candidate,  // it has the lease, and does not serve yet
    leader,
  };
  std::uint64_t node = 0;
  std::string name = {}, url = {}, release = {};
  Role role = Role::unknown;
  std::string trouble = {};
};

/// As one coordinator sees it.
struct PeerStanding {
  CoordinatorView own;
  std::vector<CoordinatorView> all = {};       // by node, with this one
  std::size_t size = 0;                        // how many there are meant to be
  std::optional<CoordinatorView> holder = {};  // of the lease
  std::uint64_t transitions = 0;               // of the lease
  Membership::Condition etcd = {};
  CoordinatorHealth health = {};

  [[nodiscard]] bool has_leader() const { return holder && holder->role == CoordinatorView::Role::leader; }
};

inline constexpr std::string_view raft_metrics_path = "/raft/metrics";
/// The values of `state` at that path, by CoordinatorView::Role.
inline constexpr std::array<std::string_view, 5> raft_states{"Shutdown", "Learner", "Follower", "Candidate", "Leader"};

/// Thread-safe; no call blocks.
class PeerWatch {
 public:
  /// All outlive it, and it outlives the answers of the pool.
  PeerWatch(const Membership& membership, const cluster::Election& election, const History& history,
            const MemberProbes& probes, cluster::HttpPool& pool, Clock& clock)
      : membership_(membership), election_(election), history_(history), probes_(probes), pool_(pool), clock_(clock) {}

  /// Asks those that are due. Several times a second.
  void look_after();
  /// Whether the last request to that coordinator failed at once, as it does when the process is dead.
  [[nodiscard]] bool is_closed(const std::string& url) const;
  /// This coordinator answers as the leader.
  void set_serving(bool serves) { serves_ = serves; }
  void set_secret(std::string secret);

  [[nodiscard]] PeerStanding standing() const;
  [[nodiscard]] std::vector<Member> members() const { return membership_.members(); }
  [[nodiscard]] std::string card() const { return membership_.card(); }
  /// Authenticates requests that a standby forwards to the leader. Empty until it has been read.
  [[nodiscard]] std::string secret() const;

 private:
  struct Heard {
    CoordinatorView peer = {.trouble = "no response yet"};
    std::int64_t asked_at = INT64_MIN;
    bool is_asked = false, is_closed = false;
  };

  [[nodiscard]] CoordinatorView own_view(const Membership::Condition& condition,
                                         const std::string& lease_trouble) const;
  void ask(const std::string& url, std::int64_t interval);

  const Membership& membership_;
  const cluster::Election& election_;
  const History& history_;
  const MemberProbes& probes_;
  cluster::HttpPool& pool_;
  Clock& clock_;
  std::atomic<bool> serves_ = false;
  mutable Mutex mutex_;
  std::map<std::string, Heard> heard_ VARPULIS_GUARDED_BY(mutex_);  // by URL
  Secret secret_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::node
