#include "os/processors.h"

#include <algorithm>
#include <fstream>
#include <thread>

#include <sched.h>
#include <sys/resource.h>

#include "os/linux/control_groups.h"
#include "os/memory.h"

namespace varpulis::os {

std::size_t available_processors(const std::string& root) {
  cpu_set_t allowed{};
  std::int64_t count = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0
                           ? std::int64_t{CPU_COUNT(&allowed)}
                           : std::int64_t{std::thread::hardware_concurrency()};
  for (const std::string& group : control_groups(root, "cpu")) {
    // Without a limit, the quota is `max` in version 2 and -1 in version 1.
    std::int64_t quota = 0, period = 0;
    if (!(std::ifstream(group + "/cpu.max") >> quota >> period)) {
      std::ifstream(group + "/cpu.cfs_quota_us") >> quota;
      std::ifstream(group + "/cpu.cfs_period_us") >> period;
    }
    if (quota > 0 && period > 0) count = std::min(count, (quota - 1) / period + 1);
  }
  // A thread holds buffers, and the allocator reserves much more address space for it. Most must remain for state.
  constexpr std::uint64_t memory_per_thread = 128U << 20U, addresses_per_thread = 512U << 20U;
  std::uint64_t usable = std::min(static_cast<std::uint64_t>(count), memory_limit(root) / memory_per_thread);
  if (rlimit addresses{}; ::getrlimit(RLIMIT_AS, &addresses) == 0)
    usable = std::min<std::uint64_t>(usable, addresses.rlim_cur / addresses_per_thread);
  return std::max<std::size_t>(usable, 1);
}

}  // namespace varpulis::os
