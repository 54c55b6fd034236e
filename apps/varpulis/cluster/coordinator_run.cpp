#include "apps/varpulis/cluster/coordinator_run.h"

#include <filesystem>

#include "apps/varpulis/cluster/coordination.h"
#include "apps/varpulis/cluster/member_options.h"
#include "apps/varpulis/cluster/member_settings.h"
#include "apps/varpulis/cluster/storage_options.h"
#include "apps/varpulis/server/server_limits.h"
#include "apps/varpulis/server/server_run.h"
#include "apps/varpulis/server/server_settings.h"
#include "apps/varpulis/server/server_telemetry.h"
#include "cluster/election/etcd_lease.h"
#include "cluster/etcd/etcd_objects.h"
#include "cluster/etcd/etcd_store.h"
#include "cluster/threads.h"
#include "journal/object_store.h"
#include "journal/small_objects.h"
#include "library/run_clock.h"
#include "node/adoption.h"
#include "node/directory.h"
#include "node/history/history.h"
#include "node/members/peer_watch.h"
#include "node/nats/nats_member.h"
#include "os/temporary_folder.h"
#include "server/cluster/standby_front.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t standby_interval = 25 * ns_per_ms;
constexpr std::int64_t standby_answering_share = 3;  // of --drain-timeout, as in a server

/// Includes a full etcd and a full disk.
bool is_temporary_leader_error(const Error& error, const std::string& directory) {
  return error.code() == ErrorCode::unavailable || error.code() == ErrorCode::limit_exceeded ||
         !node::check_disk_space(directory);
}

class CoordinatorRun {
 public:
  /// Both outlive the run. `folder` is absolute.
  CoordinatorRun(const Invocation& invocation, Session& session, std::string folder)
      : invocation_(invocation),
        session_(session),
        folder_(std::move(folder)),
        clock_(session.interrupted),
        engine_clock_(never_),
        pool_(loop_, peer_tls_of(invocation)) {}

  ~CoordinatorRun() {
    close_fronts(0);
    if (election_) election_->stop();
    history_.reset();
    pool_.close();
    health_.reset();
    nats_.reset();
    membership_.reset();
    threads_.join();
  }
  CoordinatorRun(const CoordinatorRun&) = delete;
  CoordinatorRun& operator=(const CoordinatorRun&) = delete;

  /// Gives the exit code.
  [[nodiscard]] int go() {
    Result<void> fine = open();
    if (fine) {
      greet_as_member(invocation_, session_, front_->port(),
                      fmt::format("cluster: {}, one of several coordinators", membership_->own().name));
      session_.out.flush();
      history_->start();
      election_->start();
    }
    while (fine && clock_.wait_until(clock_.now() + standby_interval)) {
      const std::uint64_t tenure = election_->tenure();
      if (tenure == 0) {
        stand_by();
        continue;
      }
      const Result<int> code = lead(tenure);
      if (session_.interrupted) return code ? *code : exit_fine;
      // What is wrong with this machine or its options does not pass by waiting.
      if (!code && !is_temporary_leader_error(code.error(), folder_) && election_->tenure() == tenure) {
        fine = code.error();
        break;
      }
      tell(true, code ? "this coordinator lost leadership and is now on standby"
                      : "this coordinator cannot become the leader: " + code.error().message());
      election_->resign();
      fine = open_fronts();
    }
    if (!fine) {
      if (telemetry_) telemetry_->flush();
      return fail(session_, fine.error());
    }
    election_->stop();
    for (server::StandbyFront* const front : {front_.get(), probes_.get()}) {
      if (front != nullptr) front->prepare_close();
    }
    static_cast<void>(engine_clock_.wait_until(engine_clock_.now() + invocation_.duration_ns("drain-delay")));
    close_fronts(invocation_.duration_ns("drain-timeout") / standby_answering_share);
    tell(false, "stopped");
    return exit_fine;
  }

 private:
  [[nodiscard]] Result<void> open() {
    VARPULIS_TRY(telemetry_, ServerTelemetry::open(invocation_, session_, engine_clock_, loop_, &fill_by_chance));
    VARPULIS_CHECK(check_options());
    VARPULIS_CHECK(prepare_state_folder(folder_, Role::coordinator));
    const node::Context context{.clock = engine_clock_,
                                .loop = loop_,
                                .scheduler = threads_,
                                .folder = fmt::format("{}/{}", folder_, coordinator_folder),
                                .tell = std::bind_front(&CoordinatorRun::tell, this)};
    const node::StorageSettings storage = storage_settings_of(invocation_);
    VARPULIS_CHECK(open_engines(context, storage));
    shared_ = cluster::etcd_objects(membership_->etcd(), threads_, std::string(coordinator_folder));
    history_.emplace(
        membership_->etcd(), threads_,
        node::MirrorOptions{.folder = folder_,
                            .kept_bytes = static_cast<std::uint64_t>(invocation_.integer("history-size")) << 20U,
                            .patience = invocation_.duration_ns("history-sync-timeout"),
                            .tell = context.tell});
    VARPULIS_CHECK(open_election());
    health_.emplace(context, storage, *membership_, nats_.get(), invocation_.text("raft-data-dir"));
    peers_.emplace(*membership_, *election_, *history_, *health_, pool_, engine_clock_);
    settings_watch_.emplace(invocation_, session_);
    // The signal would end a process that does not watch it.
    if (session_.catch_question != nullptr) session_.catch_question();
    return open_fronts();
  }

  /// A mistake shows at the start, and not on the day on which this coordinator has to lead.
  [[nodiscard]] Result<void> check_options() const {
    VARPULIS_CHECK(check_coordinator_options(invocation_));
    VARPULIS_CHECK(check_access(invocation_));
    VARPULIS_CHECK(connection_limits_of(invocation_));
    if (invocation_.integer("port") == 0)
      return misused(
          "--port 0 is not supported with multiple coordinators. Hint: set a fixed port that the "
          "other coordinators can connect to");
    if (invocation_.duration_ns("lease-duration") < ns_per_s)
      return misused(fmt::format("--lease-duration must be at least 1s, got {}", invocation_.text("lease-duration")));
    if (std::error_code error; std::filesystem::exists(std::filesystem::path(folder_) / node::directory_file, error))
      return misused(
          fmt::format("{} is the --state-dir of a single coordinator or standalone server, whose metadata store is not "
                      "in etcd. Hint: use an empty directory",
                      folder_));
    return {};
  }

  [[nodiscard]] Result<void> open_engines(const node::Context& context, const node::StorageSettings& storage) {
    if (invocation_.has("etcd")) {
      VARPULIS_TRY(node::ForeignEtcdSettings foreign, foreign_etcd_settings_of(invocation_));
      VARPULIS_TRY(membership_, node::open_foreign_etcd(context, std::move(foreign)));
      return {};
    }
    VARPULIS_TRY(node::MemberSettings settings, member_settings_of(invocation_));
    settings.leads = [this] {
      const cluster::Election* const election = standing_election_;
      return election != nullptr && election->tenure() != 0;
    };
    VARPULIS_TRY(membership_, node::open_membership(context, std::move(settings)));
    if (!storage.is_replicated || storage.servers) return {};
    if (invocation_.gave("nats-port"))
      return misused(
          "--nats-port is not valid with multiple coordinators. Hint: use --engine-port to set the ports of "
          "nats-server");
    VARPULIS_CHECK(node::find_nats_server(storage.program));
    nats_ = std::make_unique<node::NatsMember>(context, storage, *membership_);
    return {};
  }

  [[nodiscard]] Result<void> open_election() {
    if (invocation_.has("ha")) {
      VARPULIS_TRY(node::KubernetesAccess access, kubernetes_access(invocation_, session_.environment));
      lease_ = node::kubernetes_lease(loop_, threads_, std::move(access));
    } else {
      lease_ = cluster::etcd_lease(membership_->etcd(), threads_);
    }
    const node::Member own = membership_->own();
    standing_election_ = &election_.emplace(*lease_, threads_,
                                            cluster::Election::Options{.name = own.name,
                                                                       .url = own.url,
                                                                       .duration = lease_time_of(invocation_),
                                                                       .is_closed = [this](const std::string& url) {
                                                                         return peers_ && peers_->is_closed(url);
                                                                       }});
    return {};
  }

  [[nodiscard]] Result<void> open_fronts() {
    if (front_) return {};
    VARPULIS_TRY(const std::optional<net::Tls> tls, tls_of(invocation_));
    VARPULIS_TRY(server::Front::Options options, front_options_of(invocation_, tls));
    const server::StandbyFront::Identity own{.leader_tls = peer_tls_of(invocation_), .started_at = started_at_};
    VARPULIS_TRY(front_, server::StandbyFront::open(loop_, engine_clock_, *peers_, options, own));
    const std::optional<net::Address> probes = probes_address_of(invocation_);
    if (!probes) return {};
    options.address = *probes;
    options.has_probes_alone = true;
    VARPULIS_TRY(probes_, server::StandbyFront::open(loop_, engine_clock_, *peers_, std::move(options), own));
    return {};
  }

  void close_fronts(std::int64_t patience) {
    if (front_ && patience > 0) front_->finish(patience);
    probes_.reset();
    front_.reset();
  }

  void stand_by() {
    peers_->look_after();
    front_->look_after();
    for (const std::string& news : clock_news()) tell(true, news);
    if (settings_watch_->is_due()) {
      if (const Result<void> renewed = front_->renew_certificate(); !renewed)
        tell(true, "cannot reload the TLS certificate; the previous one remains in use: " + renewed.error().message());
    }
    const node::PeerStanding now = peers_->standing();
    if (now.has_leader() && secret_read_at_ != now.transitions && find_secret(false)) secret_read_at_ = now.transitions;
    const std::string news = now.holder                ? fmt::format("{} is the leader", now.holder->name)
                             : now.own.trouble.empty() ? "the cluster has no leader"
                                                       : "no leader is known to this coordinator";
    if (std::exchange(told_, news) != news && election_->tenure() == 0)
      tell(!now.holder, now.own.trouble.empty() ? news : fmt::format("{}: {}", news, now.own.trouble));
  }

  /// Reads it, or draws it where there is none yet and `may_draw`.
  [[nodiscard]] Result<void> find_secret(bool may_draw) {
    Result<std::string> secret = read_object(*shared_, "secret");
    if (!secret && secret.error().code() == ErrorCode::not_found && may_draw) {
      secret = random_digits(16);
      VARPULIS_CHECK(write_object(*shared_, "secret", *secret));
    }
    if (!secret) return secret.error();
    peers_->set_secret(std::move(*secret));
    return {};
  }

  /// One term. Gives the exit code of its end.
  [[nodiscard]] Result<int> lead(std::uint64_t tenure) {
    std::atomic<bool> is_deposed = false;
    const auto goes_on = [this, tenure, &is_deposed] { return !is_deposed && election_->tenure() == tenure; };
    VARPULIS_TRY(cluster::OpenedStore opened,
                 cluster::open_etcd_store(membership_->etcd(), threads_,
                                          {.process = random_digits(16), .goes_on = goes_on, .deposed = [&is_deposed] {
                                             is_deposed = true;
                                           }}));
    VARPULIS_CHECK(node::import_adopted_records(folder_, *opened.store));
    VARPULIS_CHECK(find_secret(true));
    cluster::TermWatch watch(membership_->etcd(), opened.term);
    const auto look_after = [&] {
      if (watch.is_over(threads_.now())) is_deposed = true;
      peers_->set_serving(true);
      peers_->look_after();
    };
    Term term{.number = opened.term,
              .membership = *membership_,
              .peers = *peers_,
              .shared = *shared_,
              .history = *history_,
              .folder = folder_,
              .goes_on = goes_on,
              .nats = nats_.get(),
              .vacancy = election_->vacancy(),
              .store = std::move(opened.store),
              .telemetry = *telemetry_,
              .free_ports = [this] { close_fronts(0); },
              .look_after = look_after};
    told_.clear();
    ServerRun run(invocation_, session_, &Coordination::open);
    Result<int> code = run.lead(term);
    peers_->set_serving(false);
    return code;
  }

  void tell(bool is_trouble, std::string_view sentence) {
    telemetry_->log().write(is_trouble ? telemetry::LogLevel::warn : telemetry::LogLevel::info, "cluster", sentence);
  }

  const Invocation& invocation_;
  Session& session_;
  const std::string folder_;
  RunClock clock_;  // for waiting until the coordinator is stopped
  std::atomic<bool> never_ = false;
  RunClock engine_clock_;
  const std::int64_t started_at_ = engine_clock_.now();
  std::string told_;                             // of the leader
  std::optional<std::uint64_t> secret_read_at_;  // transitions of the lease
  // Each outlives those behind it.
  net::Loop loop_;
  std::unique_ptr<ServerTelemetry> telemetry_;
  std::optional<SettingsWatch> settings_watch_;
  cluster::Threads threads_{engine_clock_};
  std::atomic<const cluster::Election*> standing_election_ = nullptr;  // for the thread of the membership
  std::unique_ptr<cluster::Lease> lease_;
  std::optional<cluster::Election> election_;
  std::unique_ptr<node::Membership> membership_;
  std::unique_ptr<node::NatsMember> nats_;  // null: it runs no JetStream
  std::optional<node::MemberProbes> health_;
  std::unique_ptr<journal::ObjectStore> shared_;
  std::optional<node::History> history_;
  cluster::HttpPool pool_;
  std::optional<node::PeerWatch> peers_;
  std::unique_ptr<server::StandbyFront> front_, probes_;  // null while it leads
};

}  // namespace

Result<int> run_coordinator(const Invocation& invocation, Session& session) {
  VARPULIS_CHECK(check_stray_membership_options(invocation));
  if (invocation.gave("etcd-prefix") && !invocation.has("etcd")) return misused("--etcd-prefix requires --etcd");
  const bool is_among_several = has_peers(invocation) || invocation.has("etcd");
  VARPULIS_CHECK(check_kubernetes_options(invocation, is_among_several));
  if (!is_among_several) {
    for (const std::string_view name : {"lease-duration", "history-size", "history-sync-timeout"}) {
      if (invocation.gave(name))
        return fail(
            session,
            fmt::format("--{} requires multiple coordinators. Hint: list them in --raft-peers, or omit the option",
                        name));
    }
    for (;;) {
      ServerRun run(invocation, session, &Coordination::open);
      if (const int code = run.go(); !run.is_restored() || session.interrupted) return code;
    }
  }
  if (invocation.has("state-dir"))
    return CoordinatorRun(invocation, session, std::filesystem::absolute(invocation.text("state-dir")).string()).go();
  const Result<os::TemporaryFolder> folder = os::TemporaryFolder::make(session.temporary_directory());
  return folder ? CoordinatorRun(invocation, session, folder->path()).go() : fail(session, folder.error());
}

}  // namespace varpulis::app
