#pragma once
// Chooses and validates the transport of each route when a group is deployed.
#include "server/cluster/group_layout.h"
#include "server/services.h"

namespace varpulis::server {

[[nodiscard]] bool has_nats(const Services& services);
/// Fills in the transport, topic and broker of the routes between pipelines. Errors are `invalid_argument`.
[[nodiscard]] Result<void> choose_transports(const Services& services, const tenancy::Group& group,
                                             GroupLayout& layout);

}  // namespace varpulis::server
