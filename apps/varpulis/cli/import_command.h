#pragma once
#include "apps/varpulis/cli/command.h"

namespace varpulis::app {

[[nodiscard]] Command import_command();

}  // namespace varpulis::app
