#pragma once
#include <cstdint>
#include <string_view>

namespace varpulis::formats {

/// The name of a Linux system call on x86-64, i386 or AArch64; empty if unknown. `arch` is spelled as in audit records.
[[nodiscard]] std::string_view syscall_name(std::string_view arch, std::int64_t number);

}  // namespace varpulis::formats
