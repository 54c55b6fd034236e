#pragma once
#include <string>

#include "base/result.h"

namespace varpulis::app {

/// docs/reference/api.md. Errors: this program was built without a server.
[[nodiscard]] Result<std::string> routes_reference();

}  // namespace varpulis::app
