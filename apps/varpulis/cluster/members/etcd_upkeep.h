#pragma once
// Keeps etcd small: it would remember every value that a key has ever had.
#include "apps/varpulis/cluster/members/etcd_admin.h"

namespace varpulis::app {

/// Of the leader, on a thread that may wait for minutes.
class EtcdUpkeep {
 public:
  /// Both outlive it.
  EtcdUpkeep(cluster::EtcdClient& client, cluster::Scheduler& scheduler)
      : client_(client), scheduler_(scheduler), admin_(client, scheduler) {}

  /// Drops what was overwritten before the last round, and lets members give room back.
  [[nodiscard]] Result<void> round();

 private:
  [[nodiscard]] Result<void> compact();
  [[nodiscard]] Result<void> defragment_one();

  cluster::EtcdClient& client_;
  cluster::Scheduler& scheduler_;
  EtcdAdmin admin_;
};

}  // namespace varpulis::app
