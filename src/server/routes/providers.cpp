// `/auth/oidc`, `/auth/github`: a browser goes to a provider, and comes back with the user's identity.
#include "server/request_text.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/session_cookie.h"

namespace varpulis::server {
namespace {

constexpr std::string_view attempt_cookie = "varpulis_sign_in";
constexpr std::chrono::seconds attempt_lifetime = std::chrono::minutes(10);

/// Lax: the browser comes from the provider's site when it has to show it.
std::string set_attempt_cookie(std::string_view method, std::string_view value, std::chrono::seconds lifetime) {
  return fmt::format("Set-Cookie: {}={}; Path=/auth/{}; HttpOnly; Secure; SameSite=Lax; Max-Age={}\r\n", attempt_cookie, value, method, lifetime.count());
}

/// Null: there is none, and the call was refused.
identity::SignInProvider* provider_of(const Services& services, const Call& call, std::string_view method) {
  identity::SignInProvider* const provider = services.providers->find(method);
  if (provider == nullptr) {
    call.refuse(503, "unavailable",
                method == "oidc"
                    ? "OpenID Connect login is not configured. Hint: start the server with --oidc-issuer and "
                      "--oidc-client-id"
                    : "GitHub login is not configured. Hint: start the server with --github-client-id and "
                      "--github-client-secret");
  }
  return provider;
}

void refuse_sign_in(const Call& call, const Error& error) {
  if (error.code() == ErrorCode::permission_denied) return call.refuse(401, "sign_in_refused", error.message());
  call.refuse(502, "provider_error", error.message());
}

void go(const Services& services, const CallPtr& call, std::string_view method) {
  identity::SignInProvider* const provider = provider_of(services, *call, method);
  if (provider == nullptr) return;
  provider->start([call, method](const Result<identity::SignInStart>& start) {
    if (!start) return refuse_sign_in(*call, start.error());
    call->answer(303, "{}", fmt::format("Location: {}\r\n{}", start->address, set_attempt_cookie(method, start->cookie, attempt_lifetime)));
  });
}

void come_back(Services& services, const CallPtr& call, std::string_view method) {
  identity::SignInProvider* const provider = provider_of(services, *call, method);
  if (provider == nullptr) return;
  provider->finish(call->query_text, cookie_of(call->cookies, attempt_cookie), [&services, call, method](const Result<identity::ExternalUser>& external) {
    if (!external) return refuse_sign_in(*call, external.error());
    const bool is_taken = services.work.try_add(call->peer, [&services, call, method, external = *external] {
      const Result<SignIn::SignedIn> signed_in = services.sign_in->as(external, method);
      if (!signed_in) return refuse_sign_in(*call, signed_in.error());
      tenancy::AuditEntry entry = entry_of(*call, "login", {});
      entry.actor = signed_in->user->name;
      services.audit.add(std::move(entry), [call, method, token = signed_in->token] {
        call->answer(
            303, "{}",
            fmt::format("Location: /\r\n{}{}", set_session_cookie(token.reveal()), set_attempt_cookie(method, {}, {})));
      });
    });
    if (!is_taken)
      call->refuse(503, "unavailable", "the server is busy. Hint: log in again in a few seconds", "Retry-After: 1\r\n");
  });
}

}  // namespace

void go_to_oidc(Services& services, const CallPtr& call) { go(services, call, "oidc"); }
void come_from_oidc(Services& services, const CallPtr& call) { come_back(services, call, "oidc"); }
void go_to_github(Services& services, const CallPtr& call) { go(services, call, "github"); }
void come_from_github(Services& services, const CallPtr& call) { come_back(services, call, "github"); }

}  // namespace varpulis::server
