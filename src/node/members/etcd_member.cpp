// The membership of a coordinator that runs a member of etcd itself.

#include "base/hinted_message.h"
#include "cluster/threads.h"
#include "cluster/transport/etcd_client.h"
#include "node/background_thread.h"
#include "node/etcd/etcd_process.h"
#include "node/etcd/etcd_upkeep.h"
#include "node/members/admission.h"
#include "node/members/member.h"
#include "node/own_addresses.h"
#include "node/security/certificate_files.h"
#include "node/security/trust.h"

#include <filesystem>

namespace varpulis::node {
namespace {

constexpr std::int64_t settled_look_interval = ns_per_s, unsettled_look_interval = 200 * ns_per_ms;
/// Each start and each election has some, which is not worth a line.
constexpr std::int64_t trouble_told_after = 3 * ns_per_s;

Result<std::string> find_etcd(const std::string& given) {
  if (std::string found = find_engine("etcd", given); !found.empty()) return found;
  return Error(
      ErrorCode::not_found,
      given.empty()
          ? std::string("multiple coordinators require etcd, which was not found. Hint: install the package "
                        "varpulis-cluster, set "
                        "--etcd-server to an etcd executable (3.6 or later), or use an external etcd with --etcd")
          : fmt::format("--etcd-server: {} is not an executable file. Hint: pass the path of etcd 3.6 or later",
                        given));
}

/// The one that it has joined with stays, so that --api-key can change.
Result<AuthorityKeys> find_authority_key(const MemberSettings& settings, const MemberFile& file) {
  if (file.has_cluster() && !settings.secret) return AuthorityKeys{.issuing = file.authority_key};
  VARPULIS_TRY(Secret key, authority_key_of(settings.secret.value_or(settings.api_key)));
  if (file.has_cluster() && key != file.authority_key)
    return Error(ErrorCode::invalid_argument,
                 "--cluster-secret differs from the secret that this coordinator joined with. Hint: pass the original "
                 "secret, or omit the option");
  return AuthorityKeys{.issuing = std::move(key)};
}

class EtcdMember final : public Membership {
 public:
  /// Starts immediately. The defaults in `settings` are resolved, and the certificates of etcd are written.
  EtcdMember(Context context, MemberSettings settings, MemberFile stored, AuthorityKeys authority,
             std::int64_t revision)
      : context_(std::move(context)),
        settings_(std::move(settings)),
        keys_(std::move(authority)),
        trust_revision_(revision),
        file_(std::move(stored)),
        shared_(context_.loop, etcd_tls_in(context_.folder)),
        client_(context_.loop, etcd_tls_in(context_.folder)),
        coordinators_(context_.loop, settings_.peer_tls),
        etcd_(context_.clock, {.program = settings_.program,
                               .folder = context_.folder,
                               .data_folder = settings_.data_directory,
                               .bind = settings_.bind,
                               .own = settings_.own}),
        certified_at_(scheduler_.date()),
        fine_at_(scheduler_.now()) {
    membership_thread_.start([this] { keep_membership(); });
    upkeep_thread_.start([this] { keep_etcd_small(); });
  }

  ~EtcdMember() override {
    membership_thread_.stop();
    upkeep_thread_.stop();
    shared_.close();
    client_.close();
    coordinators_.close();
  }

  [[nodiscard]] cluster::EtcdClient& etcd() override { return shared_; }
  [[nodiscard]] Member own() const override { return settings_.own; }
  [[nodiscard]] std::vector<Member> members() const override {
    MemberFile known = file();
    return members_with(known.is_replaced ? std::vector<Member>() : std::move(known.members), settings_.own);
  }

  [[nodiscard]] std::size_t size() const override { return settings_.size; }
  [[nodiscard]] Condition condition() const override {
    const MutexLock lock(mutex_);
    return condition_;
  }

  [[nodiscard]] std::string card() const override {
    const MemberFile known = file();
    JsonObject json;
    json.set("node", settings_.own.node).set("name", settings_.own.name);
    return json.set("has_cluster", known.has_cluster()).set("members", members_json(known.members)).text();
  }

  [[nodiscard]] Result<Certificates> nats_certificates() const override {
    return issue_certificates(keys(), "nats-server", settings_.own.host, settings_.certificate_life);
  }

  [[nodiscard]] std::int64_t trust_revision() const override { return trust_revision_; }

 private:
  void keep_membership() {
    bool is_settled = false;
    do {
      Result<void> certified = follow_trust();
      if (certified) certified = renew_certificate();
      Result<void> outcome = keep_running();
      if (outcome) outcome = look_at_own();
      // Also while its own etcd does not run: the others know whether it still is a member.
      if (etcd_.has_data() && !file().etcd_id.empty() && !file().is_replaced) {
        if (Result<void> seen = look_at_others(); outcome) outcome = std::move(seen);
      }
      if (outcome) outcome = confirm_trust();
      if (!membership_thread_.is_stopped()) note(outcome ? certified : outcome);
      is_settled = (outcome && !condition().is_learner && members().size() >= size()) ||
                   scheduler_.now() - fine_at_ > 10 * trouble_told_after;
    } while (membership_thread_.pause(is_settled ? settled_look_interval : unsettled_look_interval));
    etcd_.process().stop();
  }

  void keep_etcd_small() {
    EtcdUpkeep upkeep(shared_, scheduler_, settings_.compaction_interval, context_.tell);
    while (upkeep_thread_.pause(upkeep.tick_interval())) {
      if (const Result<void> done = upkeep.tick(settings_.leads()); !done && !upkeep_thread_.is_stopped())
        context_.tell(
            true, with_default_hint("etcd compaction failed and will be retried: " + done.error().message(),
                                    "if this persists, look for unhealthy coordinators in `varpulis cluster status`"));
    }
  }

  /// Applies a step of a rotation. The supervisor writes it only when this node may restart its engines.
  [[nodiscard]] Result<void> follow_trust() {
    VARPULIS_TRY(const std::optional<Trust> trust, read_trust_file(settings_.trust_directory));
    if (!trust || trust->revision == trust_revision_) return {};
    VARPULIS_TRY(const AuthorityKeys after, trust->keys());
    VARPULIS_CHECK(certify_for_etcd(context_.folder, after, settings_.own.host, settings_.certificate_life));
    if (MemberFile next = file(); next.has_cluster()) {
      next.authority_key = after.issuing;
      VARPULIS_CHECK(remember(next));
    }
    // etcd reloads its certificate for each connection, but reads its authorities only at startup.
    if (!after.trusts_same(keys())) {
      context_.tell(false, "restarting etcd: the trusted authorities have changed");
      etcd_.process().stop();
    }
    const MutexLock lock(mutex_);
    keys_ = after;
    trust_revision_ = trust->revision;
    return {};
  }

  [[nodiscard]] Result<void> confirm_trust() {
    if (confirmed_revision_ == trust_revision_) return {};
    VARPULIS_CHECK(write_engine_revision(context_.folder, trust_revision_));
    confirmed_revision_ = trust_revision_;
    return {};
  }

  [[nodiscard]] AuthorityKeys keys() const {
    const MutexLock lock(mutex_);
    return keys_;
  }

  [[nodiscard]] Result<void> renew_certificate() {
    const std::int64_t date = scheduler_.date();
    if (std::abs(date - certified_at_) < std::min(settings_.certificate_life / 3, 12 * ns_per_hour)) return {};
    if (const Result<void> made =
            certify_for_etcd(context_.folder, keys(), settings_.own.host, settings_.certificate_life);
        !made)
      return Error(made.error().code(), "cannot renew the etcd certificate: " + made.error().message());
    certified_at_ = date;
    return {};
  }

  [[nodiscard]] Result<void> keep_running() {
    EngineProcess& process = etcd_.process();
    if (std::string news = process.notice_end(); !news.empty()) {
      // One that joins gives up when another one has joined meanwhile.
      if (etcd_.has_data() && news != last_end_) context_.tell(true, news + "; restarting");
      last_end_ = std::move(news);
    }
    if (file().is_replaced && etcd_.has_data()) {
      process.stop();
      return Error(ErrorCode::invalid_argument,
                   fmt::format("another coordinator has replaced this one as node {}. Hint: stop this coordinator. To "
                               "rejoin after the replacement is shut "
                               "down, delete {}",
                               settings_.own.node, etcd_.data_folder()));
    }
    if (process.pid() != 0) return {};
    if (etcd_.has_data()) {
      etcd_.go_on();
      point_clients(file());
    } else {
      VARPULIS_CHECK(become_member());
    }
    if (std::string news = process.look_after(); !news.empty()) last_end_ = std::move(news);
    return {};
  }

  [[nodiscard]] Result<void> become_member() {
    MemberFile next = file();
    VARPULIS_TRY(const std::vector<Member> others, admission_.find_cluster(next));
    if (others.empty()) return etcd_.join({}), Result<void>();
    VARPULIS_TRY(const Admission::Seat seat, admission_.enter(others));
    if (seat.replaces)
      context_.tell(true,
                    fmt::format("{} contains no data: node {} is rejoining and will replicate the data from its peers",
                                etcd_.data_folder(), settings_.own.node));
    next.authority_key = keys().issuing;
    next.etcd_id = seat.id;
    next.is_replaced = false;
    next.members = members_with(others, settings_.own);
    etcd_.join(seat.peers);
    {
      const MutexLock lock(mutex_);
      condition_.is_learner = true;
    }
    return remember(next);
  }

  [[nodiscard]] Result<void> look_at_own() {
    const Result<EtcdAdmin::Status> status = admin_.status(etcd_client_url(settings_.own));
    if (!status)
      return Error(ErrorCode::unavailable, last_end_.empty()
                                               ? "the local etcd member is not responding: " + status.error().message()
                                               : last_end_);
    last_end_.clear();
    {
      const MutexLock lock(mutex_);
      condition_.is_learner = status->is_learner;
      condition_.commit_index = status->commit_index;
      condition_.applied_index = status->applied_index;
    }
    if (!status->has_leader)
      return Error(
          ErrorCode::unavailable,
          "etcd has no leader. Hint: check that a majority of the coordinators are running and can reach each other");
    MemberFile next = file();
    if (!next.etcd_id.empty()) return {};
    // Before anything is written to it: from now on this coordinator founds no other cluster.
    next.authority_key = keys().issuing;
    next.etcd_id = status->id;
    next.members = members_with(next.members, settings_.own);
    return remember(next);
  }

  [[nodiscard]] Result<void> look_at_others() {
    MemberFile next = file();
    const Member& own = settings_.own;
    VARPULIS_TRY(const std::vector<EtcdAdmin::Peer> peers, admin_.peers());
    const auto peer = std::ranges::find(peers, next.etcd_id, &EtcdAdmin::Peer::id);
    next.is_replaced = peer == peers.end();
    if (next.is_replaced) {
      VARPULIS_CHECK(remember(next));
      return keep_running();
    }
    if (peer->peer_url != etcd_peer_url(own)) VARPULIS_CHECK(admin_.move(peer->id, etcd_peer_url(own)));
    // Refused until it has caught up, which the condition shows.
    if (peer->is_learner && !peer->name.empty() && admin_.promote(peer->id))
      context_.tell(false, fmt::format("node {} is now a voting member of etcd", own.node));
    VARPULIS_TRY(const std::vector<Member> members, read_members(client_, scheduler_));
    next.members = members_with(members, own);
    if (next.members != members) VARPULIS_CHECK(write_member(client_, scheduler_, own));
    return remember(next);
  }

  /// On the disk first.
  [[nodiscard]] Result<void> remember(const MemberFile& file) {
    if (file != this->file()) VARPULIS_CHECK(write_member_file(context_.folder, file));
    {
      const MutexLock lock(mutex_);
      file_ = file;
    }
    point_clients(file);
    return {};
  }

  void point_clients(const MemberFile& file) {
    std::vector<std::string> urls;
    if (file.has_cluster() && !file.is_replaced) {
      if (!condition().is_learner) urls.push_back(etcd_client_url(settings_.own));
      for (const Member& each : file.members) {
        if (each.node != settings_.own.node) urls.push_back(etcd_client_url(each));
      }
    }
    client_.set_members(urls);
    shared_.set_members(std::move(urls));
  }

  void note(const Result<void>& outcome) {
    const std::string trouble = outcome ? std::string() : outcome.error().message();
    {
      const MutexLock lock(mutex_);
      condition_.trouble = trouble;
      condition_.pid = etcd_.process().pid();
      condition_.restarts = etcd_.process().restarts();
    }
    const std::int64_t now = scheduler_.now();
    if (outcome) fine_at_ = now;
    if (trouble == told_ || (!outcome && now - fine_at_ < trouble_told_after)) return;
    // The cause may change with each member that is asked.
    if (!outcome && !told_.empty() && now - told_at_ < trouble_told_after) return;
    told_ = trouble;
    told_at_ = now;
    context_.tell(!outcome, outcome ? "etcd is healthy" : trouble);
  }

  [[nodiscard]] MemberFile file() const {
    const MutexLock lock(mutex_);
    return file_;
  }

  const Context context_;
  const MemberSettings settings_;

  mutable Mutex mutex_;
  AuthorityKeys keys_ VARPULIS_GUARDED_BY(mutex_);
  std::atomic<std::int64_t> trust_revision_;
  MemberFile file_ VARPULIS_GUARDED_BY(mutex_);
  Condition condition_ VARPULIS_GUARDED_BY(mutex_) = {.trouble = "etcd has not started yet"};

  cluster::Scheduler& scheduler_ = context_.scheduler;
  /// The former is for the coordinator, and leads nowhere until it is a member.
  cluster::EtcdClient shared_, client_;
  cluster::HttpPool coordinators_;

  // Of the thread that keeps the membership.
  EtcdAdmin admin_{client_, scheduler_};
  Admission admission_{settings_, client_, coordinators_, scheduler_};
  EtcdProcess etcd_;
  std::int64_t certified_at_, fine_at_, told_at_ = 0, confirmed_revision_ = 0;
  std::string last_end_, told_;

  BackgroundThread membership_thread_{scheduler_}, upkeep_thread_{scheduler_};
};

}  // namespace

Result<std::unique_ptr<Membership>> open_membership(Context context, MemberSettings settings) {
  VARPULIS_TRY(settings.program, find_etcd(settings.program));
  Member& own = settings.own;
  std::string& data_folder = settings.data_directory;
  data_folder = (data_folder.empty() ? context.folder : std::filesystem::absolute(data_folder).string()) + "/etcd";
  VARPULIS_CHECK(make_private_folder(context.folder));
  VARPULIS_CHECK(make_private_folder(data_folder));
  VARPULIS_TRY(MemberFile file, read_member_file(context.folder));
  if (file.has_cluster() && file.node != own.node)
    return Error(ErrorCode::invalid_argument, fmt::format("{} belongs to node {}, but --raft-node-id is {}. Hint: "
                                                          "correct the id, or use a separate directory for each node",
                                                          context.folder, file.node, own.node));
  VARPULIS_TRY(const std::optional<Trust> trust, read_trust_file(settings.trust_directory));
  VARPULIS_TRY(AuthorityKeys keys, trust ? trust->keys() : find_authority_key(settings, file));
  if (file.has_cluster()) file.authority_key = keys.issuing;
  if (own.ports == 0 && file.has_cluster()) own.ports = file.ports;
  if (own.ports == 0) { VARPULIS_TRY(own.ports, free_engine_ports(settings.bind, settings.port)); }
  file.node = own.node;
  file.ports = own.ports;
  VARPULIS_CHECK(write_member_file(context.folder, file));
  VARPULIS_CHECK(certify_for_etcd(context.folder, keys, own.host, settings.certificate_life));
  return std::unique_ptr<Membership>(std::make_unique<EtcdMember>(
      std::move(context), std::move(settings), std::move(file), std::move(keys), trust ? trust->revision : 0));
}

}  // namespace varpulis::node
