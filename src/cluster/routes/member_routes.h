#pragma once
// The routes of one pipeline, from the stored layout of its group.

#include "live/route_spec.h"
#include "tenancy/directory.h"

namespace varpulis::cluster {

/// In the order of their declaration. Empty if the pipeline is in no group.
[[nodiscard]] std::vector<live::RouteSpec> routes_of_member(const tenancy::Contents& contents,
                                                            const std::string& tenant, const std::string& pipeline);
[[nodiscard]] std::vector<live::RouteSpec> routes_of_member(const tenancy::Directory& directory,
                                                            const std::string& tenant, const std::string& pipeline);

}  // namespace varpulis::cluster
