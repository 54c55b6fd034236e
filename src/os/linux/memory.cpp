#include "os/memory.h"

#include <fstream>

#include <malloc.h>
#include <sys/mman.h>

#include "os/posix/native.h"

namespace varpulis::os {
namespace {

/// A container may see its own group as the topmost one, under whatever name /proc gives.
std::uint64_t least_upwards(const std::string& top, std::string group, std::string_view file) {
  std::uint64_t least = UINT64_MAX;
  for (;; group.erase(group.rfind('/'))) {
    // Where there is no limit, version 2 says `max`.
    if (std::uint64_t bytes = 0; std::ifstream(fmt::format("{}{}/{}", top, group, file)) >> bytes)
      least = std::min(least, bytes);
    if (group.find('/') == std::string::npos) return least;
  }
}

}  // namespace

std::uint64_t memory_limit(const std::string& root) {
  std::uint64_t least = physical_memory();
  const std::string top = root + "/sys/fs/cgroup";
  std::ifstream groups(root + "/proc/self/cgroup");
  // number:controllers:group
  for (std::string line; std::getline(groups, line);) {
    const std::size_t first = line.find(':'), second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string controllers = line.substr(first + 1, second - first - 1), group = line.substr(second + 1);
    if (controllers.empty())
      least = std::min({least, least_upwards(top, group, "memory.max"), least_upwards(top, group, "memory.high")});
    else if (controllers == "memory")
      least = std::min(least, least_upwards(top + "/memory", group, "memory.limit_in_bytes"));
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

std::size_t find_last(std::string_view text, char byte) {
  const auto* const found = static_cast<const char*>(::memrchr(text.data(), byte, text.size()));
  return found == nullptr ? std::string_view::npos : static_cast<std::size_t>(found - text.data());
}

}  // namespace varpulis::os
