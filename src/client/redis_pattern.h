#pragma once
// Patterns of Redis for channels: `*`, `?`, `[a-z]`, `[^a]` and `\` before a character that stands for itself.
#include <string_view>

namespace varpulis::client {

[[nodiscard]] constexpr bool is_redis_pattern(std::string_view channel) { return channel.find_first_of("*?[\\") != std::string_view::npos; }

/// Whether the character is in the set behind `[`, which is taken off `pattern` with its `]`.
[[nodiscard]] constexpr bool take_redis_set(std::string_view& pattern, char character) {
  const bool is_negated = pattern.starts_with('^');
  if (is_negated) pattern.remove_prefix(1);
  bool is_in = false;
  while (!pattern.empty() && pattern.front() != ']') {
    if (pattern.front() == '\\' && pattern.size() > 1) pattern.remove_prefix(1);
    char first = pattern.front(), last = first;
    pattern.remove_prefix(1);
    if (pattern.size() > 1 && pattern.front() == '-') {
      last = pattern[1];
      pattern.remove_prefix(2);
    }
    if (first > last) {
      const char greater = first;
      first = last;
      last = greater;
    }
    is_in = is_in || (first <= character && character <= last);
  }
  if (!pattern.empty()) pattern.remove_prefix(1);
  return is_in != is_negated;
}

/// Whether messages under `channel` come to subscribers of `pattern`.
[[nodiscard]] constexpr bool matches_redis_pattern(std::string_view pattern, std::string_view channel) {
  // Where the last `*` was, and how much it stands for: if the rest does not match, it is one character more.
  std::string_view star_pattern, star_channel;
  bool has_star = false;
  while (true) {
    if (pattern.starts_with('*')) {
      pattern.remove_prefix(1);
      star_pattern = pattern;
      star_channel = channel;
      has_star = true;
      continue;
    }
    if (channel.empty() && pattern.empty()) return true;
    std::string_view rest = pattern;
    bool is_equal = !channel.empty() && !pattern.empty();
    if (is_equal) {
      const char character = channel.front();
      char wanted = rest.front();
      rest.remove_prefix(1);
      if (wanted == '[') {
        is_equal = take_redis_set(rest, character);
      } else if (wanted != '?') {
        if (wanted == '\\' && !rest.empty()) {
          wanted = rest.front();
          rest.remove_prefix(1);
        }
        is_equal = wanted == character;
      }
    }
    if (is_equal) {
      pattern = rest;
      channel.remove_prefix(1);
      continue;
    }
    if (!has_star || star_channel.empty()) return false;
    star_channel.remove_prefix(1);
    pattern = star_pattern;
    channel = star_channel;
  }
}

}  // namespace varpulis::client
