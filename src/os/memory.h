#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace varpulis::os {

/// The physical memory, or the limit of this process's container if that is lower. Tests set `root`, which is
/// prepended to the paths of the system's files.
[[nodiscard]] std::uint64_t memory_limit(const std::string& root = {});

/// A hint to the allocator to keep freed blocks below that size. The columns of an epoch are freed together and
/// allocated again for the next one, and the system would have to clear every page again.
void keep_freed_memory(int block_bytes_max = 4 << 20);
/// A hint to the allocator to return free memory to the system.
void release_freed_memory();
/// A hint to back the range with huge pages.
void prefer_huge_pages(void* memory, std::size_t bytes);
/// A hint to return the whole pages of the range to the system. Their contents are undefined afterwards.
void discard_pages(void* memory, std::size_t bytes);

/// text.rfind(byte), vectorized where the C library offers that.
[[nodiscard]] std::size_t find_last(std::string_view text, char byte);

}  // namespace varpulis::os
