#pragma once
#include <string>

namespace varpulis::os {

/// How many threads of this process can run at once, within its CPU affinity, quota and memory limits. At least 1.
/// `root` precedes the paths of system files, for tests.
[[nodiscard]] std::size_t available_processors(const std::string& root = "");

}  // namespace varpulis::os
