// `/api/v1/cluster/connectors`: declarations for the groups of a tenant.
#include <nlohmann/json.hpp>

#include "server/cluster/declarations.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/list_answer.h"

namespace varpulis::server {
namespace {

/// Null: there is none, and the call was refused.
std::shared_ptr<const tenancy::Connector> connector_of(Services& services, const Call& call) {
  auto connector =
      services.cluster->record<tenancy::Connector>(tenancy::named_id(call.caller.tenant, call.parameters.front()));
  if (!connector)
    call.refuse(404, "connector_not_found",
                fmt::format("Connector not found: {}. Hint: GET /api/v1/cluster/connectors lists the connectors",
                            call.parameters.front()));
  return connector;
}

void store_connector(Services& services, const CallPtr& call, bool is_new) {
  const Json body = json_in(call->body), parameters = member(body, "params");
  const std::string name = is_new ? text_member(body, "name") : call->parameters.front();
  const tenancy::Connector connector{.id = tenancy::named_id(call->caller.tenant, name),
                                     .tenant = call->caller.tenant,
                                     .name = name,
                                     .created_at = services.clock.date(),
                                     .type = text_member(body, "connector_type"),
                                     .parameters = json_text(parameters.is_null() ? Json::object() : parameters),
                                     .description = text_member(body, "description")};
  if (const Result<void> checked = check_declaration(connector, services.cluster->parts().compiler.catalog()); !checked)
    return call->refuse(400, "connector_validation", checked.error().message());
  services.directory.apply(
      tenancy::Put<tenancy::Connector>{.record = connector, .must_be_new = is_new, .must_be_there = !is_new},
      [call, connector, is_new](const Result<void>& written) {
        if (written) return call->answer(is_new ? 201 : 200, connector_json(connector));
        if (written.error().code() != ErrorCode::already_exists) return call->refuse(written.error());
        call->refuse(400, "connector_validation", fmt::format("Connector '{}' already exists", connector.name));
      });
}

}  // namespace

JsonObject connector_json(const tenancy::Connector& connector) {
  JsonObject text;
  text.set("name", connector.name).set("connector_type", connector.type).set_json("params", connector.parameters);
  if (!connector.description.empty()) text.set("description", connector.description);
  return text;
}

void list_connectors(Services& services, const CallPtr& call) {
  answer_list(*call, "connectors", services.cluster->records<tenancy::Connector>(call->caller.tenant), connector_json);
}

void show_connector(Services& services, const CallPtr& call) {
  if (const auto connector = connector_of(services, *call)) call->answer(200, connector_json(*connector));
}

void add_connector(Services& services, const CallPtr& call) { store_connector(services, call, true); }

void change_connector(Services& services, const CallPtr& call) {
  if (connector_of(services, *call)) store_connector(services, call, false);
}

void remove_connector(Services& services, const CallPtr& call) {
  if (const auto connector = connector_of(services, *call))
    services.change(call, tenancy::Remove<tenancy::Connector>{.id = connector->id},
                    [call] { call->answer(200, R"({"deleted": true})"); });
}

}  // namespace varpulis::server
