#pragma once
// What OpenID Connect and GitHub have in common: OAuth 2.0 with a code (RFC 6749, section 4.1) and PKCE (RFC 7636).
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "base/secret.h"
#include "identity/pending_sign_ins.h"
#include "identity/untrusted_json.h"
#include "identity/web_requests.h"

namespace varpulis::identity {

using FormFields = std::initializer_list<std::pair<std::string_view, std::string_view>>;

/// application/x-www-form-urlencoded, which is how queries are written too.
[[nodiscard]] std::string form_text(FormFields fields);

/// `code_challenge` for a verifier, by the method S256.
[[nodiscard]] std::string code_challenge(std::string_view verifier);

/// Where we are known to a provider, and as which client.
struct ClientSettings {
  std::string client_id;
  Secret client_secret;  // empty: none
  std::string callback;       // the address of ours to which the provider sends the browser back
};

/// The address at which the browser asks for a code. `more`: further fields.
[[nodiscard]] std::string authorization_address(std::string_view endpoint, const ClientSettings& client, const PendingSignIn& attempt, std::string_view scope, FormFields more = {});

/// With what the browser has come back.
struct Callback {
  std::string code, state;
  std::string issuer;   // the provider that answered (RFC 9207); may be empty
  std::string refusal;  // of the provider; empty: there is a code

  /// Errors: too long, a field twice, no state, neither code nor refusal.
  [[nodiscard]] static Result<Callback> parse(std::string_view query);
};

/// The attempt to which it belongs. Errors: those of PendingSignIns::take(), the provider's refusal.
[[nodiscard]] Result<PendingSignIn> attempt_of(const Callback& callback, std::string_view cookie, PendingSignIns& pending, std::chrono::sys_seconds now);

/// The request that turns the code into a token. `in_header`: the client's secret goes there, otherwise with the other fields.
[[nodiscard]] WebRequest token_request(std::string_view endpoint, const ClientSettings& client, const PendingSignIn& attempt, std::string_view code, bool in_header);

/// The object in a provider's answer. `asked` is what it was asked for, in words. Errors: none came, the provider tells of an error.
[[nodiscard]] Result<UntrustedJson> object_in(const Result<WebRequests::Answer>& answer, std::string_view asked);

}  // namespace varpulis::identity
