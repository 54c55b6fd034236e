#include "identity/id_token.h"

#include "identity/compact_token.h"
#include "net/credentials.h"

namespace varpulis::identity {
namespace {

constexpr std::size_t subject_bytes_max = 255;

Error refused(std::string why) { return {ErrorCode::permission_denied, std::move(why)}; }

Result<void> check(const UntrustedJson& claims, const IdTokenExpectation& expected) {
  VARPULIS_TRY(const std::string issuer, claims.text("iss"));
  if (issuer != expected.issuer)
    return refused(
        fmt::format("the token was issued by `{}`, expected `{}`. Hint: check --oidc-issuer", issuer, expected.issuer));
  VARPULIS_TRY(const std::vector<std::string> audience, claims.texts("aud"));
  if (std::find(audience.begin(), audience.end(), expected.client_id) == audience.end())
    return refused(
        "the token is for another application: "
        "`aud` does not contain this server's client id. Hint: check --oidc-client-id");
  const bool is_shared = audience.size() > 1;
  if ((is_shared || claims.has("azp")) && claims.text_if_any("azp") != expected.client_id)
    return refused(
        "the token was issued to another "
        "application: `azp` is not this server's client id. Hint: check --oidc-client-id");
  VARPULIS_TRY(const std::string nonce, claims.text("nonce"));
  if (!net::is_same_secret(nonce, expected.nonce))
    return refused("the token's `nonce` does not match this login attempt. Hint: log in again");
  VARPULIS_TRY(const std::string subject, claims.text("sub"));
  if (subject.empty() || subject.size() > subject_bytes_max)
    return refused(
        fmt::format("the token's `sub` must be 1 to {} bytes long, got {}. "
                    "Hint: check the identity provider's subject claim",
                    subject_bytes_max, subject.size()));
  return check_times(claims, expected.now);
}

}  // namespace

Result<UntrustedJson> checked_id_token(std::string_view token, const KeySet& keys, const IdTokenExpectation& expected) {
  VARPULIS_TRY(UntrustedJson claims, keys.payload_of(token));
  const Result<void> checked = check(claims, expected);
  if (checked) return claims;
  const std::string& why = checked.error().message();
  return refused(checked.error().code() == ErrorCode::permission_denied
                     ? why
                     : fmt::format("invalid ID token: {}. Hint: check the claims that "
                                   "the identity provider issues",
                                   why));
}

}  // namespace varpulis::identity
