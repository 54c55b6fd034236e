#pragma once
// `--etcd`: coordinators that share an etcd which their operator runs, certifies and compacts.
#include "apps/varpulis/cluster/members/membership.h"
#include "cluster/transport/etcd_client.h"

namespace varpulis::app {

/// As open_membership().
[[nodiscard]] Result<std::unique_ptr<Membership>> open_foreign_etcd(Membership::Parts parts);

}  // namespace varpulis::app
