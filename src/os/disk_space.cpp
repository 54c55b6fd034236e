#include "os/disk_space.h"

#include <filesystem>

namespace varpulis::os {

Attempt<std::uint64_t> available_bytes(const std::string& path) {
  constexpr std::uintmax_t unknown = UINTMAX_MAX;
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(path, error);
  // libc++ reports a count of zero as unknown.
  return {.value = space.available == unknown && space.capacity != unknown ? 0 : space.available, .error = error};
}

}  // namespace varpulis::os
