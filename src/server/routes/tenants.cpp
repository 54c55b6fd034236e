// `/api/v1/tenants`: the server's tenants, for its operator.
#include "server/body.h"
#include "server/list_answer.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

/// The beginning of its first key: the rest was shown once.
std::string masked_key(const Services& services, const tenancy::Tenant& tenant) {
  const auto keys = services.directory.keys(tenant.id);
  return (keys.empty() ? std::string() : keys.front()->prefix) + "...";
}

JsonObject description(const tenancy::Tenant& tenant, std::string_view key) {
  JsonObject text;
  text.set("id", tenant.id).set("name", tenant.name).set("api_key", key).set("quota", quota_object(tenant.quota)).set("tier", tenant.tier);
  return text.set("status", tenancy::name(tenant.state));
}

/// Members that are given replace those of the quota.
Result<void> change_quota(tenancy::Quota& quota, const std::string& json) {
  if (json.empty() || json == "null") return {};
  VARPULIS_TRY(const Body body, Body::parse(json));
  VARPULIS_CHECK(read_limit(body, "max_pipelines", quota.programs_max));
  VARPULIS_CHECK(read_limit(body, "max_events_per_second", quota.events_per_second_max));
  VARPULIS_CHECK(read_limit(body, "max_streams_per_pipeline", quota.streams_max));
  return read_limit(body, "max_events_per_month", quota.events_per_month_max);
}

Result<tenancy::ChangeTenant> change_in(const Services& services, const tenancy::Tenant& tenant, const std::string& json) {
  VARPULIS_TRY(const Body body, Body::parse(json));
  tenancy::ChangeTenant change{.id = tenant.id};
  VARPULIS_TRY(change.name, body.text_if_given("name"));
  VARPULIS_TRY(change.tier, body.text_if_given("quota_tier"));
  change.quota = change.tier ? services.quotas.tiers.quota_of(*change.tier) : tenant.quota;
  VARPULIS_CHECK(change_quota(*change.quota, body.json("quota")));
  return change;
}

}  // namespace

JsonObject quota_object(const tenancy::Quota& quota) {
  return JsonObject()
      .set("max_pipelines", quota.programs_max)
      .set("max_events_per_second", quota.events_per_second_max)
      .set("max_streams_per_pipeline", quota.streams_max)
      .set("max_events_per_month", quota.events_per_month_max);
}

Result<void> read_limit(const Body& body, std::string_view name, std::uint64_t& limit) {
  VARPULIS_TRY(const std::optional<std::int64_t> given, body.number_if_given(name));
  if (!given) return {};
  if (*given < 0)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`{}` must be a non-negative integer, got {}. Hint: use 0 for no limit", name, *given));
  limit = static_cast<std::uint64_t>(*given);
  return {};
}

void add_tenant(Services& services, const CallPtr& call) {
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> name = body ? body->text("name") : Result<std::string>(body.error());
  if (!name) return call->refuse(name.error());
  const Result<std::optional<std::string>> tier = body->text_if_given("quota_tier");
  if (!tier) return call->refuse(tier.error());
  const std::string chosen = tier->value_or("default");
  const tenancy::Made made = tenancy::make_tenant(*name, chosen, services.quotas.tiers.quota_of(chosen), services.clock.date(), services.chance);
  if (const Result<void> added = services.directory.apply_and_wait(made.command); !added)
    return call->refuse(added.error());
  services.global_programs.give_to(made.id);
  call->answer(201, description(std::get<tenancy::AddTenant>(made.command).tenant, made.secret.reveal()).text());
}

void list_tenants(Services& services, const CallPtr& call) {
  answer_list(*call, "tenants", services.directory.tenants(), [&](const tenancy::Tenant& tenant) { return description(tenant, masked_key(services, tenant)); });
}

void show_tenant(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  const TenantUse use = use_of(services, tenant->id);
  JsonObject text = description(*tenant, masked_key(services, *tenant));
  text.set("usage", JsonObject().set("events_processed", use.events).set("output_events_emitted", use.outputs).set("active_pipelines", use.active));
  call->answer(200, text.set("pipeline_count", services.directory.programs(tenant->id).size()).text());
}

void change_tenant(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  const Result<tenancy::ChangeTenant> change = change_in(services, *tenant, call->body);
  if (!change) return call->refuse(change.error());
  services.change(call, *change, [&services, call] { show_tenant(services, call); });
}

void remove_tenant(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant || !may_be_closed(services, *call, *tenant)) return;
  const Result<void> removed = services.programs.remove_tenant(tenant->id);
  call->client->end_outdated();
  if (!removed) return call->refuse(removed.error());
  answer_revocation(services, call, JsonObject().set("deleted", true));
}

}  // namespace varpulis::server
