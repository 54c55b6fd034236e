#pragma once
#include <string_view>

#include "base/result.h"
#include "plan/plan.h"

namespace varpulis::plan {

/// Checks that the program can run as partitioned tasks and one merging task. A `partition_key` that is not empty must
/// be a key of the tasks. The error names the operator that prevents it, and a rewrite.
[[nodiscard]] Result<void> check_task_split(const Plan& plan, std::string_view partition_key);

}  // namespace varpulis::plan
