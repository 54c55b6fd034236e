#pragma once
#include <cstdint>
#include <optional>
#include <string>

namespace varpulis::os {

/// The bytes that this process can still use before one of its cgroups or the host runs out of memory. The file cache
/// counts as free. None: the system does not report it. `root` precedes the paths of system files, for tests.
[[nodiscard]] std::optional<std::uint64_t> free_memory(const std::string& root = {});

}  // namespace varpulis::os
