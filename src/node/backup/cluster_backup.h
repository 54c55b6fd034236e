#pragma once
// The logic of `varpulis cluster backup` and `restore`. It accesses JetStream directly, as a worker does, so it needs no
// running worker and works with coordinators of earlier releases.
#include "api_client/client.h"
#include "cluster/threads.h"
#include "node/nats/cluster_storage.h"
#include "tenancy/contents.h"
#include "transfer/archive.h"

namespace varpulis::node {

/// What the command line supplies to a backup or restore of a cluster.
struct BackupContext {
  const std::atomic<bool>& interrupted;
  Clock& clock;         // keeps running after an interrupt, for the cleanup
  std::string scratch;  // a private temporary directory
  std::string release;
  StoreOpener open_store;
  std::string tenant;  // name or id; empty: all

  // For a backup without a running cluster.
  std::string state_directory;             // of a coordinator, or of `cluster init` or `join`
  cluster::StorageAccess checkpoints;      // without servers; its place is empty unless it is a directory or S3
  std::string etcd_program, nats_program;  // empty: search for them
  std::function<void(const std::string& text)> note;  // reports what the backup omits
};

/// The name of what `cluster backup` wrote there, in either format; empty: nothing.
[[nodiscard]] Result<std::string> find_cluster_backup(journal::ObjectStore& store);

/// Returns the records that it saved. A null `coordinator` reads BackupContext::state_directory instead.
[[nodiscard]] Result<tenancy::Contents> back_up_cluster(const BackupContext& context, api_client::Client* coordinator,
                                                        journal::ObjectStore& store);

struct RestoredCluster {
  tenancy::Contents records;
  std::vector<std::string> notes = {};  // what it omitted
};
/// Replaces the tenants of the cluster atomically. `may_replace` is `--yes`.
[[nodiscard]] Result<RestoredCluster> restore_cluster(const BackupContext& context, api_client::Client& coordinator,
                                                      const transfer::ArchiveInput& archive, bool may_replace);

}  // namespace varpulis::node
