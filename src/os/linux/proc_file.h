#pragma once
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string_view>

namespace varpulis::os {

/// The number at that index among words; 0 if there is none.
inline std::uint64_t number_at(std::string_view words, int index) {
  for (; index > 0; --index) words.remove_prefix(std::min(words.find(' '), words.size() - 1) + 1);
  std::uint64_t number = 0;
  std::from_chars(words.data(), words.data() + words.size(), number);
  return number;
}

}  // namespace varpulis::os
