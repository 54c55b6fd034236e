#include "identity/compact_token.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/base64.h"
#include "net/credentials.h"

namespace varpulis::identity {
namespace {

Error refused(std::string why) { return {ErrorCode::permission_denied, std::move(why)}; }

std::string hmac(std::string_view text, std::string_view secret) {
  std::string digest(EVP_MAX_MD_SIZE, '\0');
  unsigned size = 0;
  ::HMAC(::EVP_sha256(), secret.data(), static_cast<int>(secret.size()), reinterpret_cast<const unsigned char*>(text.data()), text.size(),
         reinterpret_cast<unsigned char*>(digest.data()), &size);
  digest.resize(size);
  return digest;
}

/// Media types may be written in any case, with `application/` or without.
bool is_plain_token(std::string_view type) {
  std::string lower(type);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c;
  return lower.empty() || lower == "jwt" || lower == "application/jwt";
}

}  // namespace

Result<CompactToken> CompactToken::parse(std::string_view text) {
  if (text.size() > token_bytes_max)
    return refused(
        fmt::format("the token exceeds {} bytes. Hint: log in again; if an identity provider issued "
                    "the token, reduce its claims",
                    token_bytes_max));
  const std::size_t first = text.find('.'), last = text.rfind('.');
  if (first == last || text.find('.', first + 1) != last)
    return refused(
        "malformed token: expected three parts separated by dots. Hint: send the "
        "complete token, or log in again");
  std::optional<std::string> header = from_base64(text.substr(0, first), base64_url);
  std::optional<std::string> payload = from_base64(text.substr(first + 1, last - first - 1), base64_url);
  std::optional<std::string> signature = from_base64(text.substr(last + 1), base64_url);
  if (!header || !payload || !signature)
    return refused("malformed token: invalid base64url. Hint: send the token unchanged, or log in again");
  const Result<UntrustedJson> fields = UntrustedJson::parse(*header);
  if (!fields) return refused(fmt::format("invalid token header: {}. Hint: log in again", fields.error().message()));
  CompactToken token{.algorithm = fields->text_if_any("alg"), .key_id = fields->text_if_any("kid"), .signed_part = text.substr(0, last), .payload = std::move(*payload),
                     .signature = std::move(*signature)};
  if (token.algorithm.empty()) return refused("the token header has no `alg`. Hint: log in again");
  if (token.signature.empty() || token.algorithm == "none")
    return refused("the token is not signed. Hint: log in to get a signed token");
  if (fields->has("crit"))
    return refused(
        "the token header requires unsupported extensions (`crit`). Hint: configure the issuer not to use them");
  if (fields->has("typ") && !is_plain_token(fields->text_if_any("typ")))
    return refused(
        "wrong token type: `typ` is not JWT. Hint: use the token "
        "returned at login");
  return token;
}

std::string signed_token(std::string_view payload, std::string_view secret) {
  std::string token =
      to_base64(json_text({{"alg", "HS256"}, {"typ", "JWT"}}), base64_url) + "." + to_base64(payload, base64_url);
  const std::string signature = to_base64(hmac(token, secret), base64_url);
  return token + "." + signature;
}

Result<void> check_signature(const CompactToken& token, std::string_view secret) {
  if (token.algorithm != "HS256")
    return refused(
        fmt::format("the token is signed with {}, but this server uses HS256. Hint: use a token from "
                    "/auth/login",
                    token.algorithm));
  if (!net::is_same_secret(token.signature, hmac(token.signed_part, secret)))
    return refused(
        "invalid token signature: the token was modified or "
        "was not issued by this server. Hint: log in again");
  return {};
}

Result<void> check_times(const UntrustedJson& claims, std::chrono::sys_seconds now) {
  constexpr std::chrono::seconds leeway{60};
  const Result<std::chrono::sys_seconds> expires = claims.date("exp"), issued = claims.date("iat");
  const Result<std::chrono::sys_seconds> begins = claims.has("nbf") ? claims.date("nbf") : std::chrono::sys_seconds{};
  for (const auto* date : {&expires, &issued, &begins}) {
    if (!*date)
      return refused(
          fmt::format("the token has an invalid validity period: {}. Hint: configure the issuer to send `exp`, `iat` "
                      "and the optional `nbf` as seconds since 1970",
                      date->error().message()));
  }
  if (now >= *expires) return refused("the token has expired. Hint: log in again");
  if (now + leeway < *issued)
    return refused(
        "the token's issue time is in the future. Hint: synchronize the clocks of the server and the issuer");
  if (now + leeway < *begins)
    return refused("the token is not valid yet (`nbf`). Hint: synchronize the clocks of the server and the issuer");
  return {};
}

}  // namespace varpulis::identity
