#pragma once
// The tokens that this server gives to signed-in users (JSON Web Tokens, RFC 7519).
#include <chrono>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"

namespace varpulis::identity {

struct TokenClaims {
  std::string subject;      // the name by which the user signs in
  std::string name, email;  // may be empty
  std::string user_id;
  std::string org_id;  // may be empty
  std::string role;
  std::string session_id;   // see Sessions: the token counts as long as its session
  std::string auth_method;  // `local`, `oidc`, `github`
  std::chrono::sys_seconds issued, expires;
};

inline constexpr std::size_t token_secret_bytes_min = 32;  // as many as the signature has (RFC 7518, section 3.2)

/// Signs tokens, and checks its own signatures.
class TokenSigner {
 public:
  /// Errors: a secret that is too short.
  [[nodiscard]] static Result<TokenSigner> with(std::string_view secret);

  [[nodiscard]] std::string sign(const TokenClaims& claims) const;
  /// Errors: anything that this server would not have signed, and what has expired.
  [[nodiscard]] Result<TokenClaims> check(std::string_view token, std::chrono::sys_seconds now) const;

 private:
  explicit TokenSigner(Secret secret) : secret_(std::move(secret)) {}
  Secret secret_;
};

}  // namespace varpulis::identity
