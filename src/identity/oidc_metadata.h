#pragma once
// What a provider publishes about itself (OpenID Connect Discovery 1.0).
#include <string>
#include <string_view>

#include "identity/untrusted_json.h"

namespace varpulis::identity {

struct OidcMetadata {
  std::string authorization;  // addresses
  std::string token;
  std::string keys;
  std::string user_info;                 // may be empty
  bool takes_secret_in_header = true;    // otherwise with the other fields
  bool names_itself_in_answers = false;  // RFC 9207

  /// Where the document is.
  [[nodiscard]] static std::string address(std::string_view issuer);
  /// Errors: it is about another issuer, an address is missing or in the clear.
  [[nodiscard]] static Result<OidcMetadata> read(const UntrustedJson& document, std::string_view issuer);
};

}  // namespace varpulis::identity
