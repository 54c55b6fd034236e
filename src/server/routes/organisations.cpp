// `/api/v1/admin/tenants` and `/api/v1/orgs`: tenants as organisations with a tier, a state and limits.
#include "base/time.h"
#include "codec/bad_record.h"
#include "server/body.h"
#include "server/list_answer.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t trial_time = 30 * ns_per_day;

/// Changes a tenant; what it runs follows from the state that it has then.
void change(Services& services, const CallPtr& call, const tenancy::ChangeTenant& command, std::string detail) {
  call->entry->detail = std::move(detail);
  if (const Result<void> changed = services.directory.apply_and_wait(command); !changed)
    return call->refuse(changed.error());
  services.programs.end_closed();
  for (const std::shared_ptr<const tenancy::Tenant>& each : services.directory.tenants()) {
    if (each->id == command.id || tenancy::family_of(each->id) == command.id) services.programs.take_up(each->id);
  }
  call->client->end_outdated();
  const std::shared_ptr<const tenancy::Tenant> tenant = services.directory.tenant(command.id);
  if (!tenant)
    return call->refuse(404, "tenant_not_found",
                        "the tenant was removed while the request was in progress. Hint: ask an administrator whether "
                        "the removal was intended");
  if (tenant->is_open(services.clock.date())) call->answer(200, organisation_object(*tenant).text());
  else answer_revocation(services, call, organisation_object(*tenant));
}

void change_state(Services& services, const CallPtr& call, tenancy::Tenant::State state) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant || (state != tenancy::Tenant::State::active && !may_be_closed(services, *call, *tenant))) return;
  tenancy::ChangeTenant command{.id = tenant->id, .state = state};
  if (state == tenancy::Tenant::State::trial) command.trial_ends_at = services.clock.date() + trial_time;
  change(services, call, command, std::string(tenancy::name(state)));
}

}  // namespace

JsonObject organisation_object(const tenancy::Tenant& tenant) {
  JsonObject text;
  text.set("id", tenant.id).set("name", tenant.name).set("tier", tenant.tier).set("status", tenancy::name(tenant.state));
  set_time(text, "trial_expires_at", tenant.state == tenancy::Tenant::State::trial ? tenant.trial_ends_at : 0);
  text.set("pipeline_limit", tenant.quota.programs_max).set("events_per_second_limit", tenant.quota.events_per_second_max);
  text.set("monthly_event_limit", tenant.quota.events_per_month_max);
  return text.set("created_at", format_time({tenant.created_at}));
}

std::shared_ptr<const tenancy::Tenant> tenant_of(Services& services, const Call& call) {
  std::shared_ptr<const tenancy::Tenant> tenant = services.directory.tenant(call.parameters.front());
  // A tenant's administrator also manages its sub-tenants.
  const bool is_own = tenant && (tenant->id == call.caller.tenant || tenancy::family_of(tenant->id) == call.caller.tenant);
  if (tenant && tenant->id != tenancy::administration && (call.is_administrator || is_own)) return tenant;
  call.refuse(
      404, "tenant_not_found",
      fmt::format("tenant not found: {}. Hint: GET /api/v1/orgs lists the tenant ids", call.parameters.front()));
  return nullptr;
}

bool may_be_closed(const Services& services, const Call& call, const tenancy::Tenant& tenant) {
  if (tenant.id != services.own_tenant) return true;
  call.refuse(409, "protected_tenant",
              "the tenant of --api-key is protected, because the server activates it on every start. Hint: revoke "
              "individual keys or remove its "
              "pipelines instead");
  return false;
}

void set_time(JsonObject& to, std::string_view name, std::int64_t time) {
  if (time == 0) to.set_json(name, "null");
  else to.set(name, format_time({time}));
}

void list_organisations(Services& services, const CallPtr& call) { answer_list(*call, "tenants", services.directory.tenants(), organisation_object); }

void list_own_organisations(Services& services, const CallPtr& call) {
  std::vector<std::shared_ptr<const tenancy::Tenant>> visible = services.directory.tenants();
  if (!call->is_administrator) std::erase_if(visible, [&](const auto& tenant) { return tenant->id != call->caller.tenant; });
  answer_list(*call, "orgs", visible, organisation_object);
}

void show_organisation(Services& services, const CallPtr& call) {
  if (const auto tenant = tenant_of(services, *call)) call->answer(200, organisation_object(*tenant).text());
}

void list_programs_of_organisation(Services& services, const CallPtr& call) {
  if (const auto tenant = tenant_of(services, *call)) list_programs_of(services, *call, tenant->id);
}

void change_tier(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> tier = body ? body->text("tier") : Result<std::string>(body.error());
  if (!tier) return call->refuse(tier.error());
  change(services, call, {.id = tenant->id, .tier = *tier, .quota = services.quotas.tiers.quota_of(*tier)}, *tier);
}

void change_status(Services& services, const CallPtr& call) {
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> status = body ? body->text("status") : Result<std::string>(body.error());
  if (!status) return call->refuse(status.error());
  // The shape of the body knows the same words.
  if (const std::optional<tenancy::Tenant::State> state = tenancy::state_named(*status)) change_state(services, call, *state);
  else
    call->refuse(400, "invalid_request",
                 fmt::format("unknown status `{}`. Hint: use active, trial, suspended or revoked", *status));
}

void revoke_tenant(Services& services, const CallPtr& call) { change_state(services, call, tenancy::Tenant::State::revoked); }

void change_trial(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant || !may_be_closed(services, *call, *tenant)) return;
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> text = body ? body->text("expires_at") : Result<std::string>(body.error());
  if (!text) return call->refuse(text.error());
  const std::optional<EventTime> end = parse_time(*text);
  if (!end || end->ns <= 0)
    return call->refuse(400, "invalid_request",
                        fmt::format("`expires_at` must be a timestamp after 1970, such as "
                                    "2026-03-02T09:00:00Z, got \"{}\"",
                                    codec::excerpt(*text)));
  change(services, call, {.id = tenant->id, .state = tenancy::Tenant::State::trial, .trial_ends_at = end->ns}, *text);
}

void change_limits(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  tenancy::Quota quota = tenant->quota;
  Result<void> read = read_limit(*body, "pipeline_limit", quota.programs_max);
  if (read) read = read_limit(*body, "events_per_second_limit", quota.events_per_second_max);
  if (read) read = read_limit(*body, "monthly_event_limit", quota.events_per_month_max);
  if (!read) return call->refuse(read.error());
  change(services, call, {.id = tenant->id, .quota = quota},
         fmt::format("{} pipelines, {} events per second, {} per month", quota.programs_max,
                     quota.events_per_second_max, quota.events_per_month_max));
}

void list_usage(Services& services, const CallPtr& call) {
  answer_list(*call, "usage", services.directory.tenants(), [&](const tenancy::Tenant& tenant) {
    const TenantUse use = use_of(services, tenant.id);
    JsonObject text;
    text.set("tenant_id", tenant.id).set("name", tenant.name).set("tier", tenant.tier).set("events_this_month", services.quotas.events_of_month(tenant.id));
    return text.set("monthly_event_limit", tenant.quota.events_per_month_max).set("active_pipelines", use.active);
  });
}

}  // namespace varpulis::server
