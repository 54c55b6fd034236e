#include "identity/public_key.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>

#include "base/base64.h"

namespace varpulis::identity {
namespace {

constexpr std::string_view rs256 = "RS256", es256 = "ES256";
constexpr int modulus_bits_min = 2048, modulus_bits_max = 8192;
constexpr int exponent_bits_max = 64;  // a long one makes every check slow
constexpr std::size_t coordinate_bytes = 32;

template <auto release>
struct Released {
  void operator()(auto* object) const { release(object); }
};
using Number = std::unique_ptr<BIGNUM, Released<::BN_free>>;
using ParameterList = std::unique_ptr<OSSL_PARAM_BLD, Released<::OSSL_PARAM_BLD_free>>;
using Parameters = std::unique_ptr<OSSL_PARAM, Released<::OSSL_PARAM_free>>;
using KeyContext = std::unique_ptr<EVP_PKEY_CTX, Released<::EVP_PKEY_CTX_free>>;
using DigestContext = std::unique_ptr<EVP_MD_CTX, Released<::EVP_MD_CTX_free>>;
using CurveSignature = std::unique_ptr<ECDSA_SIG, Released<::ECDSA_SIG_free>>;

const unsigned char* bytes(std::string_view text) { return reinterpret_cast<const unsigned char*>(text.data()); }
Number number(std::string_view text) { return Number(::BN_bin2bn(bytes(text), static_cast<int>(text.size()), nullptr)); }

Error wrong(std::string why) { return {ErrorCode::unsupported, std::move(why)}; }

Result<std::string> bytes_of(const UntrustedJson& key, std::string_view name) {
  VARPULIS_TRY(const std::string text, key.text(name));
  std::optional<std::string> bytes = from_base64(text, base64_url);
  if (!bytes) return wrong(fmt::format("`{}` is not valid base64url", name));
  return std::move(*bytes);
}

std::shared_ptr<void> made_key(const char* kind, OSSL_PARAM* parameters) {
  const KeyContext context(::EVP_PKEY_CTX_new_from_name(nullptr, kind, nullptr));
  EVP_PKEY* key = nullptr;
  const bool is_made = context && ::EVP_PKEY_fromdata_init(context.get()) == 1 && ::EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters) == 1;
  if (!is_made) {
    ::ERR_clear_error();  // connections of this thread look there too
    return nullptr;
  }
  return {key, [](void* held) { ::EVP_PKEY_free(static_cast<EVP_PKEY*>(held)); }};
}

Result<std::shared_ptr<void>> rsa_key(const UntrustedJson& key) {
  VARPULIS_TRY(const std::string modulus_bytes, bytes_of(key, "n"));
  VARPULIS_TRY(const std::string exponent_bytes, bytes_of(key, "e"));
  if (modulus_bytes.size() * 8 > modulus_bits_max || exponent_bytes.size() * 8 > exponent_bits_max)
    return wrong("the RSA modulus or exponent is too large");
  const Number modulus = number(modulus_bytes), exponent = number(exponent_bytes);
  if (::BN_num_bits(modulus.get()) < modulus_bits_min)
    return wrong(fmt::format("the RSA key has {} bits, but at least {} are required", ::BN_num_bits(modulus.get()),
                             modulus_bits_min));
  if (::BN_is_odd(exponent.get()) == 0 || ::BN_is_one(exponent.get()) == 1) return wrong("invalid RSA exponent");
  const ParameterList list(::OSSL_PARAM_BLD_new());
  ::OSSL_PARAM_BLD_push_BN(list.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
  ::OSSL_PARAM_BLD_push_BN(list.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
  const Parameters parameters(::OSSL_PARAM_BLD_to_param(list.get()));
  std::shared_ptr<void> made = made_key("RSA", parameters.get());
  if (!made) return wrong("invalid RSA key");
  return made;
}

Result<std::shared_ptr<void>> curve_key(const UntrustedJson& key) {
  VARPULIS_TRY(const std::string curve, key.text("crv"));
  if (curve != "P-256") return wrong(fmt::format("unsupported curve {}, expected P-256", curve));
  VARPULIS_TRY(const std::string x, bytes_of(key, "x"));
  VARPULIS_TRY(const std::string y, bytes_of(key, "y"));
  if (x.size() != coordinate_bytes || y.size() != coordinate_bytes)
    return wrong("the coordinates `x` and `y` are not 32 bytes each");
  std::string group = "prime256v1", point = "\x04" + x + y;  // not compressed
  OSSL_PARAM parameters[] = {::OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, group.data(), group.size()),
                             ::OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size()), ::OSSL_PARAM_construct_end()};
  std::shared_ptr<void> made = made_key("EC", parameters);
  if (!made) return wrong("the point is not on the curve");
  return made;
}

/// Tokens have the two numbers of a signature one behind the other, OpenSSL wants them in DER. Empty: it has another length.
std::string der_signature(std::string_view signature) {
  if (signature.size() != 2 * coordinate_bytes) return {};
  const CurveSignature both(::ECDSA_SIG_new());
  Number r = number(signature.substr(0, coordinate_bytes)), s = number(signature.substr(coordinate_bytes));
  if (::ECDSA_SIG_set0(both.get(), r.get(), s.get()) != 1) return {};
  static_cast<void>(r.release());  // they belong to it now
  static_cast<void>(s.release());
  std::string der(static_cast<std::size_t>(std::max(::i2d_ECDSA_SIG(both.get(), nullptr), 0)), '\0');
  auto* out = reinterpret_cast<unsigned char*>(der.data());
  ::i2d_ECDSA_SIG(both.get(), &out);
  return der;
}

}  // namespace

Result<PublicKey> PublicKey::read(const UntrustedJson& key) {
  VARPULIS_TRY(const std::string kind, key.text("kty"));
  if (kind != "RSA" && kind != "EC") return wrong(fmt::format("unsupported key type `{}`, expected RSA or EC", kind));
  const std::string_view algorithm = kind == "RSA" ? rs256 : es256;
  if (key.has("use") && key.text_if_any("use") != "sig") return wrong("the key's `use` is not `sig`");
  if (key.has("alg") && key.text_if_any("alg") != algorithm)
    return wrong(
        fmt::format("unsupported algorithm {}, expected RS256 for RSA or ES256 for EC", key.text_if_any("alg")));
  VARPULIS_TRY(std::shared_ptr<void> made, kind == "RSA" ? rsa_key(key) : curve_key(key));
  return PublicKey(algorithm, std::move(made));
}

bool PublicKey::has_signed(std::string_view message, std::string_view signature) const {
  const std::string der = algorithm_ == es256 ? der_signature(signature) : std::string();
  const std::string_view given = algorithm_ == es256 ? std::string_view(der) : signature;
  const DigestContext context(::EVP_MD_CTX_new());
  const bool is_right = !given.empty() && ::EVP_DigestVerifyInit(context.get(), nullptr, ::EVP_sha256(), nullptr, static_cast<EVP_PKEY*>(key_.get())) == 1 &&
                        ::EVP_DigestVerify(context.get(), bytes(given), given.size(), bytes(message), message.size()) == 1;
  ::ERR_clear_error();
  return is_right;
}

}  // namespace varpulis::identity
