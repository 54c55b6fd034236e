#pragma once
#include <cstdint>
#include <string>

namespace varpulis::app {

/// How many bytes of memory the system lets this process have: the smallest limit of its cgroup and those above it, in
/// version 1 or 2, or what the machine has. `root` stands before /proc and /sys.
[[nodiscard]] std::uint64_t memory_of_machine(const std::string& root = {});

}  // namespace varpulis::app
