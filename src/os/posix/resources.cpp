#include "os/resources.h"

#include <ctime>
#include <filesystem>

#include "base/time.h"
#include "os/cpu_time.h"
#include "os/posix/system.h"

namespace varpulis::os {
namespace {

double seconds_of(timeval time) { return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6; }

}  // namespace

ProcessUsage process_usage() {
  ProcessUsage usage = memory_usage();
  if (rusage used{}; ::getrusage(RUSAGE_SELF, &used) == 0)
    usage.cpu_seconds = seconds_of(used.ru_utime) + seconds_of(used.ru_stime);
  std::error_code error;
  const std::filesystem::directory_iterator files(descriptor_directory, error);
  if (!error) usage.open_files = static_cast<std::uint64_t>(std::distance(files, {}));
  return usage;
}

std::optional<std::int64_t> thread_cpu_time() {
  timespec time{};
  if (::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time) != 0) return std::nullopt;
  return time.tv_sec * ns_per_s + time.tv_nsec;
}

std::uint64_t physical_memory() {
  const long pages = ::sysconf(_SC_PHYS_PAGES), page_bytes = ::sysconf(_SC_PAGESIZE);
  return pages > 0 ? static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(page_bytes) : UINT64_MAX;
}

}  // namespace varpulis::os
