#pragma once
#include "engine/compile.h"

namespace varpulis::c_api {

/// `usage` in the report of varpulis_compile. Requires a plan.
[[nodiscard]] std::string field_usage_json(const engine::Compilation& compilation);

}  // namespace varpulis::c_api
