#pragma once
// The partition and worker fields of requests. All errors are `invalid_argument`.
#include "server/body.h"
#include "tenancy/records.h"

namespace varpulis::server {

/// For a new pipeline.
[[nodiscard]] Result<tenancy::Partitioning> requested_partitioning(const Body& body, bool has_cluster);
/// For a deployed one. The fields of its deployment are accepted again.
[[nodiscard]] Result<tenancy::Partitioning> requested_scaling(const Body& body, const tenancy::Partitioning& current,
                                                              bool has_cluster);

}  // namespace varpulis::server
