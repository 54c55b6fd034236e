#include "server/callers.h"

#include <algorithm>

#include "base/json_writer.h"
#include "server/origin.h"
#include "server/request_text.h"
#include "server/services.h"
#include "server/session_cookie.h"

namespace varpulis::server {
namespace {

constexpr std::string_view socket_key = "varpulis-auth.";

/// For messages that existing clients compare, which therefore cannot end with a hint.
net::HttpAnswer refusal_with_hint(int status, std::string_view code, std::string_view text, std::string_view hint) {
  return {.status = status,
          .body = JsonObject().set("error", text).set("code", code).set("hint", hint).text(),
          .headers = {}};
}

/// What a request shows as credentials.
struct ShownCredential {
  std::string text;  // a key, or a token of ours; empty: nothing
  bool is_cookie = false;  // browsers send it by themselves, whichever page makes them call

  [[nodiscard]] bool is_token() const { return is_cookie || (text.starts_with("eyJ") && std::ranges::count(text, '.') == 2); }
};

/// Pages can't set headers of a WebSocket, but its protocol and address.
std::string shown_by_socket(const net::HttpRequest& request) {
  for (const std::string_view word : words_of(request.headers["Sec-WebSocket-Protocol"])) {
    if (word.starts_with(socket_key)) return std::string(word.substr(socket_key.size()));
  }
  const auto query = query_of(request.query);
  for (const std::string_view name : {"api_key", "token"}) {
    if (const auto given = query.find(name); given != query.end()) return given->second;
  }
  return {};
}

/// Wherever the client has put it. An explicit key or token goes before the cookie.
ShownCredential shown_by(const net::HttpRequest& request) {
  if (const std::string_view key = request.headers["x-api-key"]; !key.empty()) return {.text = std::string(key)};
  std::string_view authorization = request.headers["Authorization"];
  for (const std::string_view scheme : {"Bearer ", "bearer ", "ApiKey ", "apikey "}) {
    if (authorization.starts_with(scheme)) authorization.remove_prefix(scheme.size());
  }
  if (!authorization.empty()) return {.text = std::string(authorization)};
  if (net::HttpServer::is_upgrade(request)) {
    if (std::string shown = shown_by_socket(request); !shown.empty()) return {.text = std::move(shown)};
  }
  const std::string_view cookie = cookie_of(request.headers["Cookie"], session_cookie);
  return {.text = std::string(cookie), .is_cookie = !cookie.empty()};
}

/// Whether a request can do more than show something to the page that made it.
bool can_change(const net::HttpRequest& request) { return (request.method != "GET" && request.method != "HEAD") || net::HttpServer::is_upgrade(request); }

constexpr std::string_view for_own_key =
    "this route requires a server administrator. Hint: use the key that the server was started with (--api-key)";

std::optional<net::HttpAnswer> check_right(const Services& services, const Route& route, const Call& call) {
  if (route.access == Route::Access::operators && call.caller.tenant != services.own_tenant && !call.is_administrator)
    return refusal(403, "forbidden",
                   "access denied: this route covers all tenants. Hint: use an API key of the tenant `default`");
  if (route.access == Route::Access::own_key || route.access == Route::Access::worker)
    return administers_server(services, call) ? std::nullopt : std::optional(refusal(403, "forbidden", for_own_key));
  if (route.access == Route::Access::administrator) {
    if (call.is_administrator) return std::nullopt;
    return refusal(
        403, "forbidden",
        "this route requires a server administrator. Hint: log in as one, or send the server's key in X-Admin-Key");
  }
  if (route.access == Route::Access::person && call.caller.user_id.empty()) {
    return refusal(401, "not_signed_in",
                   "this route requires a user session, not an API key. Hint: log in at /auth/login");
  }
  if (call.caller.rights.has(route.right)) return std::nullopt;
  return refusal_with_hint(403, "forbidden", "Insufficient permissions for this operation",
                           permission_hint(route.right, call.caller.rights));
}

std::optional<net::HttpAnswer> check_administrator_key(const Secret& expected, std::string_view key, Call& call) {
  if (expected.empty())
    return refusal_with_hint(403, "admin_disabled", "Admin API is disabled (no --api-key configured)",
                             "restart the server with --api-key");
  if (key.empty())
    return refusal_with_hint(401, "invalid_admin_key", "Missing X-Admin-Key header",
                             "send the key that the server was started with (--api-key) in X-Admin-Key");
  if (!expected.matches(key))
    return refusal_with_hint(401, "invalid_admin_key", "Invalid admin key",
                             "send the key that the server was started with (--api-key) in X-Admin-Key");
  call.is_administrator = true;
  return std::nullopt;
}

std::optional<net::HttpAnswer> check_ticket(const Services& services, const Route& route, std::string_view ticket,
                                            Call& call) {
  call.move = services.directory.move(tenancy::hash_of(ticket));
  if (!call.move || call.move->is_arrival() != route.path.starts_with("/api/v1/moves/incoming/"))
    return refusal(401, "unknown_move",
                   "unknown move ticket. Hint: check `varpulis moves` on both servers, and start the move again with "
                   "`varpulis move` if it was aborted");
  call.caller = {.key_id = call.move->id, .tenant = call.move->tenant, .name = "another server", .rights = {}};
  return std::nullopt;
}

/// Admits a signed-in user.
std::optional<net::HttpAnswer> admit(const Services& services, const SignIn::Known& known, bool is_by_cookie, const Route& route, const net::HttpRequest& request, Call& call) {
  const tenancy::User& user = *known.user;
  call.caller = {.key_id = {}, .tenant = services.sign_in->tenant_of(user), .name = user.name, .rights = rights_of(user.role), .user_id = user.id, .session_id = known.session.id};
  if (is_by_cookie && can_change(request) && !is_own_page(request.headers["Origin"], request.headers["Host"], services.public_url)) {
    return refusal(
        403, "forbidden_origin",
        "cross-origin requests cannot make changes with a session cookie. Hint: send an API key or a bearer token");
  }
  call.is_administrator = user.tenant.empty() && user.role == tenancy::User::Role::admin;
  return check_right(services, route, call);
}

}  // namespace

tenancy::Rights rights_of(tenancy::User::Role role) {
  using tenancy::Right;
  const auto bits = [](Right right) { return static_cast<unsigned>(right); };
  switch (role) {
    case tenancy::User::Role::viewer: return {static_cast<std::uint8_t>(Right::read)};
    case tenancy::User::Role::operator_: return {static_cast<std::uint8_t>(bits(Right::read) | bits(Right::inject) | bits(Right::deploy))};
    case tenancy::User::Role::admin: return tenancy::Rights::all();
  }
  return {};
}

std::string permission_hint(tenancy::Right needed, tenancy::Rights held) {
  return fmt::format(
      "this requires the scope `{}`, and you have `{}`; ask an administrator for an API key with that scope, or for "
      "the role `{}`",
      tenancy::Rights{static_cast<std::uint8_t>(needed)}.text(), held.text(),
      needed == tenancy::Right::administer ? "admin"
      : needed == tenancy::Right::read     ? "viewer"
                                           : "operator");
}

bool shows_session(const net::HttpRequest& request) { return shown_by(request).is_token(); }

bool administers_server(const Services& services, const Call& call) {
  const tenancy::Caller& caller = call.caller;
  if (call.is_administrator || (!caller.key_id.empty() && caller.key_id == services.own_key)) return true;
  return services.is_for_this_machine && caller.key_id.empty() && caller.user_id.empty();
}

void refuse_tenant_key(const Call& call) { call.refuse(403, "forbidden", for_own_key); }

std::optional<net::HttpAnswer> check_caller(const Services& services, const Secret& administrator_key,
                                            const Route& route, const net::HttpRequest& request, Call& call) {
  using Access = Route::Access;
  if (route.access == Access::open) return std::nullopt;
  if (route.access == Access::ticket) return check_ticket(services, route, request.headers[ticket_header], call);
  const std::string_view shown_to_administration = request.headers["x-admin-key"];
  const bool is_for_administrators = route.access != Access::person && route.access != Access::tenant;
  if (is_for_administrators && !shown_to_administration.empty()) return check_administrator_key(administrator_key, shown_to_administration, call);
  ShownCredential shown = shown_by(request);
  if (shown.is_token()) {
    const Result<SignIn::Known> known = services.sign_in->use(shown.text);
    if (known) return admit(services, *known, shown.is_cookie, route, request, call);
    // Where no key is needed, a stale cookie forces no new sign-in.
    if (!shown.is_cookie || services.anonymous_tenant.empty()) return refusal(401, "invalid_session", known.error().message());
    shown = {};
  }
  if (route.access == Access::administrator) return check_administrator_key(administrator_key, {}, call);
  if (shown.text.empty() && services.anonymous_tenant.empty())
    return refusal_with_hint(401, "invalid_api_key", "Missing X-API-Key header",
                             "send an API key in that header, or log in");
  if (shown.text.empty()) {
    call.caller = {.key_id = {}, .tenant = services.anonymous_tenant, .name = {}, .rights = tenancy::Rights::all()};
    return check_right(services, route, call);
  }
  std::optional<tenancy::Caller> caller = services.directory.caller_of(shown.text, services.clock.date());
  if (!caller)
    return refusal_with_hint(
        401, "invalid_api_key", "Invalid API key",
        "check that the key is complete, was issued by this server, and has not expired or been revoked");
  call.caller = std::move(*caller);
  return check_right(services, route, call);
}

}  // namespace varpulis::server
