#pragma once
#include <string>

namespace varpulis::app {

/// 32 hexadecimal digits that cannot be guessed.
[[nodiscard]] std::string random_text();

}  // namespace varpulis::app
