#pragma once
#include <string>
#include <vector>

#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// Runs another command of the program, and gives all that it prints.
[[nodiscard]] std::string print_of(const std::vector<std::string>& arguments, const Session& session);

}  // namespace varpulis::app
