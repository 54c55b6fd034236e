#include "identity/key_set.h"

#include "identity/compact_token.h"

namespace varpulis::identity {
namespace {

constexpr std::size_t keys_max = 100;

Error refused(std::string why) { return {ErrorCode::permission_denied, std::move(why)}; }

}  // namespace

Result<KeySet> KeySet::parse(std::string_view document) {
  VARPULIS_TRY(const UntrustedJson object, UntrustedJson::parse(document));
  VARPULIS_TRY(const std::vector<UntrustedJson> keys, object.objects("keys"));
  if (keys.size() > keys_max)
    return Error(
        ErrorCode::limit_exceeded,
        fmt::format(
            "the key set has {} keys, but the limit is {}. Hint: remove unused signing keys at the identity provider",
            keys.size(), keys_max));
  KeySet set;
  for (const UntrustedJson& key : keys)
    set.entries_.push_back({.id = key.text_if_any("kid"), .key = PublicKey::read(key)});
  return set;
}

Result<UntrustedJson> KeySet::payload_of(std::string_view text) const {
  VARPULIS_TRY(const CompactToken token, CompactToken::parse(text));
  std::vector<const Entry*> named;  // keys of different kinds may share a name
  for (const Entry& entry : entries_) {
    if (token.key_id.empty() ? entry.key.ok() : entry.id == token.key_id) named.push_back(&entry);
  }
  if (named.empty())
    return Error(ErrorCode::not_found,
                 fmt::format("the identity provider does not publish the token's signing key `{}`. Hint: "
                             "log in again, or check the provider's key set (JWKS)",
                             token.key_id));
  if (token.key_id.empty() && named.size() > 1)
    return refused(
        "the token has no key id (`kid`), and the identity provider has several keys. "
        "Hint: configure the provider to send `kid`");
  std::string why;
  for (const Entry* entry : named) {
    if (!entry->key) {
      why = fmt::format(
          "cannot use the token's signing key `{}`: {}. Hint: configure a valid RS256 or ES256 key at the identity "
          "provider",
          entry->id, entry->key.error().message());
    } else if (entry->key->algorithm() != token.algorithm) {
      why = fmt::format(
          "the token declares algorithm {}, but its key is for {}. Hint: check the identity provider's signing "
          "settings",
          token.algorithm, entry->key->algorithm());
    } else if (!entry->key->has_signed(token.signed_part, token.signature)) {
      why =
          "invalid token signature: the token was modified or was not issued by the identity provider. Hint: log in "
          "again";
    } else {
      Result<UntrustedJson> payload = UntrustedJson::parse(token.payload);
      return payload ? std::move(payload)
                     : refused(fmt::format("invalid token payload: {}. Hint: ask the administrator of the identity "
                                           "provider to correct the claims that it issues",
                                           payload.error().message()));
    }
  }
  return refused(std::move(why));
}

}  // namespace varpulis::identity
