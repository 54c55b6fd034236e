#pragma once
// What coordinators share beside the directory, as objects of some megabytes at most.
#include "cluster/etcd/key_values.h"
#include "journal/object_store.h"

namespace varpulis::cluster {

/// Below `o/<room>/`. An object is replaced as a whole, and the last writer wins. `keys` and `scheduler` outlive the
/// store; any thread may use it. Errors: `unavailable`, etcd has not answered several attempts.
[[nodiscard]] std::unique_ptr<journal::ObjectStore> etcd_objects(KeyValues& keys, Scheduler& scheduler,
                                                                 const std::string& room);

}  // namespace varpulis::cluster
