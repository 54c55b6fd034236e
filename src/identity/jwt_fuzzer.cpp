// The input has up to four lines: claims, a token header, a key set and a compact token. The harness signs the first
// two, because no mutation would pass a signature check.
#include <openssl/bn.h>
#include <openssl/sha.h>

#include <algorithm>
#include <array>

#include "base/assert.h"
#include "base/base64.h"
#include "identity/compact_token.h"
#include "identity/id_token.h"
#include "identity/token.h"

namespace varpulis::identity {
namespace {

constexpr std::chrono::sys_seconds now{std::chrono::seconds(1'800'000'010)};
constexpr std::string_view secret = "0123456789abcdef0123456789abcdef";
constexpr IdTokenExpectation expected{
    .issuer = "https://login.example.com", .client_id = "varpulis", .nonce = "n1", .now = now};
/// The generator of P-256, whose private key is 1.
constexpr std::string_view provider_keys = R"({"keys": [{"kty": "EC", "crv": "P-256", "kid": "k1",
    "x": "axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY", "y": "T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"}]})";

/// OpenSSL's ECDSA signatures are random. With 1 as both key and nonce, r is the generator's x and s is digest + r.
std::string sign_es256(const std::string& text) {
  constexpr int number_bytes = 32;
  std::array<unsigned char, 2 * number_bytes> bytes{};
  ::SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), bytes.data());
  BIGNUM *r = nullptr, *order = nullptr, *s = ::BN_bin2bn(bytes.data(), number_bytes, nullptr);
  ::BN_hex2bn(&r, "6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296");
  ::BN_hex2bn(&order, "ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551");
  ::BN_mod_add_quick(s, s, r, order);
  ::BN_bn2binpad(r, bytes.data(), number_bytes);
  ::BN_bn2binpad(s, bytes.data() + number_bytes, number_bytes);
  for (BIGNUM* const number : {r, order, s}) ::BN_free(number);
  return text + "." + to_base64({reinterpret_cast<const char*>(bytes.data()), bytes.size()}, base64_url);
}

std::string with_flipped_bit(std::string token, std::size_t at) {
  token[at % token.size()] ^= 1;
  return token;
}

void check_own_token(std::string_view payload, std::size_t damage_at) {
  const TokenSigner signer = TokenSigner::with(secret).value();
  const std::string token = signed_token(payload, secret);
  const Result<CompactToken> parts = CompactToken::parse(token);
  VARPULIS_ASSERT(parts.ok() == (token.size() <= token_bytes_max));
  VARPULIS_ASSERT(!parts || (parts->payload == payload && check_signature(*parts, secret).ok()));
  const Result<TokenClaims> claims = signer.check(token, now);
  if (!claims) return;
  VARPULIS_ASSERT(now < claims->expires && !signer.check(token, claims->expires));
  VARPULIS_ASSERT(!signer.check(with_flipped_bit(token, damage_at), now));
  const std::string again = signer.sign(*claims);
  VARPULIS_ASSERT(again.size() > token_bytes_max || signer.sign(signer.check(again, now).value()) == again);
}

void check_id_token(const std::string& token, std::size_t damage_at) {
  static const KeySet keys = KeySet::parse(provider_keys).value();
  const Result<CompactToken> parts = CompactToken::parse(token);
  const bool names_key = parts && parts->algorithm == "ES256" && (parts->key_id.empty() || parts->key_id == "k1");
  VARPULIS_ASSERT(keys.payload_of(token).ok() == (names_key && UntrustedJson::parse(parts->payload).ok()));
  const Result<UntrustedJson> claims = checked_id_token(token, keys, expected);
  if (!claims) return;
  VARPULIS_ASSERT(claims->text_if_any("iss") == expected.issuer && claims->text_if_any("nonce") == expected.nonce);
  VARPULIS_ASSERT(std::ranges::count(claims->texts("aud").value(), expected.client_id) > 0);
  VARPULIS_ASSERT(now < claims->date("exp").value() && !claims->text_if_any("sub").empty());
  VARPULIS_ASSERT(!checked_id_token(with_flipped_bit(token, damage_at), keys, expected));
}

void check_given_token(std::string_view token, const Result<KeySet>& keys) {
  const Result<CompactToken> parts = CompactToken::parse(token);
  // A signature has only one spelling.
  if (parts) VARPULIS_ASSERT(std::string(parts->signed_part) + "." + to_base64(parts->signature, base64_url) == token);
  if (!keys) return;
  const Result<UntrustedJson> claims = checked_id_token(token, *keys, expected);
  if (claims) VARPULIS_ASSERT(parts && (parts->algorithm == "RS256" || parts->algorithm == "ES256"));
  else VARPULIS_ASSERT(claims.error().message().find_first_of("\r\n") == std::string::npos);  // it is logged
}

void check_tokens(std::string_view input) {
  const std::size_t damage_at = input.size() * 31;
  const auto take_line = [&input] {
    const std::string_view line = input.substr(0, input.find('\n'));
    input.remove_prefix(std::min(input.size(), line.size() + 1));
    return line;
  };
  const std::string_view claims = take_line(), header = take_line();
  const Result<KeySet> keys = KeySet::parse(take_line());
  const std::string id_token = sign_es256(to_base64(header, base64_url) + "." + to_base64(claims, base64_url));
  check_own_token(claims, damage_at);
  check_id_token(id_token, damage_at);
  check_given_token(id_token, keys);
  check_given_token(take_line(), keys);
}

}  // namespace
}  // namespace varpulis::identity

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  varpulis::identity::check_tokens({reinterpret_cast<const char*>(bytes), size});
  return 0;
}
