#pragma once
// What a server has in addition when it is a coordinator.
#include <atomic>

#include "base/secret.h"
#include "cluster/backup/replaceable_store.h"
#include "cluster/coordinator/remote_workers.h"
#include "cluster/coordinator/shares.h"
#include "net/member_tls.h"
#include "node/nats/journal_service.h"
#include "server/cluster/chat.h"
#include "server/cluster/scaling.h"
#include "server/cluster/snapshot_publisher.h"
#include "server/compiler.h"
#include "tenancy/directory.h"

namespace varpulis::server {

class Services;

/// Any thread.
class Cluster {
 public:
  struct Options {
    cluster::Coordinator::Options coordinator;
    std::function<Result<void>(const plan::Plan& plan)> check_connectors;
    std::string run;  // as for cluster::Deliveries
    ScalingPolicy scaling = {};
    ChatSettings chat = {};
    /// Keeps an id for Coordinator::Options::former_clusters of the next start. May wait.
    std::function<Result<void>(const std::string& id)> note_former_cluster = nullptr;
    /// Required for a coordinator without peers. Thread-safe.
    std::function<node::CoordinatorHealth()> health = nullptr;
    std::int64_t snapshot_ttl = 0;  // as cluster::RoutingSnapshot::ttl
    std::string release = {};       // of this coordinator
  };
  /// All outlive it. `outside` is for what is no machine of the cluster.
  struct Parts {
    tenancy::Directory& directory;
    const Compiler& compiler;
    const TenantFiles& files;
    cluster::Scheduler& scheduler;
    cluster::Link& link;
    cluster::HttpPool& outside;
    const node::JournalService* journals = nullptr;  // null: states stay on their workers
    const node::PeerWatch* peers = nullptr;          // null: there is no other coordinator
    cluster::ReplaceableStore* store = nullptr;      // of the directory; null: that is in memory alone
    std::shared_ptr<net::MemberTls> member_tls = nullptr;
    /// Exchanges a join token for the credentials of the cluster, as JSON. Blocks. Null: there are no join tokens.
    std::function<Result<Secret>(const Secret& token)> redeem_token = nullptr;
  };
  /// It outlives the threads of the scheduler.
  Cluster(const Parts& parts, Options options);

  void start() {
    coordinator_.start([this] {
      // First, so that a change is on its way to the workers before its request is answered.
      snapshots_.publish(workers_.shortage().disk);
      workers_.look_after();
    });
  }
  /// Requests that wait for a workload or a drain are answered; those for programs go on.
  void prepare_close();
  [[nodiscard]] bool ends_soon() const { return ends_soon_; }
  /// Ends the rounds, and every wait for a worker.
  void close();
  /// Now and then, on one thread.
  void look_after();

  /// As ReplaceableStore::replace(). `origin`: the id of the cluster whose place this one takes; empty: none.
  [[nodiscard]] Result<void> replace_directory(const std::string& origin,
                                               const cluster::ReplaceableStore::Replacement& replacement);
  [[nodiscard]] bool is_replaced() const { return parts_.store != nullptr && parts_.store->is_replaced(); }

  /// None: the cluster has none.
  [[nodiscard]] std::optional<node::EngineStatus> engine() const;
  [[nodiscard]] node::CoordinatorHealth health() const;

  [[nodiscard]] const Parts& parts() const { return parts_; }
  [[nodiscard]] cluster::Coordinator& coordinator() { return coordinator_; }
  [[nodiscard]] cluster::RemoteWorkers& workers() { return workers_; }
  [[nodiscard]] cluster::Shares& shares() { return shares_; }
  [[nodiscard]] SnapshotPublisher& snapshots() { return snapshots_; }
  [[nodiscard]] const Scaling& scaling() const { return scaling_; }
  [[nodiscard]] Chat& chat() { return chat_; }
  /// For handlers that wait for workers or a language model, and so must not hold up the others.
  [[nodiscard]] hosting::WorkQueue& waiting() { return waiting_; }

  /// Of groups, connectors or models, the oldest first. An empty tenant: of all.
  template <typename Record>
  [[nodiscard]] std::vector<std::shared_ptr<const Record>> records(std::string_view tenant) const {
    std::vector<std::shared_ptr<const Record>> all;
    parts_.directory.read([&](const tenancy::Contents& contents) {
      const auto& table = tenancy::Contents::table_of<Record>(contents);
      all = tenant.empty() ? table.all() : table.of(tenant);
    });
    return all;
  }
  /// Null: there is none.
  template <typename Record>
  [[nodiscard]] std::shared_ptr<const Record> record(std::string_view id) const {
    std::shared_ptr<const Record> found;
    parts_.directory.read(
        [&](const tenancy::Contents& contents) { found = tenancy::Contents::table_of<Record>(contents).find(id); });
    return found;
  }

 private:
  class Registry final : public cluster::Registry {
   public:
    explicit Registry(tenancy::Directory& directory) : directory_(directory) {}
    void read(const std::function<void(const tenancy::Contents& contents)>& look) const override {
      directory_.read(look);
    }
    void apply(tenancy::Command command, cluster::Done<void> done) override {
      directory_.apply(std::move(command), std::move(done));
    }

   private:
    tenancy::Directory& directory_;
  };

  [[nodiscard]] Result<cluster::RemoteWorkers::Compiled> compile(const hosting::Assignment& program) const;

  const Parts parts_;
  Registry registry_;
  cluster::Coordinator coordinator_;
  SnapshotPublisher snapshots_;
  cluster::RemoteWorkers workers_;
  cluster::Shares shares_;
  Scaling scaling_;
  Chat chat_;
  const std::function<Result<void>(const std::string& id)> note_former_cluster_;
  const std::function<node::CoordinatorHealth()> health_;
  std::atomic<bool> ends_soon_ = false;
  hosting::WorkQueue waiting_{8};
};

/// As existing clients call them.
[[nodiscard]] std::string_view status_word(const cluster::MachineView& machine);
/// Of the programs that a machine has reported.
[[nodiscard]] std::uint64_t events_of(const cluster::MachineView& machine);

/// Fails if a node predates release 0.3, and would therefore ignore `feature`. Null is a single server.
[[nodiscard]] Result<void> check_upgraded(Cluster* nodes, std::string_view feature);
/// Fails if a node does not support the mode of `partitioning`.
[[nodiscard]] Result<void> check_upgraded_for(Cluster* nodes, const tenancy::Partitioning& partitioning);
/// Fails if the program is so large that one of the coordinators could not read it from etcd.
[[nodiscard]] Result<void> check_upgraded_for_source(Cluster* nodes, std::string_view source);

}  // namespace varpulis::server
