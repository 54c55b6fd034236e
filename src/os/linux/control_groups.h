#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::os {

/// The directories of the cgroups, of version 1 and 2, whose `controller` limits this process.
[[nodiscard]] std::vector<std::string> control_groups(const std::string& root, std::string_view controller);

}  // namespace varpulis::os
