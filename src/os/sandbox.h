#pragma once
#include <cstdint>

namespace varpulis::os {

struct SandboxLimits {
  std::uint64_t memory_bytes = 0, cpu_seconds = 0, open_files = 0;
};
/// Closes all files but the standard streams. From then on this process cannot open connections, start programs or
/// write to files, and it dies with its parent. False: the system cannot enforce that, so run nothing untrusted.
/// Windows limits neither connections nor open files.
[[nodiscard]] bool enter_sandbox(const SandboxLimits& limits);

}  // namespace varpulis::os
