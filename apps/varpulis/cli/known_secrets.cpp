#include "apps/varpulis/cli/known_secrets.h"

#include <algorithm>

namespace varpulis::app {
namespace {

constexpr std::string_view base64_digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", address_digits = "-_";

bool is_base64(char c) { return base64_digits.find(c) != std::string_view::npos || address_digits.find(c) != std::string_view::npos; }

/// The digits that a text sets alone, where `before` bytes of a group of three stand before it.
std::string inner_digits(std::string_view text, std::size_t before) {
  constexpr std::size_t digit_bits = 6;
  const auto bit = [&](std::size_t at) { return static_cast<unsigned>(static_cast<unsigned char>(text[at / 8 - before])) >> (7 - at % 8) & 1U; };
  std::string inner;
  for (std::size_t at = (8 * before + digit_bits - 1) / digit_bits * digit_bits; at + digit_bits <= 8 * (before + text.size()); at += digit_bits) {
    unsigned digit = 0;
    for (std::size_t i = 0; i < digit_bits; ++i) digit = digit << 1U | bit(at + i);
    inner += base64_digits[digit];
  }
  return inner;
}

/// The same with the digits of base64 in addresses and tokens.
std::string for_addresses(std::string text) {
  std::ranges::replace(text, base64_digits[62], address_digits[0]);
  std::ranges::replace(text, base64_digits[63], address_digits[1]);
  return text;
}

}  // namespace

void KnownSecrets::add(std::string_view secret) {
  const std::lock_guard lock(mutex_);
  if (secret.size() < bytes_min || std::ranges::find(secrets_, secret) != secrets_.end()) return;
  secrets_.emplace_back(secret);
  std::ranges::stable_sort(secrets_, std::greater{}, &std::string::size);
  for (const std::size_t before : {0U, 1U, 2U}) {
    const std::string inner = inner_digits(secret, before);
    encoded_.push_back(inner);
    if (std::string other = for_addresses(inner); other != inner) encoded_.push_back(std::move(other));
  }
}

bool KnownSecrets::empty() const {
  const std::lock_guard lock(mutex_);
  return secrets_.empty();
}

std::string KnownSecrets::hidden(std::string_view text) const {
  const std::lock_guard lock(mutex_);
  std::string result(text);
  for (const std::string& secret : secrets_) {
    for (std::size_t at = result.find(secret); at != std::string::npos; at = result.find(secret, at + 3)) result.replace(at, secret.size(), "***");
  }
  for (const std::string& encoded : encoded_) {
    for (std::size_t at = result.find(encoded); at != std::string::npos; at = result.find(encoded, at + 3)) {
      // All of it goes: the rest would tell its neighbours, and how long it is.
      std::size_t end = at + encoded.size();
      while (end < result.size() && (is_base64(result[end]) || result[end] == '=')) ++end;
      while (at > 0 && is_base64(result[at - 1])) --at;
      result.replace(at, end - at, "***");
    }
  }
  return result;
}

}  // namespace varpulis::app
