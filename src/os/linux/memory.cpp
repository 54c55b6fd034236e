#include "os/memory.h"

#include <fstream>
#include <memory>

#include <malloc.h>
#include <sys/mman.h>

#include "os/linux/control_groups.h"
#include "os/posix/native.h"

namespace varpulis::os {

std::uint64_t memory_limit(const std::string& root) {
  std::uint64_t least = physical_memory();
  for (const std::string& group : control_groups(root, "memory")) {
    for (const char* const file : {"/memory.max", "/memory.high", "/memory.limit_in_bytes"}) {
      // Where there is no limit, version 2 says `max`.
      if (std::uint64_t bytes = 0; std::ifstream(group + file) >> bytes) least = std::min(least, bytes);
    }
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
