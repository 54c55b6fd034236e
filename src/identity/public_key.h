#pragma once
// Keys with which providers sign, as they publish them (JSON Web Key, RFC 7517).
#include <memory>
#include <string_view>

#include "base/result.h"
#include "identity/untrusted_json.h"

namespace varpulis::identity {

/// Copies share the key.
class PublicKey {
 public:
  /// RSA of 2,048 to 8,192 bits, or an elliptic curve, P-256. Errors: other kinds, a point that is not on the curve, numbers that are none.
  [[nodiscard]] static Result<PublicKey> read(const UntrustedJson& key);

  /// The only algorithm for which the key stands, whatever a token says: `RS256` or `ES256`.
  [[nodiscard]] std::string_view algorithm() const { return algorithm_; }
  [[nodiscard]] bool has_signed(std::string_view message, std::string_view signature) const;

 private:
  PublicKey(std::string_view algorithm, std::shared_ptr<void> key) : algorithm_(algorithm), key_(std::move(key)) {}
  std::string_view algorithm_;  // a constant
  std::shared_ptr<void> key_;   // EVP_PKEY
};

}  // namespace varpulis::identity
