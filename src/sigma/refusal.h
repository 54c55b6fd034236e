#pragma once
// How the translation refuses input, and the bound on how far input can expand.
#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"

namespace varpulis::sigma {

/// "<fault>. Hint: <hint>", where `{}` in the fault stands for the beginning of `value`.
Error refusal(std::string_view fault, std::string_view value, std::string_view hint);

/// Replaces control characters, including line breaks, with spaces.
[[nodiscard]] std::string single_line(std::string_view text);

/// Aliases, modifiers, conditions and pipelines multiply their input. Each charges what it copies.
class Budget {
 public:
  static constexpr std::size_t bytes_max = 8U << 20U;
  static constexpr std::size_t object_bytes = 64;  // added to each charge, so that empty values count

  Result<void> charge(std::size_t bytes);

 private:
  std::size_t used_ = 0;
};

}  // namespace varpulis::sigma
