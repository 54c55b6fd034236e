#pragma once
// JetStream and the store of checkpoints, as the coordinator that leads sets them up and watches them.
#include "cluster/coordinator/coordinator.h"
#include "cluster/transport/in_sync_replicas.h"
#include "node/members/peer_watch.h"
#include "node/nats/task_streams.h"

namespace varpulis::node {

/// The NATS server that has the journals, as the coordinator has last seen it.
struct EngineStatus {
  bool is_up = false;
  std::string trouble = "no response yet";
  std::uint64_t bytes = 0, bytes_max = 0;
  std::int64_t pid = 0;  // 0: the coordinator does not run it
  std::uint64_t restarts = 0;
  std::uint64_t replicas = 0, replicas_in_sync = 0;
};

/// On the main thread. It outlives the threads of the scheduler.
class JournalService {
 public:
  /// All outlive it.
  struct Parts {
    journal::ObjectStore& marks;  // that the next leader has, too
    NatsMember* member;           // null: the coordinator is the only one, or uses an external NATS
    const PeerWatch* peers;       // null: the coordinator is the only one
  };
  /// Null: states are not replicated.
  [[nodiscard]] static Result<std::unique_ptr<JournalService>> open(Context context, StorageSettings settings,
                                                                    const Parts& parts, const std::string& cluster_id);

  /// As it was at the start.
  [[nodiscard]] const cluster::StorageAccess& access() const { return access_; }
  [[nodiscard]] const cluster::Storage& storage() const { return storage_->storage(); }
  /// As cluster::Coordinator::Options::choose_task_stream. Any thread.
  [[nodiscard]] std::uint32_t choose_task_stream(const cluster::Registry& registry, std::uint32_t program_number);
  /// Why no pipeline can be deployed yet; empty: there is no such cause. Any thread.
  [[nodiscard]] std::string lack() const;
  /// Thread-safe after start().
  [[nodiscard]] EngineStatus status() const;
  /// For a coordinator without peers. `journals` may be null, and `directory` empty. Thread-safe after start().
  [[nodiscard]] static CoordinatorHealth health_of(const JournalService* journals, const std::string& directory);

  /// Errors: a server of our own cannot run. One that takes long, or is another one's, is waited for later.
  [[nodiscard]] Result<void> start(cluster::Coordinator& coordinator);
  /// Now and then.
  void look_after();
  void close();
  /// For the greeting.
  [[nodiscard]] std::string survival() const;

 private:
  using Measures = cluster::JetStream::Measures;
  JournalService(Context context, StorageSettings settings, const Parts& parts)
      : context_(std::move(context)), settings_(std::move(settings)), parts_(parts) {}

  [[nodiscard]] Result<void> find_store(const std::string& cluster_id);
  [[nodiscard]] Result<void> find_servers();
  /// Sets it up first. `trouble` gets the reason why a working stream cannot grow to `bytes_max`.
  [[nodiscard]] Result<Measures> look_at(cluster::JetStream& stream, std::uint64_t bytes_max, const std::string& mark,
                                         std::string& trouble);
  /// Gives the journals; `trouble` gets what is wrong although they work.
  [[nodiscard]] Result<Measures> look_at_streams(std::string& trouble);
  [[nodiscard]] std::uint64_t replicas_in_sync() const;
  [[nodiscard]] std::uint64_t replicas() const {
    return parts_.member ? parts_.member->replicas() : settings_.replicas;
  }
  void renew_access(cluster::Coordinator& coordinator);
  void watch(cluster::Coordinator& coordinator);

  const Context context_;
  const StorageSettings settings_;
  const Parts parts_;
  cluster::StorageAccess access_;
  std::optional<NatsProcess> nats_;  // of a single coordinator without --nats
  std::unique_ptr<ClusterStorage> storage_;
  std::unique_ptr<TaskStreams> task_streams_;
  std::unique_ptr<cluster::JetStream> system_;                      // the system account of nats_
  std::optional<PeriodicProbe> probe_;                              // coordinators with peers have MemberProbes instead
  std::set<std::string> set_up_;                                    // the marks of streams; of the thread that watches
  cluster::InSyncReplicas journal_replicas_, checkpoint_replicas_;  // of the same thread
  std::atomic<std::int64_t> nats_pid_ = 0;
  std::atomic<std::uint64_t> nats_restarts_ = 0;
  mutable Mutex mutex_;
  EngineStatus status_ VARPULIS_GUARDED_BY(mutex_);
  std::string shortage_ VARPULIS_GUARDED_BY(mutex_);  // set while NATS lacks the space to create a stream
  std::atomic<bool> is_closed_ = false;
  const std::shared_ptr<cluster::Signal> closed_ = context_.scheduler.signal();
};

}  // namespace varpulis::node
