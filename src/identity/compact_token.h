#pragma once
// Signed tokens in their compact form, HEADER.PAYLOAD.SIGNATURE (RFC 7515, section 7.1).
#include <string>
#include <string_view>

#include "base/result.h"
#include "identity/untrusted_json.h"

namespace varpulis::identity {

inline constexpr std::size_t token_bytes_max = 32 * 1024;  // some providers list hundreds of groups

/// A token taken apart. Nothing in it counts before a key has checked the signature.
struct CompactToken {
  std::string algorithm;         // what it says; the key decides
  std::string key_id;            // may be empty
  std::string_view signed_part;  // of the text that was parsed
  std::string payload;
  std::string signature;

  /// Errors: too long, other than three parts in base64url, a header that is no object, no signature (`none`), demands that we do not know
  /// (`crit`), a kind of token that is none of identity.
  [[nodiscard]] static Result<CompactToken> parse(std::string_view text);
};

/// A token with this payload, signed by HMAC with SHA-256 (HS256).
[[nodiscard]] std::string signed_token(std::string_view payload, std::string_view secret);
/// Whether HS256 and this secret have signed it, and the header says so too.
[[nodiscard]] Result<void> check_signature(const CompactToken& token, std::string_view secret);

/// Whether the token counts now: `exp` and `iat` have to be there, `nbf` may. Clocks may differ by a minute about when it begins.
[[nodiscard]] Result<void> check_times(const UntrustedJson& claims, std::chrono::sys_seconds now);

}  // namespace varpulis::identity
