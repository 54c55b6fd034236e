#pragma once
// Trust in a certificate authority by its fingerprint. The server sends the authority with its own certificate.
#include <string>
#include <string_view>

#include <openssl/types.h>

namespace varpulis::net {

/// `sha256:` and the fingerprint in lowercase hexadecimal digits; empty on failure.
[[nodiscard]] std::string certificate_pin(const ::X509* certificate);
/// Whether `text` is one or more pins, separated by commas.
[[nodiscard]] bool are_pins(std::string_view text);
/// Makes a client trust only these authorities. `pins` outlives the context.
void trust_pins(::SSL_CTX* context, std::string& pins);

}  // namespace varpulis::net
