// `/auth`: people sign in, and out.
#include "server/body.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/session_cookie.h"

namespace varpulis::server {
namespace {

void answer_signed_in(const Services& services, const Call& call, int status, const Result<SignIn::SignedIn>& signed_in) {
  if (!signed_in && signed_in.error().code() == ErrorCode::permission_denied) return call.refuse(401, "invalid_credentials", signed_in.error().message());
  if (!signed_in) return call.refuse(signed_in.error());
  const JsonObject answer = JsonObject()
                                .set("ok", true)
                                .set("user", user_object(services, *signed_in->user))
                                .set("token", signed_in->token.reveal());
  call.answer(status, answer.text(), set_session_cookie(signed_in->token.reveal()));
}

/// False: too many attempts, and the call was refused.
bool may_try(const Services& services, const Call& call, std::string_view name) {
  const std::chrono::seconds wait = services.sign_in->wait(call.peer, name);
  if (wait.count() == 0) return true;
  call.refuse(429, "rate_limited", fmt::format("too many login attempts. Hint: retry in {} s", wait.count()),
              fmt::format("Retry-After: {}\r\n", wait.count()));
  return false;
}

/// Null: the account was removed meanwhile, and the call was refused.
UserPtr user_of(const Services& services, const Call& call) {
  UserPtr user = services.directory.user(call.caller.user_id);
  if (!user) call.refuse(401, "invalid_session", "the account has been removed. Hint: contact an administrator");
  return user;
}

}  // namespace

void sign_in(Services& services, const CallPtr& call) {
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> name = body ? body->text("username") : Result<std::string>(body.error());
  if (!name) return call->refuse(name.error());
  const Result<std::string> password = body->text("password");
  if (!password) return call->refuse(password.error());
  call->entry->actor = *name;
  if (may_try(services, *call, *name)) answer_signed_in(services, *call, 200, services.sign_in->with_password(*name, *password));
}

void sign_out(Services& services, const CallPtr& call) {
  if (!user_of(services, *call)) return;
  const Result<void> ended = services.sign_in->sign_out(call->caller.session_id);
  call->client->end_outdated();
  if (!ended) return call->refuse(ended.error());
  call->answer(200, R"({"ok": true})", set_session_cookie({}));
}

void renew_session(Services& services, const CallPtr& call) {
  if (user_of(services, *call)) answer_signed_in(services, *call, 200, services.sign_in->renew(call->caller.session_id));
}

void register_user(Services& services, const CallPtr& call) {
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> name = body ? body->text("username") : Result<std::string>(body.error());
  if (!name) return call->refuse(name.error());
  const Result<std::string> password = body->text("password");
  if (!password) return call->refuse(password.error());
  const Result<std::optional<std::string>> email = body->text_if_given("email"), organisation = body->text_if_given("org_name");
  if (!email) return call->refuse(email.error());
  if (!organisation) return call->refuse(organisation.error());
  if (!services.sign_in->allows_registration())
    return call->refuse(403, "registration_disabled",
                        "registration is disabled. Hint: ask an "
                        "administrator to create an account, or to start the server with --allow-registration");
  call->entry->actor = *name;
  if (may_try(services, *call, *name)) answer_signed_in(services, *call, 201, services.sign_in->with_new_account(*name, *password, email->value_or(""), organisation->value_or("")));
}

void change_password(Services& services, const CallPtr& call) {
  const UserPtr user = user_of(services, *call);
  if (!user) return;
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> current = body ? body->text("current_password") : Result<std::string>(body.error());
  if (!current) return call->refuse(current.error());
  const Result<std::string> next = body->text("new_password");
  if (!next) return call->refuse(next.error());
  if (!may_try(services, *call, user->name)) return;
  if (const Result<void> changed = services.sign_in->change_password(*user, *current, *next, call->caller.session_id); !changed) return call->refuse(changed.error());
  call->client->end_outdated();
  call->answer(200, R"({"ok": true})");
}

void show_caller(Services& services, const CallPtr& call) {
  const tenancy::Caller& caller = call->caller;
  JsonObject text;
  if (const UserPtr user = services.directory.user(caller.user_id)) {
    text.set("id", user->id).set("username", user->name).set("display_name", SignIn::display_name(*user)).set("email", user->email).set("role", tenancy::name(user->role));
  } else {
    text.set("id", caller.key_id).set("username", caller.name).set("display_name", caller.name).set("email", "").set_json("role", "null");
  }
  call->answer(200, text.set("org_id", caller.tenant).set("scopes", caller.rights.text()).text());
}

}  // namespace varpulis::server
