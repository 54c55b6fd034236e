#include "apps/varpulis/cli/known_secrets.h"

#include <algorithm>

#include "base/base64.h"

namespace varpulis::app {
namespace {

using Alphabet = Base64Form::Alphabet;

bool is_base64(char c) { return is_base64_digit(c, Alphabet::standard) || is_base64_digit(c, Alphabet::url); }

/// The digits that a text sets alone, where `before` bytes of a group of three stand before it.
std::string inner_digits(std::string_view text, std::size_t before, Alphabet alphabet) {
  constexpr std::size_t digit_bits = 6;
  const std::size_t begin = (8 * before + digit_bits - 1) / digit_bits, end = 8 * (before + text.size()) / digit_bits;
  return to_base64(std::string(before, ' ').append(text), {.alphabet = alphabet}).substr(begin, end - begin);
}

}  // namespace

void KnownSecrets::add(std::string_view secret) {
  const MutexLock lock(mutex_);
  if (secret.size() < bytes_min || std::ranges::find(secrets_, secret) != secrets_.end()) return;
  secrets_.emplace_back(secret);
  std::ranges::stable_sort(secrets_, std::greater{}, &std::string::size);
  for (const std::size_t before : {0U, 1U, 2U}) {
    const std::string inner = inner_digits(secret, before, Alphabet::standard);
    encoded_.push_back(inner);
    if (std::string other = inner_digits(secret, before, Alphabet::url); other != inner)
      encoded_.push_back(std::move(other));
  }
}

bool KnownSecrets::empty() const {
  const MutexLock lock(mutex_);
  return secrets_.empty();
}

std::string KnownSecrets::hidden(std::string_view text) const {
  const MutexLock lock(mutex_);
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
