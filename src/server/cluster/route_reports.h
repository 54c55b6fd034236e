#pragma once
// The state and lag of the routes between pipelines, as their senders report them.
#include "base/json_writer.h"
#include "server/cluster/group_layout.h"
#include "server/cluster/json_members.h"
#include "server/services.h"

namespace varpulis::server {

/// Covers all routes from one pipeline to another.
struct RouteReport {
  std::string group_id, group_name;
  GroupLayout::Route route;
  std::string sender, receiver;  // pipeline ids
  std::string_view status = "down";
  std::string error = "the sending pipeline is not running";
  std::optional<live::SinkStatistics> rows = {};  // none: unknown
};

/// Waits briefly for the senders.
[[nodiscard]] std::vector<RouteReport> route_reports(Services& services,
                                                     const std::vector<std::shared_ptr<const tenancy::Group>>& groups);
[[nodiscard]] JsonList routes_json(Services& services, const std::vector<RouteReport>& reports);

/// A pipeline's topology, with a sink node for each outgoing route and a source node for each incoming one.
[[nodiscard]] std::string routed_topology(const hosting::Numbers& numbers, const std::vector<live::RouteSpec>& routes);

}  // namespace varpulis::server
