// `/auth/users`: user accounts, for administrators.
#include "base/time.h"
#include "server/body.h"
#include "server/list_answer.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

Result<std::optional<tenancy::User::Role>> role_in(const Body& body) {
  VARPULIS_TRY(const std::optional<std::string> given, body.text_if_given("role"));
  if (!given) return std::optional<tenancy::User::Role>();
  if (const std::optional<tenancy::User::Role> role = tenancy::role_named(*given)) return role;
  return Error(ErrorCode::invalid_argument,
               fmt::format("unknown role `{}`. Hint: use viewer, operator or admin", *given));
}

/// Whose users the caller looks after: all, or those of one tenant.
std::vector<UserPtr> users_for(const Services& services, const Call& call) {
  if (!call.is_administrator) return services.directory.users(call.caller.tenant);
  std::vector<UserPtr> users = services.directory.users({});
  for (const std::shared_ptr<const tenancy::Tenant>& tenant : services.directory.tenants()) {
    for (UserPtr& user : services.directory.users(tenant->id)) users.push_back(std::move(user));
  }
  return users;
}

/// What the body of add_user() says.
struct NewUser {
  tenancy::User user;
  Secret password;
};
Result<NewUser> new_user_in(const Call& call) {
  VARPULIS_TRY(const Body body, Body::parse(call.body));
  NewUser made;
  VARPULIS_TRY(made.user.name, body.text("username"));
  VARPULIS_TRY(std::string password, body.text("password"));
  made.password = Secret(std::move(password));
  VARPULIS_TRY(const std::optional<std::string> email, body.text_if_given("email"));
  VARPULIS_TRY(const std::optional<tenancy::User::Role> role, role_in(body));
  VARPULIS_TRY(const std::optional<std::string> tenant, body.text_if_given("org_id"));
  if (!call.is_administrator && tenant && *tenant != call.caller.tenant)
    return Error(ErrorCode::permission_denied,
                 "only server administrators "
                 "can create users in another tenant. Hint: omit `org_id` to use your own tenant");
  made.user.tenant = call.is_administrator ? tenant.value_or("") : call.caller.tenant;
  made.user.email = email.value_or("");
  made.user.role = role.value_or(tenancy::User::Role::viewer);
  return made;
}

Result<SignIn::Change> change_in(const Call& call) {
  VARPULIS_TRY(const Body body, Body::parse(call.body));
  SignIn::Change change;
  VARPULIS_TRY(change.role, role_in(body));
  VARPULIS_TRY(change.is_disabled, body.truth_if_given("disabled"));
  VARPULIS_TRY(std::optional<std::string> password, body.text_if_given("password"));
  if (password) change.password.emplace(std::move(*password));
  return change;
}

}  // namespace

JsonObject user_object(const Services& services, const tenancy::User& user) {
  JsonObject text;
  text.set("id", user.id).set("username", user.name).set("display_name", SignIn::display_name(user)).set("email", user.email).set("role", tenancy::name(user.role));
  return text.set("org_id", services.sign_in->tenant_of(user)).set("disabled", user.is_disabled).set("created_at", format_time({user.created_at}));
}

void list_users(Services& services, const CallPtr& call) {
  answer_list(*call, "users", users_for(services, *call),
              [&](const auto& user) { return user_object(services, user); });
}

void add_user(Services& services, const CallPtr& call) {
  Result<NewUser> asked = new_user_in(*call);
  if (!asked) return call->refuse(asked.error());
  const Result<UserPtr> user = services.sign_in->add(std::move(asked->user), asked->password.reveal());
  if (!user) return call->refuse(user.error());
  call->answer(201, user_object(services, **user).text());
}

void change_user(Services& services, const CallPtr& call) {
  const UserPtr user = services.directory.user(call->parameters.front());
  if (!user || (!call->is_administrator && user->tenant != call->caller.tenant))
    return call->refuse(
        404, "not_found",
        fmt::format("user not found: {}. Hint: GET /auth/users lists the user ids", call->parameters.front()));
  const Result<SignIn::Change> change = change_in(*call);
  if (!change) return call->refuse(change.error());
  if (const Result<void> changed = services.sign_in->change(*user, *change); !changed) return call->refuse(changed.error());
  call->client->end_outdated();
  const UserPtr now = services.directory.user(user->id);
  call->answer(200, user_object(services, now ? *now : *user).text());
}

}  // namespace varpulis::server
