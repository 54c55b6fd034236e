#pragma once
// The way of a command to the states of a cluster, which is that of a worker.
#include "api_client/client.h"
#include "cluster/backup/cluster_copy.h"
#include "cluster/storage/stored_state.h"
#include "node/backup/cluster_backup.h"
#include "node/nats/cluster_storage.h"

namespace varpulis::node {

/// Waits for a while where the cluster has no leader.
[[nodiscard]] Result<cluster::OfferedCopy> fetch_copy(api_client::Client& server, bool with_models);

class StateAccess {
 public:
  /// `context` outlives it.
  explicit StateAccess(const BackupContext& context) : context_(context), threads_(context.clock) {}

  /// `server`: the URL of a machine. Errors: JetStream or the store of checkpoints is not reached from here.
  [[nodiscard]] Result<void> open(const cluster::OfferedCopy& offer, const std::string& server);
  [[nodiscard]] bool is_open() const { return storage_ != nullptr; }

  [[nodiscard]] ClusterStorage& storage() { return *storage_; }
  [[nodiscard]] cluster::StoredState state(const tenancy::Placement& placement) const {
    return {.storage = storage_->storage().with_stream(placement.journal_stream),
            .name = placement.id,
            .is_wanted = [this] { return !context_.interrupted; }};
  }

 private:
  const BackupContext& context_;
  net::Loop loop_;
  cluster::Threads threads_;
  std::unique_ptr<ClusterStorage> storage_;
};

}  // namespace varpulis::node
