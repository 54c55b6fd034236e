#pragma once
#include <string>

#include "base/result.h"

namespace varpulis::app {

/// docs/reference/api.md. Errors: this program was built without a server.
[[nodiscard]] Result<std::string> routes_reference();
/// What a coordinator gives at /api/v1/openapi.json. Errors: likewise.
[[nodiscard]] Result<std::string> openapi_reference();

}  // namespace varpulis::app
