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
  if (keys.size() > keys_max) return Error(ErrorCode::limit_exceeded, fmt::format("it has {} keys, more than {}", keys.size(), keys_max));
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
  if (named.empty()) return Error(ErrorCode::not_found, fmt::format("the provider has no key `{}`, with which the token was signed", token.key_id));
  if (token.key_id.empty() && named.size() > 1) return refused("the token does not name its key, and the provider has several");
  std::string why;
  for (const Entry* entry : named) {
    if (!entry->key) {
      why = fmt::format("the token's key `{}` cannot be used: {}", entry->id, entry->key.error().message());
    } else if (entry->key->algorithm() != token.algorithm) {
      why = fmt::format("the token says that it was signed by {}, and its key is for {}", token.algorithm, entry->key->algorithm());
    } else if (!entry->key->has_signed(token.signed_part, token.signature)) {
      why = "the token was not signed by the provider, or was changed";
    } else {
      Result<UntrustedJson> payload = UntrustedJson::parse(token.payload);
      return payload ? std::move(payload) : refused(fmt::format("the token's payload cannot be read: {}", payload.error().message()));
    }
  }
  return refused(std::move(why));
}

}  // namespace varpulis::identity
