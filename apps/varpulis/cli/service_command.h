#pragma once
#include "apps/varpulis/cli/command_table.h"

namespace varpulis::app {

/// Only Windows lists it.
[[nodiscard]] Command service_command();

}  // namespace varpulis::app
