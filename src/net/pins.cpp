#include "net/pins.h"

#include <openssl/sha.h>
#include <openssl/ssl.h>

namespace varpulis::net {
namespace {

constexpr std::string_view pin_prefix = "sha256:";

/// The pin only selects the trust anchor; the chain is then verified as usual.
int verify_with_pins(::X509_STORE_CTX* check, void* pins) {
  STACK_OF(X509)* const sent = ::X509_STORE_CTX_get0_untrusted(check);
  for (int i = 0; i < sk_X509_num(sent); ++i) {
    ::X509* const each = sk_X509_value(sent, i);
    const std::string pin = certificate_pin(each);
    if (!pin.empty() && static_cast<const std::string*>(pins)->find(pin) != std::string::npos)
      ::X509_STORE_add_cert(::X509_STORE_CTX_get0_store(check), each);
  }
  return ::X509_verify_cert(check) == 1 ? 1 : 0;
}

}  // namespace

std::string certificate_pin(const ::X509* certificate) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  if (::X509_digest(certificate, ::EVP_sha256(), digest.data(), nullptr) != 1) return {};
  return fmt::format("{}{:02x}", pin_prefix, fmt::join(digest, ""));
}

bool are_pins(std::string_view text) {
  for (;;) {
    const std::string_view pin = text.substr(0, text.find(','));
    if (!pin.starts_with(pin_prefix) || pin.size() != pin_prefix.size() + 2 * SHA256_DIGEST_LENGTH ||
        pin.find_first_not_of("0123456789abcdef", pin_prefix.size()) != std::string_view::npos)
      return false;
    if (pin.size() == text.size()) return true;
    text.remove_prefix(pin.size() + 1);
  }
}

void trust_pins(::SSL_CTX* context, std::string& pins) {
  ::SSL_CTX_set_cert_verify_callback(context, &verify_with_pins, &pins);
}

}  // namespace varpulis::net
