#pragma once
#include <string>

namespace varpulis::codec {

/// Waits until no other writer holds an open file, and keeps others out until unlock_file(), or until it is closed.
/// False: the path has another file by now, or none. Where a file cannot be locked, no writer is kept out.
[[nodiscard]] bool lock_file(int descriptor, const std::string& path);
void unlock_file(int descriptor);

}  // namespace varpulis::codec
