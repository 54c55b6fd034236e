// `/api/v1/orgs/{id}/sub-tenants`: tenants that belong to another one, and `POST /api/v1/admin/tenants`, which makes one together with its administrator.
#include "server/body.h"
#include "server/list_answer.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

std::vector<std::shared_ptr<const tenancy::Tenant>> sub_tenants_of(const Services& services, std::string_view id) {
  std::vector<std::shared_ptr<const tenancy::Tenant>> all = services.directory.tenants();
  std::erase_if(all, [id](const auto& tenant) { return tenant->id == id || tenancy::family_of(tenant->id) != id; });
  return all;
}

/// A tenant with the user who administers it: both, or none.
Result<tenancy::Made> add_with_administrator(Services& services, const Call& call) {
  VARPULIS_TRY(const Body body, Body::parse(call.body));
  VARPULIS_TRY(const std::string name, body.text("name"));
  VARPULIS_TRY(const std::string user, body.text("admin_username"));
  VARPULIS_TRY(const std::string password, body.text("admin_password"));
  VARPULIS_TRY(const std::optional<std::string> email, body.text_if_given("admin_email"));
  VARPULIS_TRY(const std::optional<std::string> tier, body.text_if_given("tier"));
  const std::string chosen = tier.value_or("default");
  tenancy::Made made = tenancy::make_tenant(name, chosen, services.quotas.tiers.quota_of(chosen), services.clock.date(), services.chance);
  VARPULIS_CHECK(services.directory.apply_and_wait(made.command));
  const Result<UserPtr> added = services.sign_in->add({.tenant = made.id, .name = user, .email = email.value_or(""), .role = tenancy::User::Role::admin}, password);
  if (added) return made;
  VARPULIS_CHECK(services.programs.remove_tenant(made.id));
  return added.error();
}

void answer_new_tenant(Services& services, const Call& call, const tenancy::Made& made) {
  services.global_programs.give_to(made.id);
  const tenancy::Tenant& tenant = std::get<tenancy::AddTenant>(made.command).tenant;
  call.answer(201, organisation_object(tenant).set("api_key", made.secret.reveal()).text());
}

}  // namespace

void list_sub_tenants(Services& services, const CallPtr& call) {
  if (const auto tenant = tenant_of(services, *call)) answer_list(*call, "sub_tenants", sub_tenants_of(services, tenant->id), organisation_object);
}

void add_sub_tenant(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  if (tenancy::family_of(tenant->id) != tenant->id)
    return call->refuse(400, "invalid_request",
                        "sub-tenants cannot be nested. Hint: create the "
                        "sub-tenant under the top-level tenant");
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> name = body ? body->text("name") : Result<std::string>(body.error());
  if (!name) return call->refuse(name.error());
  const tenancy::Made made = tenancy::make_sub_tenant(*tenant, *name, services.clock.date(), services.chance);
  if (const Result<void> added = services.directory.apply_and_wait(made.command); !added)
    return call->refuse(added.error());
  answer_new_tenant(services, *call, made);
}

void remove_sub_tenant(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  const std::shared_ptr<const tenancy::Tenant> part = services.directory.tenant(call->parameters.back());
  if (!part || part->id == tenant->id || tenancy::family_of(part->id) != tenant->id)
    return call->refuse(404, "tenant_not_found",
                        fmt::format("sub-tenant not found: {}. "
                                    "Hint: GET /api/v1/orgs/ID/sub-tenants lists the ids",
                                    call->parameters.back()));
  const Result<void> removed = services.programs.remove_tenant(part->id);
  call->client->end_outdated();
  if (!removed) return call->refuse(removed.error());
  answer_revocation(services, call, JsonObject().set("deleted", true));
}

void add_organisation(Services& services, const CallPtr& call) {
  const Result<tenancy::Made> made = add_with_administrator(services, *call);
  if (!made) return call->refuse(made.error());
  answer_new_tenant(services, *call, *made);
}

}  // namespace varpulis::server
