#include "cluster/routes/member_routes.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cluster/routes/route_waits.h"
#include "cluster/transport/json_fields.h"

namespace varpulis::cluster {
namespace {

std::map<std::string, std::string> member_ids_by_name(const nlohmann::json& layout) {
  std::map<std::string, std::string> ids;
  for (const nlohmann::json& each : member_of(layout, "pipelines"))
    ids[text_in(each, "name")] = text_in(each, "pipeline_id");
  return ids;
}

void add_member_routes(const nlohmann::json& layout, const std::string& pipeline,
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
    routes.push_back(std::move(route));
  }
}

}  // namespace

std::vector<live::RouteSpec> routes_of_member(const tenancy::Contents& contents, const std::string& tenant,
                                              const std::string& pipeline) {
  std::vector<live::RouteSpec> routes;
  for (const auto& group : contents.groups.of(tenant)) {
    if (!pipeline.empty() && group->layout.find(pipeline) != std::string::npos)
      add_member_routes(nlohmann::json::parse(group->layout, nullptr, false), pipeline, routes);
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
  const nlohmann::json layout = nlohmann::json::parse(group.layout, nullptr, false);
  std::map<std::string, std::string> ids = member_ids_by_name(layout);
  ReceiversBySender receivers;
  for (const nlohmann::json& each : member_of(layout, "routes")) {
    if (text_in(each, "transport").empty()) continue;
    receivers[ids[text_in(each, "from_pipeline")]].insert(ids[text_in(each, "to_pipeline")]);
  }
  return receivers;
}

}  // namespace varpulis::cluster
