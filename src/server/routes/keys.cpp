// `/api/v1/orgs/{id}/api-keys`: what the programs of a tenant show to the server.
#include "base/time.h"
#include "server/body.h"
#include "server/cluster/cluster.h"
#include "server/list_answer.h"
#include "server/request_duration.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

constexpr std::string_view life_default = "30d", life_without_end = "never";

JsonObject description(const tenancy::Key& key) {
  JsonObject text;
  text.set("id", key.id).set("name", key.name).set("key_prefix", key.prefix).set("scopes", key.rights.text()).set("created_at", format_time({key.created_at}));
  set_time(text, "expires_at", key.expires_at);
  set_time(text, "revoked_at", key.revoked_at);
  return text;
}

/// How long a key counts, in ns; 0: for ever.
Result<std::int64_t> life_of(std::string_view text) {
  constexpr std::int64_t days_max = 36'500;
  if (text == life_without_end) return std::int64_t{0};
  if (const std::optional<std::int64_t> life = request_duration(text, days_max)) return *life;
  return Error(ErrorCode::invalid_argument,
               fmt::format("`expires_in` must be a duration such as 12h or 30d, up to {}d, or `{}`, got '{}'", days_max,
                           life_without_end, text));
}

Result<tenancy::Key> key_in(const std::string& json, const std::string& tenant, std::int64_t now) {
  VARPULIS_TRY(const Body body, Body::parse(json));
  VARPULIS_TRY(const std::optional<std::string> name, body.text_if_given("name"));
  VARPULIS_TRY(const std::optional<std::string> scopes, body.text_if_given("scopes"));
  VARPULIS_TRY(const std::optional<std::string> expires_in, body.text_if_given("expires_in"));
  tenancy::Key key{.tenant = tenant, .name = name.value_or("")};
  VARPULIS_TRY(key.rights, tenancy::Rights::parse(scopes.value_or("*")));
  VARPULIS_TRY(const std::int64_t life, life_of(expires_in.value_or(std::string(life_default))));
  if (life != 0) key.expires_at = now + life;
  return key;
}

}  // namespace

void answer_revocation(Services& services, const CallPtr& call, const JsonObject& json) {
  if (services.cluster == nullptr) return call->answer(200, json);
  services.cluster->waiting().add(call->caller.tenant, [&services, call, answer = json]() mutable {
    const std::vector<std::string> pending = services.cluster->snapshots().await_confirmations();
    if (!pending.empty())
      answer.set("pending_workers", pending.size()).set("pending_worker_ids", JsonList::of(pending));
    call->answer(200, answer);
  });
}

void add_key(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  const std::int64_t now = services.clock.date();
  const Result<tenancy::Key> wanted = key_in(call->body, tenant->id, now);
  if (!wanted) return call->refuse(wanted.error());
  const tenancy::Made made = tenancy::make_key(*wanted, now, services.chance);
  services.change(call, made.command, [&services, call, made, wanted] {
    call->entry->detail = fmt::format("{}: {}", wanted->name, wanted->rights.text());
    call->answer(201, description(*services.directory.key(made.id)).set("api_key", made.secret.reveal()).text());
  });
}

void list_keys(Services& services, const CallPtr& call) {
  if (const auto tenant = tenant_of(services, *call)) answer_list(*call, "api_keys", services.directory.keys(tenant->id), description);
}

void revoke_key(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  const std::shared_ptr<const tenancy::Key> key = services.directory.key(call->parameters.back());
  if (!key || key->tenant != tenant->id)
    return call->refuse(404, "not_found",
                        fmt::format("key not found: {}. Hint: GET /api/v1/orgs/ID/api-keys "
                                    "lists the key ids",
                                    call->parameters.back()));
  services.change(call, tenancy::RevokeKey{.id = key->id, .revoked_at = services.clock.date()}, [&services, call] {
    call->client->end_outdated();
    answer_revocation(services, call, JsonObject().set("deleted", true));
  });
}

}  // namespace varpulis::server
