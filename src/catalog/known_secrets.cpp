#include "catalog/known_secrets.h"

#include <algorithm>
#include <optional>

#include "base/base64.h"
#include "catalog/secret.h"

namespace varpulis::catalog {
namespace {

using Alphabet = Base64Form::Alphabet;

bool is_base64(char c) { return is_base64_digit(c, Alphabet::standard) || is_base64_digit(c, Alphabet::url); }

/// The digits that a text sets alone, where `before` bytes of a group of three stand before it.
std::string inner_digits(std::string_view text, std::size_t before, Alphabet alphabet) {
  constexpr std::size_t digit_bits = 6;
  const std::size_t begin = (8 * before + digit_bits - 1) / digit_bits, end = 8 * (before + text.size()) / digit_bits;
  return to_base64(std::string(before, ' ').append(text), {.alphabet = alphabet}).substr(begin, end - begin);
}

/// The first place from `from` on that has `secret`, or some bytes of its beginning and then the `...` of an excerpt.
std::optional<SecretPart> find_secret(std::string_view text, std::string_view secret, std::size_t from) {
  constexpr std::size_t cut_bytes_min = 4;
  const std::string_view beginning = secret.substr(0, cut_bytes_min);
  for (std::size_t at = text.find(beginning, from); at != std::string_view::npos; at = text.find(beginning, at + 1)) {
    const auto same = static_cast<std::size_t>(std::ranges::mismatch(secret, text.substr(at)).in1 - secret.begin());
    if (same == secret.size()) return SecretPart{.begin = at, .end = at + same};
    // The secret itself may go on with a dot.
    if (const std::size_t dots = text.rfind("...", at + same);
        dots != std::string_view::npos && dots >= at + cut_bytes_min)
      return SecretPart{.begin = at, .end = dots};
  }
  return std::nullopt;
}

}  // namespace

void KnownSecrets::add(std::string_view secret) {
  // Of the value of a header, servers mostly repeat the credentials alone.
  for (const std::string_view scheme : {"Bearer ", "bearer ", "Basic ", "Token ", "token ", "ApiKey "}) {
    if (secret.starts_with(scheme) && secret.size() >= scheme.size() + bytes_min) secret.remove_prefix(scheme.size());
  }
  const MutexLock lock(mutex_);
  if (secret.size() < bytes_min || std::ranges::find(secrets_, secret, &Secret::reveal) != secrets_.end()) return;
  secrets_.emplace_back(secret);
  std::ranges::stable_sort(secrets_, std::greater{}, [](const Secret& each) { return each.reveal().size(); });
  for (const std::size_t before : {0U, 1U, 2U}) {
    const Secret inner(inner_digits(secret, before, Alphabet::standard));
    encoded_.push_back(inner);
    if (Secret other(inner_digits(secret, before, Alphabet::url)); other != inner) encoded_.push_back(std::move(other));
  }
}

void KnownSecrets::add(const ConnectorDescriptor* type, const ConnectorSettings& settings) {
  for (const auto& [name, value] : settings.parameters) {
    if (value.kind() != data::Kind::text) continue;
    const std::string_view text = value.as_text();
    for (const SecretPart& part : secret_parts(type, name, text)) add(text.substr(part.begin, part.end - part.begin));
  }
}

bool KnownSecrets::empty() const {
  const MutexLock lock(mutex_);
  return secrets_.empty();
}

std::string KnownSecrets::hidden(std::string_view text) const {
  const MutexLock lock(mutex_);
  std::string result(text);
  for (const Secret& each : secrets_) {
    const std::string_view secret = each.reveal();
    for (auto part = find_secret(result, secret, 0); part; part = find_secret(result, secret, part->begin + 3))
      result.replace(part->begin, part->end - part->begin, "***");
  }
  for (const Secret& each : encoded_) {
    const std::string_view encoded = each.reveal();
    for (auto part = find_secret(result, encoded, 0); part; part = find_secret(result, encoded, part->begin + 3)) {
      // All of it goes: the rest would tell its neighbours, and how long it is.
      auto& [at, end] = *part;
      while (end < result.size() && (is_base64(result[end]) || result[end] == '=')) ++end;
      while (at > 0 && is_base64(result[at - 1])) --at;
      result.replace(at, end - at, "***");
    }
  }
  return result;
}

}  // namespace varpulis::catalog
