#pragma once
#include "cluster/election/lease.h"
#include "cluster/etcd/key_values.h"

namespace varpulis::cluster {

/// In the key `leader`. `keys` and `scheduler` outlive it.
[[nodiscard]] std::unique_ptr<Lease> etcd_lease(KeyValues& keys, Scheduler& scheduler);

}  // namespace varpulis::cluster
