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
  if (text.size() > token_bytes_max) return refused(fmt::format("the token has more than {} bytes", token_bytes_max));
  const std::size_t first = text.find('.'), last = text.rfind('.');
  if (first == last || text.find('.', first + 1) != last) return refused("the token does not have three parts");
  std::optional<std::string> header = from_base64(text.substr(0, first), base64_url);
  std::optional<std::string> payload = from_base64(text.substr(first + 1, last - first - 1), base64_url);
  std::optional<std::string> signature = from_base64(text.substr(last + 1), base64_url);
  if (!header || !payload || !signature) return refused("the token is not written in base64url");
  const Result<UntrustedJson> fields = UntrustedJson::parse(*header);
  if (!fields) return refused(fmt::format("the token's header cannot be read: {}", fields.error().message()));
  CompactToken token{.algorithm = fields->text_if_any("alg"), .key_id = fields->text_if_any("kid"), .signed_part = text.substr(0, last), .payload = std::move(*payload),
                     .signature = std::move(*signature)};
  if (token.algorithm.empty()) return refused("the token's header names no algorithm");
  if (token.signature.empty() || token.algorithm == "none") return refused("the token is not signed");
  if (fields->has("crit")) return refused("the token's header demands what Varpulis does not know (`crit`)");
  if (fields->has("typ") && !is_plain_token(fields->text_if_any("typ"))) return refused("the token is for another purpose: its `typ` is not JWT");
  return token;
}

std::string signed_token(std::string_view payload, std::string_view secret) {
  std::string token =
      to_base64(json_text({{"alg", "HS256"}, {"typ", "JWT"}}), base64_url) + "." + to_base64(payload, base64_url);
  const std::string signature = to_base64(hmac(token, secret), base64_url);
  return token + "." + signature;
}

Result<void> check_signature(const CompactToken& token, std::string_view secret) {
  if (token.algorithm != "HS256") return refused(fmt::format("the token says that it was signed by {}, and ours are by HS256", token.algorithm));
  if (!net::is_same_secret(token.signature, hmac(token.signed_part, secret))) return refused("the token was not signed by this server, or was changed");
  return {};
}

Result<void> check_times(const UntrustedJson& claims, std::chrono::sys_seconds now) {
  constexpr std::chrono::seconds leeway{60};
  const Result<std::chrono::sys_seconds> expires = claims.date("exp"), issued = claims.date("iat");
  const Result<std::chrono::sys_seconds> begins = claims.has("nbf") ? claims.date("nbf") : std::chrono::sys_seconds{};
  for (const auto* date : {&expires, &issued, &begins}) {
    if (!*date) return refused(fmt::format("the token does not say when it counts: {}", date->error().message()));
  }
  if (now >= *expires) return refused("the token has expired: sign in again");
  if (now + leeway < *issued) return refused("the token is from the future: one of the clocks is wrong");
  if (now + leeway < *begins) return refused("the token does not count yet");
  return {};
}

}  // namespace varpulis::identity
