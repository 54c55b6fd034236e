#include "os/memory.h"

#include <fstream>
#include <memory>

#include <malloc.h>
#include <sys/mman.h>

#include "os/free_memory.h"
#include "os/linux/control_groups.h"
#include "os/posix/native.h"

namespace varpulis::os {
namespace {

std::uint64_t limit_of_group(const std::string& group) {
  std::uint64_t least = UINT64_MAX;
  for (const char* const file : {"/memory.max", "/memory.high", "/memory.limit_in_bytes"}) {
    // Where there is no limit, version 2 says `max`.
    if (std::uint64_t bytes = 0; std::ifstream(group + file) >> bytes) least = std::min(least, bytes);
  }
  return least;
}

/// In a file whose lines begin with a name and a number.
std::optional<std::uint64_t> named_number(const std::string& path, std::string_view wanted) {
  std::ifstream file(path);
  std::string name, rest;
  for (std::uint64_t number = 0; file >> name >> number; std::getline(file, rest)) {
    if (name == wanted) return number;
  }
  return std::nullopt;
}

/// Without the file cache, which the kernel reclaims before it kills a process.
std::optional<std::uint64_t> usage_of_group(const std::string& group) {
  std::uint64_t used = 0;
  const bool is_version_2 = static_cast<bool>(std::ifstream(group + "/memory.current") >> used);
  if (!is_version_2 && !(std::ifstream(group + "/memory.usage_in_bytes") >> used)) return std::nullopt;
  const std::string prefix = is_version_2 ? "" : "total_";
  for (const char* const cache : {"active_file", "inactive_file"})
    used -= std::min(used, named_number(group + "/memory.stat", prefix + cache).value_or(0));
  return used;
}

}  // namespace

std::uint64_t memory_limit(const std::string& root) {
  std::uint64_t least = physical_memory();
  for (const std::string& group : control_groups(root, "memory")) least = std::min(least, limit_of_group(group));
  return least;
}

std::optional<std::uint64_t> free_memory(const std::string& root) {
  std::optional<std::uint64_t> least = named_number(root + "/proc/meminfo", "MemAvailable:");
  if (least) *least *= 1024;
  for (const std::string& group : control_groups(root, "memory")) {
    const std::uint64_t limit = limit_of_group(group);
    if (limit >= physical_memory()) continue;
    if (const std::optional<std::uint64_t> used = usage_of_group(group))
      least = std::min(least.value_or(UINT64_MAX), limit - std::min(limit, *used));
  }
  return least;
}

void keep_freed_memory([[maybe_unused]] int block_bytes_max) {
#ifdef __GLIBC__
  ::mallopt(M_MMAP_THRESHOLD, block_bytes_max);
  ::mallopt(M_TRIM_THRESHOLD, 64 << 20);
#endif
}

void prefer_huge_pages(void* memory, std::size_t bytes) { ::madvise(memory, bytes, MADV_HUGEPAGE); }

void discard_pages(void* memory, std::size_t bytes) {
  const auto page = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  if (std::align(page, page, memory, bytes) != nullptr) ::madvise(memory, bytes / page * page, MADV_DONTNEED);
}

std::size_t find_last(std::string_view text, char byte) {
  const auto* const found = static_cast<const char*>(::memrchr(text.data(), byte, text.size()));
  return found == nullptr ? std::string_view::npos : static_cast<std::size_t>(found - text.data());
}

}  // namespace varpulis::os
