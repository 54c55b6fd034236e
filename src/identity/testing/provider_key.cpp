#include "identity/testing/provider_key.h"

#include <openssl/ec.h>
#include <openssl/evp.h>

#include "base/base64.h"
#include "identity/untrusted_json.h"

namespace varpulis::identity::testing {
namespace {

constexpr std::size_t coordinate_bytes = 32;

unsigned char* bytes(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

}  // namespace

ProviderKey::ProviderKey(std::string id)
    : id_(std::move(id)), key_(EVP_EC_gen("P-256"), [](void* held) { ::EVP_PKEY_free(static_cast<EVP_PKEY*>(held)); }) {}

std::string ProviderKey::document() const {
  unsigned char* encoded = nullptr;
  const std::size_t size = ::EVP_PKEY_get1_encoded_public_key(static_cast<EVP_PKEY*>(key_.get()), &encoded);
  const std::string point(reinterpret_cast<const char*>(encoded), size);
  ::OPENSSL_free(encoded);
  return fmt::format(R"({{"keys": [{}]}})",
                     json_text({{"kty", "EC"},
                                {"crv", "P-256"},
                                {"kid", id_},
                                {"x", to_base64(point.substr(1, coordinate_bytes), base64_url)},
                                {"y", to_base64(point.substr(1 + coordinate_bytes), base64_url)}}));
}

std::string ProviderKey::sign(std::string_view payload) const {
  std::string token =
      to_base64(json_text({{"alg", "ES256"}, {"kid", id_}}), base64_url) + "." + to_base64(payload, base64_url);
  EVP_MD_CTX* const context = ::EVP_MD_CTX_new();
  std::string der(256, '\0');
  std::size_t size = der.size();
  ::EVP_DigestSignInit(context, nullptr, ::EVP_sha256(), nullptr, static_cast<EVP_PKEY*>(key_.get()));
  ::EVP_DigestSign(context, bytes(der), &size, bytes(token), token.size());
  ::EVP_MD_CTX_free(context);
  const unsigned char* at = bytes(der);
  ECDSA_SIG* const both = ::d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(size));
  std::string signature(2 * coordinate_bytes, '\0');
  ::BN_bn2binpad(::ECDSA_SIG_get0_r(both), bytes(signature), coordinate_bytes);
  ::BN_bn2binpad(::ECDSA_SIG_get0_s(both), bytes(signature) + coordinate_bytes, coordinate_bytes);
  ::ECDSA_SIG_free(both);
  return token + "." + to_base64(signature, base64_url);
}

}  // namespace varpulis::identity::testing
