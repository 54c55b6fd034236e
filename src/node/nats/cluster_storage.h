#pragma once
// A machine's connection to JetStream and to the store of checkpoints.
#include "base/mutex.h"
#include "cluster/protocol.h"
#include "cluster/storage/storage.h"
#include "cluster/transport/jetstream.h"

namespace varpulis::node {

/// Opens a directory or `s3://BUCKET/PREFIX`. The program supplies it, because the S3 client belongs to the connectors.
using StoreOpener = Result<std::unique_ptr<journal::ObjectStore>> (*)(const std::string& place,
                                                                      const std::string& s3_url,
                                                                      std::function<bool()> is_cancelled);

struct StorageSettings {
  bool is_replicated = false;       // else states stay on their workers, and the rest is unused
  std::string checkpoints, s3_url;  // as in cluster::StorageAccess
  std::uint64_t checkpoint_bytes_max = 0, journal_bytes_max = 0;
  std::optional<std::vector<std::string>> servers;  // of an external NATS; none: coordinators run their own
  std::uint64_t replicas = 1;                       // in an external NATS
  std::string program, bind;                        // as in NatsProcess::Options
  std::uint16_t port = 0;                           // for a coordinator without peers
  StoreOpener open_store = nullptr;
};

/// The object in the store of checkpoints that has the id of its cluster.
inline constexpr std::string_view store_marker = "varpulis-cluster";

/// Errors: on this machine the place is not the store of that cluster.
[[nodiscard]] Result<void> check_store(const cluster::StorageAccess& access, const std::string& cluster_id,
                                       StoreOpener open_store, std::function<bool()> is_cancelled = {});

/// `folder` gets the keys; `coordinator` is its host.
[[nodiscard]] Result<std::vector<cluster::NatsServer>> servers_of(const cluster::StorageAccess& access,
                                                                  const std::string& folder,
                                                                  const std::string& coordinator);

class ClusterStorage {
 public:
  /// `folder` and `coordinator` as for servers_of(). `loop` and `scheduler` outlive it.
  [[nodiscard]] static Result<std::unique_ptr<ClusterStorage>> open(
      net::Loop& loop, cluster::Scheduler& scheduler, const cluster::StorageAccess& access,
      const std::string& cluster_id, const std::string& folder, const std::string& coordinator, StoreOpener open_store);

  /// For the next connections: other servers, or a renewed certificate. One thread at a time.
  [[nodiscard]] Result<void> renew(const cluster::StorageAccess& access);
  /// As JetStream::close(). Also cancels requests to S3.
  void close();

  /// On the thread that calls renew().
  [[nodiscard]] const std::vector<cluster::NatsServer>& nats_servers() const { return servers_; }
  [[nodiscard]] cluster::JetStream& stream() { return stream_; }
  /// Connects on first use, and does not create the stream. `number` is from 1. Any thread but the network thread.
  [[nodiscard]] cluster::JetStream& task_stream(std::uint32_t number) { return *connect(number).stream; }
  /// Thread-safe.
  [[nodiscard]] std::size_t server_count() const;
  /// True with --nats.
  [[nodiscard]] bool is_external() const { return is_external_; }
  /// Null: they are in a folder, or in S3.
  [[nodiscard]] cluster::JetStream* checkpoints() { return checkpoints_.get(); }
  [[nodiscard]] const cluster::Storage& storage() const { return storage_; }

 private:
  struct TaskConnection {
    std::unique_ptr<cluster::JetStream> stream;
    cluster::Storage storage;
  };

  ClusterStorage(net::Loop& loop, cluster::Scheduler& scheduler, const std::vector<cluster::NatsServer>& servers,
                 cluster::StorageAccess access, const std::string& cluster_id, std::string folder,
                 std::string coordinator, StoreOpener open_store);
  [[nodiscard]] const TaskConnection& connect(std::uint32_t number);

  net::Loop& loop_;
  const std::string folder_, coordinator_;
  const bool is_external_;
  std::atomic<bool> is_closed_ = false;
  cluster::StorageAccess access_;
  std::vector<cluster::NatsServer> servers_;  // changed under mutex_
  cluster::JetStream stream_;
  const std::unique_ptr<cluster::JetStream> checkpoints_;
  cluster::Storage storage_;
  mutable Mutex mutex_;  // never taken on the network thread
  std::map<std::uint32_t, TaskConnection> task_connections_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::node
