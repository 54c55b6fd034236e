#pragma once
// What the folder of one coordinator has of a cluster whose other coordinators are lost. Its engines can elect no leader,
// so copies of their data are given to an etcd and a nats-server that stand alone. The folder itself is only read.
#include "alerts/alert_file.h"
#include "cluster/backup/cluster_copy.h"
#include "cluster/transport/etcd_client.h"
#include "node/backup/cluster_backup.h"
#include "node/nats/nats_process.h"
#include "transfer/archive_writer.h"

namespace varpulis::node {

/// On one thread, as EngineProcess.
class LastMachine {
 public:
  /// `context` outlives it.
  explicit LastMachine(const BackupContext& context) : context_(context), threads_(context.clock) {}

  /// The storage of the result lives as long as this does.
  [[nodiscard]] Result<cluster::OfferedCopy> open();
  /// After open(). This object outlives the result.
  [[nodiscard]] transfer::ArchiveSource::OpenAlerts stored_alerts();

 private:
  [[nodiscard]] Result<void> start_etcd();
  [[nodiscard]] Result<cluster::ClusterCopy> read_copy();
  [[nodiscard]] Result<void> copy_alerts();
  /// Applies the records that etcd has but the node had not applied yet. False: some are unavailable.
  [[nodiscard]] Result<bool> update_alerts();
  [[nodiscard]] Result<void> start_nats(cluster::StorageAccess& access, const tenancy::Contents& contents);
  /// Until `attempt` succeeds. `look_after` says why its engine has ended.
  [[nodiscard]] Result<void> await(const std::function<std::string()>& look_after,
                                   const std::function<Result<void>()>& attempt);

  const BackupContext& context_;
  net::Loop loop_;
  cluster::Threads threads_;
  std::string source_;  // the folder that has `etcd` and `nats`
  std::uint16_t ports_ = 0;
  const std::string scratch_ = context_.scratch + "/engines";
  std::optional<EngineProcess> etcd_;
  std::optional<NatsProcess> nats_;
  std::optional<cluster::EtcdClient> keys_;
  std::optional<alerts::AlertFile> alerts_;
};

}  // namespace varpulis::node
