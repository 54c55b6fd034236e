#include "identity/token.h"

#include "identity/compact_token.h"

namespace varpulis::identity {
namespace {

std::int64_t seconds(std::chrono::sys_seconds date) { return date.time_since_epoch().count(); }

Result<TokenClaims> read(const UntrustedJson& claims) {
  TokenClaims read;
  const std::pair<std::string_view, std::string TokenClaims::*> texts[] = {
      {"sub", &TokenClaims::subject}, {"name", &TokenClaims::name}, {"email", &TokenClaims::email},           {"user_id", &TokenClaims::user_id},
      {"org_id", &TokenClaims::org_id}, {"role", &TokenClaims::role}, {"session_id", &TokenClaims::session_id}, {"auth_method", &TokenClaims::auth_method}};
  for (const auto& [name, member] : texts) {
    VARPULIS_TRY(read.*member, claims.text(name));
  }
  VARPULIS_TRY(read.issued, claims.date("iat"));
  VARPULIS_TRY(read.expires, claims.date("exp"));
  return read;
}

}  // namespace

Result<TokenSigner> TokenSigner::with(std::string_view secret) {
  if (secret.size() < token_secret_bytes_min) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the token signing secret has {} bytes, but at least {} are required. Hint: generate "
                             "one with `openssl rand -hex 32`",
                             secret.size(), token_secret_bytes_min));
  }
  return TokenSigner(Secret(secret));
}

std::string TokenSigner::sign(const TokenClaims& claims) const {
  return signed_token(json_text({{"sub", claims.subject},
                                 {"name", claims.name},
                                 {"email", claims.email},
                                 {"iat", seconds(claims.issued)},
                                 {"exp", seconds(claims.expires)},
                                 {"user_id", claims.user_id},
                                 {"org_id", claims.org_id},
                                 {"role", claims.role},
                                 {"session_id", claims.session_id},
                                 {"auth_method", claims.auth_method}}),
                      secret_.reveal());
}

Result<TokenClaims> TokenSigner::check(std::string_view text, std::chrono::sys_seconds now) const {
  VARPULIS_TRY(const CompactToken token, CompactToken::parse(text));
  VARPULIS_CHECK(check_signature(token, secret_.reveal()));
  Result<UntrustedJson> payload = UntrustedJson::parse(token.payload);
  if (!payload)
    return Error(ErrorCode::permission_denied,
                 fmt::format("invalid token payload: {}. Hint: log in again", payload.error().message()));
  VARPULIS_CHECK(check_times(*payload, now));
  Result<TokenClaims> claims = read(*payload);
  if (!claims)
    return Error(
        ErrorCode::permission_denied,
        fmt::format("the token is incompatible with this release: {}. Hint: log in again", claims.error().message()));
  return claims;
}

}  // namespace varpulis::identity
