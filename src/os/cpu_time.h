#pragma once
#include <cstdint>
#include <optional>

namespace varpulis::os {

/// The CPU time of the calling thread in nanoseconds, if the system measures it precisely.
[[nodiscard]] std::optional<std::int64_t> thread_cpu_time();

}  // namespace varpulis::os
