#pragma once
// The keys of a provider (JWKS, RFC 7517, section 5), and what they have signed.
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "identity/public_key.h"

namespace varpulis::identity {

class KeySet {
 public:
  /// Keys that we cannot use stay in it with the reason, for a token that names them. Errors: no such document, more than 100 keys.
  [[nodiscard]] static Result<KeySet> parse(std::string_view document);

  /// The payload of a token that one of the keys has signed, with the algorithm for which that key is. Errors: not_found for the name of
  /// a key that is not among them (the provider may have new ones), permission_denied for everything else.
  [[nodiscard]] Result<UntrustedJson> payload_of(std::string_view token) const;

 private:
  struct Entry {
    std::string id;  // may be empty
    Result<PublicKey> key;
  };
  std::vector<Entry> entries_;
};

}  // namespace varpulis::identity
