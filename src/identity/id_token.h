#pragma once
// What a provider says about a user who has signed in there (OpenID Connect Core 1.0, section 3.1.3.7).
#include <chrono>
#include <string>
#include <string_view>

#include "identity/key_set.h"

namespace varpulis::identity {

struct IdTokenExpectation {
  std::string_view issuer;     // `iss`
  std::string_view client_id;  // `aud`, and `azp` where there is one
  std::string_view nonce;      // that of this attempt
  std::chrono::sys_seconds now;
};

/// The claims of a token that is the provider's, for us, for this attempt, and counts now. Errors as for KeySet::payload_of().
[[nodiscard]] Result<UntrustedJson> checked_id_token(std::string_view token, const KeySet& keys,
                                                     const IdTokenExpectation& expected);

}  // namespace varpulis::identity
