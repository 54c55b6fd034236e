#pragma once
// The text of operators in statistics. Servers sample those continuously, and a large rule set has megabytes of it.
#include "plan/plan.h"

namespace varpulis::engine {

/// By stage rank and operator. If the texts exceed 1 MiB together, long ones become `name(...)`.
[[nodiscard]] std::vector<std::vector<std::string>> operator_labels(const plan::Plan& plan);

}  // namespace varpulis::engine
