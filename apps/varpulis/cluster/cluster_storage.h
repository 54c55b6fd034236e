#pragma once
// A machine's connection to JetStream and to the store of checkpoints.
#include "apps/varpulis/cli/command_line.h"
#include "cluster/protocol.h"
#include "cluster/storage/storage.h"
#include "cluster/transport/jetstream.h"

namespace varpulis::app {

/// The object in the store of checkpoints that has the id of its cluster.
inline constexpr std::string_view store_marker = "varpulis-cluster";

/// Errors: on this machine the place is not the store of that cluster.
[[nodiscard]] Result<void> check_store(const cluster::StorageAccess& access, const std::string& cluster_id);

class ClusterStorage {
 public:
  /// `folder` gets the keys; `coordinator` is its host. `loop` and `scheduler` outlive it.
  [[nodiscard]] static Result<std::unique_ptr<ClusterStorage>> open(net::Loop& loop, cluster::Scheduler& scheduler,
                                                                    const cluster::StorageAccess& access,
                                                                    const std::string& cluster_id,
                                                                    const std::string& folder,
                                                                    const std::string& coordinator);

  [[nodiscard]] cluster::JetStream& stream() { return stream_; }
  [[nodiscard]] const cluster::Storage& storage() const { return storage_; }

 private:
  ClusterStorage(net::Loop& loop, cluster::Scheduler& scheduler, std::vector<cluster::NatsServer> servers,
                 const cluster::StorageAccess& access, const std::string& cluster_id);

  cluster::JetStream stream_;
  cluster::Storage storage_;
};

/// For calls to other machines.
[[nodiscard]] std::vector<Option> machine_tls_options();
[[nodiscard]] net::Tls machine_tls_of(const Invocation& invocation);

}  // namespace varpulis::app
