// `/api/v1/cluster/chat`: questions in words.
#include <nlohmann/json.hpp>

#include "net/http_client.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/shown_source.h"

namespace varpulis::server {
namespace {

template <typename Record>
auto listing_of(const Cluster& cluster, const std::string& tenant, JsonObject (*describe)(const Record&)) {
  return [&cluster, tenant, describe](const std::string& /*none*/) {
    return JsonList::of(cluster.records<Record>(tenant), [&](const auto& each) { return describe(*each); }).text();
  };
}

/// They show what the routes show to this caller, but no secrets: the model is another party's.
std::vector<ChatTool> tools_for(Services& services, const std::string& tenant) {
  Cluster& cluster = *services.cluster;
  const auto workers = [&cluster](const std::string& /*none*/) {
    const cluster::View view = cluster.coordinator().machines();
    return JsonList::of(view.machines, [&](const auto& each) { return worker_json(cluster, each); }).text();
  };
  const auto pipelines = [&services, tenant](const std::string& /*none*/) {
    JsonList list;
    for (const auto& each : services.directory.programs(tenant)) {
      JsonObject pipeline = JsonObject().set("name", each->name).set("status", program_status(services, *each));
      list.add(add_listed_source(pipeline, services, *each, false));
    }
    return list.text();
  };
  return {
      {.name = "list_pipelines", .description = "List the pipelines with their status and source.", .use = pipelines},
      {.name = "list_workers", .description = "List the workers and their pipelines.", .use = workers},
      {.name = "query_metrics",
       .description = "Get the input and output event counts and the connector health of each pipeline.",
       .use = [&services](const std::string& /*none*/) { return pipeline_metrics_json(services); }},
      {.name = "list_connectors",
       .description = "List the connectors available to pipeline groups.",
       .use = listing_of(cluster, tenant, connector_json)},
      {.name = "list_models",
       .description = "List the models available to .score.",
       .use = listing_of(cluster, tenant, model_json)},
      {.name = "validate_vpl",
       .description = "Validate a VPL program and return its diagnostics.",
       .parameter = "source",
       .use = [&cluster, tenant](const std::string& source) { return validation_json(cluster, tenant, source); }}};
}

}  // namespace

void answer_question(Services& services, const CallPtr& call) {
  Json messages = Json::array();
  for (const Json& each : list_member(json_in(call->body), "messages"))
    messages.push_back({{"role", text_member(each, "role")}, {"content", text_member(each, "content")}});
  const Result<Json> answer =
      services.cluster->chat().answer(std::move(messages), tools_for(services, services.own_tenant));
  if (answer) call->answer(200, json_text(*answer));
  else if (answer.error().code() == ErrorCode::unavailable)
    call->refuse(503, "chat_not_configured", answer.error().message());
  else call->refuse(502, "chat_failed", answer.error().message());
}

void show_chat_settings(Services& services, const CallPtr& call) {
  const ChatSettings settings = services.cluster->chat().settings();
  JsonObject text;
  text.set("provider", settings.provider).set("model", settings.model).set("endpoint", settings.endpoint);
  call->answer(200, text.set("has_api_key", !settings.key.empty()).set("configured", !settings.endpoint.empty()));
}

void change_chat_settings(Services& services, const CallPtr& call) {
  const Json body = json_in(call->body);
  ChatSettings settings{.endpoint = text_member(body, "endpoint"),
                        .model = text_member(body, "model"),
                        .key = Secret(text_member(body, "api_key")),
                        .provider = text_member(body, "provider")};
  if (const Result<net::HttpUrl> url = net::HttpUrl::parse(settings.endpoint); !url) return call->refuse(url.error());
  if (settings.key.reveal().find_first_of("\r\n") != std::string::npos)
    return call->refuse(400, "invalid_request", "`api_key` contains a line break. Hint: remove it");
  services.cluster->chat().change(std::move(settings));
  call->answer(200, R"({"status": "ok"})");
}

}  // namespace varpulis::server
