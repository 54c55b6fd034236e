#include "os/sandbox.h"

#include "os/posix/system.h"

namespace varpulis::os {

bool enter_sandbox(const SandboxLimits& limits) {
  close_descriptors_above(STDERR_FILENO);
  return limit_memory_and_lifetime(limits.memory_bytes) && set_limit(RLIMIT_CPU, limits.cpu_seconds) &&
         set_limit(RLIMIT_FSIZE, 0) && set_limit(RLIMIT_CORE, 0) && set_limit(RLIMIT_NOFILE, limits.open_files) &&
         deny_network_and_processes();
}

}  // namespace varpulis::os
