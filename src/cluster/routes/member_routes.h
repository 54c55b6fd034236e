#pragma once
// The routes of one pipeline, from the stored layout of its group.

#include <map>
#include <set>

#include "live/route_spec.h"
#include "tenancy/directory.h"

namespace varpulis::cluster {

/// In the order of their declaration. Empty if the pipeline is in no group. Independent tasks send in place of their
/// pipeline, each on its own route.
[[nodiscard]] std::vector<live::RouteSpec> routes_of_member(const tenancy::Contents& contents,
                                                            const std::string& tenant, const std::string& pipeline);
[[nodiscard]] std::vector<live::RouteSpec> routes_of_member(const tenancy::Directory& directory,
                                                            const std::string& tenant, const std::string& pipeline);

/// Pipeline ids.
using ReceiversBySender = std::map<std::string, std::set<std::string>>;
[[nodiscard]] ReceiversBySender receivers_in(const tenancy::Group& group);

}  // namespace varpulis::cluster
