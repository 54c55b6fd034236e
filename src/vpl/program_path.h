#pragma once
#include <string_view>

namespace varpulis::vpl {

/// Whether the name suggests a program. Its language depends only on its text.
[[nodiscard]] inline bool is_program_path(std::string_view path) {
  return path.ends_with(".vpl") || path.ends_with(".sql");
}

}  // namespace varpulis::vpl
