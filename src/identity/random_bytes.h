#pragma once
#include <functional>
#include <string>

#include "base/base64.h"

namespace varpulis::identity {

/// Gives that many bytes that cannot be guessed. The program hands it in.
using RandomBytes = std::function<std::string(std::size_t count)>;

/// Letters, digits, `-` and `_`, 43 of them, that cannot be guessed.
[[nodiscard]] inline std::string unguessable_name(const RandomBytes& random) {
  return to_base64(random(32), base64_url);
}

}  // namespace varpulis::identity
