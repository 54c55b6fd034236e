#pragma once
// Keeps a command from writing over what it reads.
#include <initializer_list>
#include <string>
#include <string_view>

#include "apps/varpulis/cli/command_line.h"

namespace varpulis::app {

/// Refuses `path`, to which `option` leads, if an argument or another option of the command names the same file.
[[nodiscard]] Result<void> check_not_read(const Invocation& invocation, std::string_view option,
                                          const std::string& path);

/// The same for the files that these options name.
[[nodiscard]] Result<void> check_not_read(const Invocation& invocation,
                                          std::initializer_list<std::string_view> options);

}  // namespace varpulis::app
