#pragma once
#include <cstdint>
#include <string>

#include "os/file.h"

namespace varpulis::os {

/// The bytes that an unprivileged process can still write to the file system of `path`.
[[nodiscard]] Attempt<std::uint64_t> available_bytes(const std::string& path);

}  // namespace varpulis::os
