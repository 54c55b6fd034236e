#include "os/resources.h"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/time.h"
#include "os/linux/proc_file.h"
#include "os/text_file.h"
#include "os/thread.h"

namespace varpulis::os {

std::optional<std::size_t> raise_open_file_limit() {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return std::nullopt;
  const rlimit all{.rlim_cur = files.rlim_max, .rlim_max = files.rlim_max};
  return ::setrlimit(RLIMIT_NOFILE, &all) == 0 ? all.rlim_cur : files.rlim_cur;
}

std::int64_t time_since_boot() {
  timespec time{};
  ::clock_gettime(CLOCK_BOOTTIME, &time);
  return time.tv_sec * ns_per_s + time.tv_nsec;
}

bool pin_thread(std::thread& thread, std::span<const std::int64_t> cores) {
  cpu_set_t wanted{};
  for (const std::int64_t core : cores) {
    if (core >= 0 && core < CPU_SETSIZE) CPU_SET(static_cast<std::size_t>(core), &wanted);
  }
  return ::pthread_setaffinity_np(thread.native_handle(), sizeof wanted, &wanted) == 0;
}

// On Linux the nice value belongs to the thread.
void lower_thread_priority() { ::setpriority(PRIO_PROCESS, 0, 10); }

ThreadId thread_id() { return ThreadId{::gettid()}; }

std::optional<std::uint64_t> page_faults(ThreadId thread) {
  constexpr int minor_faults = 8;  // words after the name, see proc(5)
  const Result<std::string> line = read_file(fmt::format("/proc/self/task/{}/stat", static_cast<std::int64_t>(thread)));
  if (!line) return std::nullopt;
  return number_at(std::string_view(*line).substr(line->rfind(')') + 1), minor_faults);
}

}  // namespace varpulis::os
