// `/api/v1/orgs/{id}/members`: the users of a tenant.
#include "base/time.h"
#include "codec/bad_record.h"
#include "server/body.h"
#include "server/list_answer.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

using Role = tenancy::User::Role;

std::string_view word_for(Role role) { return role == Role::operator_ ? "member" : tenancy::name(role); }

Result<Role> role_in(const Body& body) {
  VARPULIS_TRY(const std::optional<std::string> given, body.text_if_given("role"));
  if (!given || *given == "member") return Role::operator_;
  if (*given == "owner") return Role::admin;
  if (const std::optional<Role> role = tenancy::role_named(*given)) return *role;
  return Error(ErrorCode::invalid_argument,
               fmt::format("unknown role `{}`. Hint: use viewer, member or admin", *given));
}

JsonObject description(const tenancy::User& user) {
  JsonObject text;
  text.set("id", user.id).set("user_id", user.id).set("username", user.name).set("email", user.email).set("role", word_for(user.role));
  return text.set("disabled", user.is_disabled).set("created_at", format_time({user.created_at}));
}

/// The one that the path names; null: it is none of the tenant's, and the call was refused.
std::shared_ptr<const tenancy::User> member_of(Services& services, const Call& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, call);
  if (!tenant) return nullptr;
  std::shared_ptr<const tenancy::User> user = services.directory.user(call.parameters.back());
  if (user && user->tenant == tenant->id) return user;
  call.refuse(404, "not_found",
              fmt::format("member not found: {}. Hint: GET /api/v1/orgs/ID/members lists the member ids",
                          call.parameters.back()));
  return nullptr;
}

}  // namespace

void add_member(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = tenant_of(services, *call);
  if (!tenant) return;
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> email = body ? body->text("email") : Result<std::string>(body.error());
  if (!email) return call->refuse(email.error());
  const Result<Role> role = role_in(*body);
  if (!role) return call->refuse(role.error());
  if (email->find('@') == std::string::npos)
    return call->refuse(
        400, "invalid_request",
        fmt::format("`email` must be an address such as ada@example.org, got \"{}\"", codec::excerpt(*email)));
  const tenancy::Made made = tenancy::make_user({.tenant = tenant->id, .name = *email, .email = *email, .role = *role}, services.clock.date(), services.chance);
  services.change(call, made.command, [&services, call, made, role, email] {
    call->entry->detail = fmt::format("{}: {}", *email, word_for(*role));
    call->answer(201, description(*services.directory.user(made.id)).text());
  });
}

void list_members(Services& services, const CallPtr& call) {
  if (const auto tenant = tenant_of(services, *call)) answer_list(*call, "members", services.directory.users(tenant->id), description);
}

void change_member(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::User> user = member_of(services, *call);
  if (!user) return;
  const Result<Body> body = Body::parse(call->body);
  const Result<Role> role = body ? role_in(*body) : Result<Role>(body.error());
  if (!role) return call->refuse(role.error());
  services.change(call, tenancy::ChangeUser{.id = user->id, .role = *role}, [&services, call, user, role] {
    call->entry->detail = word_for(*role);
    const std::shared_ptr<const tenancy::User> now = services.directory.user(user->id);
    call->answer(200, description(now ? *now : *user).text());
  });
}

void remove_member(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::User> user = member_of(services, *call);
  if (!user) return;
  services.change(call, tenancy::RemoveUser{.id = user->id}, [call] { call->answer(200, R"({"deleted": true})"); });
}

}  // namespace varpulis::server
