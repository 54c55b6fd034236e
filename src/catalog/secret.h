#pragma once
// What of a connector's parameters is secret, so that it is never printed, stored or recorded.
#include <string>
#include <string_view>
#include <vector>

#include "catalog/connector.h"

namespace varpulis::catalog {

/// The characters [begin, end) of a text.
struct SecretPart {
  std::size_t begin = 0, end = 0;
  friend bool operator==(const SecretPart&, const SecretPart&) = default;
};

/// The secret parts of a parameter's value, in order: all of it, the password in an address, a header with credentials.
/// `${env:...}` and `${file:...}` only say where a secret is. `type` may be null.
[[nodiscard]] std::vector<SecretPart> secret_parts(const ConnectorDescriptor* type, std::string_view parameter, std::string_view value);

/// The value with `***` in their place.
[[nodiscard]] std::string without_secrets(const ConnectorDescriptor* type, std::string_view parameter, std::string_view value);

}  // namespace varpulis::catalog
