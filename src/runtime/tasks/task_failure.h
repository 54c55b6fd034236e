#pragma once
// The error of a partitioned program that has lost the state of a task, and can only recover from its checkpoint.
#include <cstdint>
#include <string_view>

#include "base/result.h"

namespace varpulis::runtime {

[[nodiscard]] Error task_failure(std::uint32_t task, const Error& cause);
/// Whether `message` contains that of task_failure(). Callers may have added context or changed the code.
[[nodiscard]] bool mentions_task_failure(std::string_view message);

}  // namespace varpulis::runtime
