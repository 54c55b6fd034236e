#include "node/machine/enrollment.h"

#include "node/etcd/etcd_admin.h"
#include "node/machine/node_client.h"
#include "node/members/member.h"
#include "node/security/certificate_files.h"

namespace varpulis::node {
namespace {

// Which machines have a coordinator. Each takes its seat, the key `seats/<node>` of etcd, by a compared change, so that
// any number of them may join at once. The first seat is the founder's without a key.
std::string seat_key(std::uint64_t node) { return fmt::format("seats/{}", node); }

struct Seat {
  std::uint64_t node = 0;
  std::string id = {}, name = {};  // both empty: it is free
  std::int64_t revision = 0;
  std::string etcd_url = {};
};

Result<std::vector<Seat>> read_seats(NodeClient& client) {
  VARPULIS_TRY(const std::vector<Member> members, client.coordinators());
  VARPULIS_TRY(const cluster::KeyValues::Page page,
               client.etcd().read_and_wait(client.threads(), cluster::keys_below("seats/")));
  std::vector<Seat> seats;
  for (std::uint64_t node = 1; node <= coordinators_wanted; ++node) {
    Seat& seat = seats.emplace_back(Seat{.node = node});
    if (const auto member = std::ranges::find(members, node, &Member::node); member != members.end()) {
      seat.name = member->name;
      seat.etcd_url = etcd_client_url(*member);
    }
    if (const auto row = std::ranges::find(page.rows, seat_key(node), &cluster::KeyValues::Row::key);
        row != page.rows.end()) {
      const std::size_t space = row->value.find(' ');
      seat.id = row->value.substr(0, space);
      seat.name = row->value.substr(space + 1);
      seat.revision = row->revision;
    }
  }
  return seats;
}

/// None: all are taken.
Result<std::optional<Seat>> choose_seat(NodeClient& client, const std::vector<Seat>& seats, const std::string& name,
                                        const std::string& replaced) {
  const auto refused = [](std::string message) { return Error(ErrorCode::invalid_argument, std::move(message)); };
  if (name != replaced && std::ranges::find(seats, name, &Seat::name) != seats.end())
    return refused(
        fmt::format("the cluster already has a node named {0}. Hint: choose a different --name or, if that node is "
                    "permanently lost, pass "
                    "--replace {0}",
                    name));
  const auto seat = std::ranges::find(seats, replaced, &Seat::name);
  if (seat == seats.end() && replaced.empty()) return std::optional<Seat>();
  if (seat == seats.end())
    return refused(
        fmt::format("--replace: no coordinator node is named {}. Hint: `varpulis cluster status` lists the "
                    "coordinators; to replace a worker-only "
                    "node, join without --replace",
                    replaced));
  if (!seat->etcd_url.empty() && EtcdAdmin(client.etcd(), client.threads()).status(seat->etcd_url))
    return refused(
        fmt::format("--replace: node {} is still running (its etcd responds at {}). Hint: stop that node first",
                    replaced, seat->etcd_url));
  return std::optional(*seat);
}

/// Gives the node of this machine; 0: all are taken. `replaced` is the name of a machine that is lost, or empty.
/// Blocks. Errors: `unavailable`, and it may be called again.
Result<std::uint64_t> take_seat(NodeClient& client, const MachineFile& machine, const std::string& replaced) {
  for (;;) {
    VARPULIS_TRY(const std::vector<Seat> seats, read_seats(client));
    if (const auto own = std::ranges::find(seats, machine.id, &Seat::id); own != seats.end()) return own->node;
    VARPULIS_TRY(const std::optional<Seat> seat, choose_seat(client, seats, machine.name, replaced));
    if (!seat) return std::uint64_t{0};
    const std::string key = seat_key(seat->node);
    const cluster::KeyValues::Transaction claim{.conditions = {{.key = key, .revision = seat->revision}},
                                                .operations = {{.key = key, .value = machine.id + " " + machine.name}}};
    // The next round sees who has got it.
    VARPULIS_CHECK(client.etcd().write_and_wait(client.threads(), claim));
  }
}

/// The name of another machine that has the seat of this one; empty: none has. Blocks.
Result<std::string> successor_of(NodeClient& client, const MachineFile& machine) {
  VARPULIS_TRY(const std::vector<Seat> seats, read_seats(client));
  const auto seat = std::ranges::find(seats, machine.node, &Seat::node);
  return seat == seats.end() || seat->id.empty() || seat->id == machine.id ? std::string() : seat->name;
}

constexpr std::int64_t join_pause = 500 * ns_per_ms;

struct Enrollment {
  const Foreground& process;
  const std::string& folder;
  MachineFile& machine;
  Trust& trust;

  Result<void> run(const std::optional<JoinRequest>& request) {
    VARPULIS_CHECK(request ? join(*request) : start());
    if (process.interrupted) return {};
    machine.has_joined = true;
    machine.cluster.secret = trust.secret;
    VARPULIS_CHECK(with_disk_space([this] { return write_trust_file(folder, trust); }));
    return with_disk_space([this] { return write_machine_file(folder, machine); });
  }

  /// Waits for the cluster.
  Result<void> join(const JoinRequest& request) {
    VARPULIS_CHECK(write_machine_file(folder, machine));
    std::optional<NodeClient> client;
    for (std::string told; !process.interrupted; process.pause(join_pause)) {
      Result<void> joined = client ? Result<void>() : redeem(request);
      if (joined && !client) client.emplace(process.clock, folder, machine.cluster);
      if (joined) joined = enter(*client, request.replaced);
      if (joined || joined.error().code() != ErrorCode::unavailable) return joined;
      if (std::exchange(told, joined.error().message()) != joined.error().message())
        note(
            fmt::format("waiting for the cluster: {}. If the nodes listed in the token no longer exist, create a new "
                        "token with `varpulis cluster "
                        "token` on a running node",
                        told));
    }
    return {};
  }

  Result<void> redeem(const JoinRequest& request) {
    VARPULIS_TRY(ClusterCredentials credentials, fetch_credentials(process.clock, request.token, machine.name));
    machine.cluster = std::move(credentials.invitation);
    trust = std::move(credentials.trust);
    VARPULIS_CHECK(request.override_settings());
    return issue_certificate();
  }

  Result<void> enter(NodeClient& client, const std::string& replaced) {
    VARPULIS_TRY(machine.node, take_seat(client, machine, replaced));
    VARPULIS_TRY(machine.cluster.coordinators, client.coordinators());
    VARPULIS_CHECK(fetch_trust(client));
    return issue_certificate();
  }

  Result<void> issue_certificate() {
    return with_disk_space([this] { return NodeCertificate(process.clock, folder, machine.address).issue(trust); });
  }

  /// The engines are not running yet, so a step of a rotation need not wait for its turn.
  Result<void> fetch_trust(NodeClient& client) {
    VARPULIS_TRY(const SecurityStore::Target target, SecurityStore(client.etcd(), client.threads()).target());
    if (target.trust && target.trust->revision >= trust.revision && target.trust->mode >= trust.mode)
      trust = *target.trust;
    return {};
  }

  Result<void> start() {
    VARPULIS_CHECK(issue_certificate());
    if (machine.cluster.coordinators.empty()) return {};
    ask_for_news();
    return issue_certificate();
  }

  /// Of the time in which it was off. Without an answer it starts with what it knows: the others may be waiting for it.
  void ask_for_news() {
    NodeClient client(process.clock, folder, machine.cluster);
    Result<std::vector<Member>> coordinators = client.coordinators();
    if (!coordinators) return;
    machine.cluster.coordinators = std::move(*coordinators);
    static_cast<void>(fetch_trust(client));  // the TrustAgent retries
    if (const Result<std::string> successor = successor_of(client, machine); successor && !successor->empty()) {
      note(
          fmt::format("{} has replaced this node as a coordinator. This node continues as a worker, and {}/coordinator "
                      "can be deleted",
                      *successor, folder));
      machine.node = 0;
    }
  }

  /// Retries while the disk is full.
  Result<void> with_disk_space(const std::function<Result<void>()>& write) {
    for (bool has_noted = false;; process.pause(join_pause)) {
      Result<void> space = check_disk_space(folder);
      Result<void> written = write();
      if (space) space = check_disk_space(folder);
      if (written || space || process.interrupted) return written;
      if (!std::exchange(has_noted, true)) note("waiting to start: " + space.error().message());
    }
  }

  void note(const std::string& sentence) const { process.log(true, "note: " + sentence); }
};

}  // namespace

Result<void> enroll(const Foreground& process, const std::string& folder, MachineFile& machine, Trust& trust,
                    const std::optional<JoinRequest>& request) {
  return Enrollment{process, folder, machine, trust}.run(request);
}

}  // namespace varpulis::node
