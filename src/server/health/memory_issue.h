#pragma once
// The health issue of a pipeline that is near a memory limit.
#include "hosting/memory_pressure.h"
#include "server/health/issue.h"

namespace varpulis::server {

[[nodiscard]] HealthIssue memory_issue(const hosting::MemoryPressure& pressure);

}  // namespace varpulis::server
