#pragma once
#include "apps/varpulis/cli/command_table.h"

namespace varpulis::app {

[[nodiscard]] Command import_command();

}  // namespace varpulis::app
