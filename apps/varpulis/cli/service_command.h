#pragma once
#include "apps/varpulis/cli/command.h"

namespace varpulis::app {

/// Only Windows lists it.
[[nodiscard]] Command service_command();

}  // namespace varpulis::app
