#include "cluster/routes/member_routes.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cluster/routes/route_waits.h"
#include "cluster/transport/json_fields.h"
#include "data/json_tree.h"

namespace varpulis::cluster {
namespace {

std::map<std::string, std::string> member_ids_by_name(const nlohmann::json& layout) {
  std::map<std::string, std::string> ids;
  for (const nlohmann::json& each : member_of(layout, "pipelines"))
    ids[text_in(each, "name")] = text_in(each, "pipeline_id");
  return ids;
}

/// 0: the member sends by itself. The layout decides, because a receiver can start before its sender is stored.
std::uint32_t independent_tasks_of(const nlohmann::json& layout, const std::string& name) {
  for (const nlohmann::json& each : member_of(layout, "pipelines")) {
    if (text_in(each, "name") != name || text_in(each, "partition_mode") != "independent") continue;
    const nlohmann::json& replicas = member_of(each, "replicas");
    return replicas.is_number_unsigned() ? std::min(replicas.get<std::uint32_t>(), tenancy::partitions_max) : 1;
  }
  return 0;
}

live::RouteSpec route_from_task(live::RouteSpec route, std::uint32_t task) {
  const std::string sender = fmt::format("{}#{}", sender_of_route(route.id), task);
  route.id = route_id(sender, receiver_of_route(route.id));
  route.is_awaited = true;
  if (!route.topic.empty()) route.topic += fmt::format("{}{}", route.transport == "mqtt" ? '/' : '.', task);
  if (route.is_outgoing) return route;
  route.peer = sender;
  route.peer_name += fmt::format("#{}", task);
  return route;
}

void add_member_routes(const nlohmann::json& layout, std::string_view pipeline, std::optional<std::uint32_t> task,
                       std::vector<live::RouteSpec>& routes) {
  std::map<std::string, std::string> ids = member_ids_by_name(layout);
  for (const nlohmann::json& each : member_of(layout, "routes")) {
    const std::string from = text_in(each, "from_pipeline"), to = text_in(each, "to_pipeline"),
                      transport = text_in(each, "transport");
    if (transport.empty() || (ids[from] != pipeline && ids[to] != pipeline)) continue;
    const bool is_outgoing = ids[from] == pipeline;
    const std::string& peer = is_outgoing ? to : from;
    live::RouteSpec route{.is_outgoing = is_outgoing,
                          .id = route_id(ids[from], ids[to]),
                          .peer = ids[peer],
                          .peer_name = peer,
                          .transport = transport,
                          .topic = text_in(each, transport == "mqtt" ? "mqtt_topic" : "nats_subject"),
                          .broker = text_in(each, "broker_source")};
    for (const nlohmann::json& type : member_of(each, "event_types")) {
      if (type.is_string()) route.event_types.push_back(type.get<std::string>());
    }
    const std::uint32_t senders = independent_tasks_of(layout, from);
    for (std::uint32_t i = 0; i < senders; ++i) {
      if (is_outgoing ? task == i : !task) routes.push_back(route_from_task(route, i));
    }
    if (senders == 0 && !task) routes.push_back(std::move(route));
  }
}

}  // namespace

std::vector<live::RouteSpec> routes_of_member(const tenancy::Contents& contents, const std::string& tenant,
                                              const std::string& pipeline) {
  std::vector<live::RouteSpec> routes;
  const std::string_view member = tenancy::pipeline_of(pipeline);
  for (const auto& group : contents.groups.of(tenant)) {
    if (!member.empty() && group->layout.find(member) != std::string::npos)
      add_member_routes(data::json_tree(group->layout), member, tenancy::task_index(pipeline), routes);
  }
  return routes;
}

std::vector<live::RouteSpec> routes_of_member(const tenancy::Directory& directory, const std::string& tenant,
                                              const std::string& pipeline) {
  std::vector<live::RouteSpec> routes;
  directory.read([&](const tenancy::Contents& contents) { routes = routes_of_member(contents, tenant, pipeline); });
  return routes;
}

ReceiversBySender receivers_in(const tenancy::Group& group) {
  const nlohmann::json layout = data::json_tree(group.layout);
  std::map<std::string, std::string> ids = member_ids_by_name(layout);
  ReceiversBySender receivers;
  for (const nlohmann::json& each : member_of(layout, "routes")) {
    if (text_in(each, "transport").empty()) continue;
    receivers[ids[text_in(each, "from_pipeline")]].insert(ids[text_in(each, "to_pipeline")]);
  }
  return receivers;
}

}  // namespace varpulis::cluster
