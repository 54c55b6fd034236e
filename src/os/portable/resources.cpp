#include "os/resources.h"

#include <thread>

#include "base/time.h"
#include "os/free_memory.h"
#include "os/memory.h"
#include "os/posix/native.h"
#include "os/processors.h"

namespace varpulis::os {

std::optional<std::size_t> raise_open_file_limit() {
  constexpr rlim_t always_allowed = 10'240;  // macOS reports no hard limit, but may reject more than this
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return std::nullopt;
  files.rlim_cur = std::max(files.rlim_cur, std::min(files.rlim_max, always_allowed));
  ::setrlimit(RLIMIT_NOFILE, &files);
  return static_cast<std::size_t>(::getdtablesize());
}

// As POSIX specifies, this clock advances while a Mac sleeps.
std::int64_t time_since_boot() {
  timespec time{};
  ::clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * ns_per_s + time.tv_nsec;
}

std::size_t available_processors(const std::string& /*root*/) {
  return std::max(std::thread::hardware_concurrency(), 1U);
}

std::uint64_t memory_limit(const std::string& /*root*/) { return physical_memory(); }
std::optional<std::uint64_t> free_memory(const std::string& /*root*/) { return std::nullopt; }
void keep_freed_memory(int /*block_bytes_max*/) {}
void discard_pages(void* /*memory*/, std::size_t /*bytes*/) {}
void prefer_huge_pages(void* /*memory*/, std::size_t /*bytes*/) {}
std::size_t find_last(std::string_view text, char byte) { return text.rfind(byte); }

}  // namespace varpulis::os
