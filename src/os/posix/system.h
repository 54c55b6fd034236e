#pragma once
// What POSIX has no interface for. The system.cpp of each Unix defines these functions, as well as File::sync(),
// File::sync_data(), invoked_executable(), private_memory_bytes(), release_freed_memory() and has_arm_crc32().
#include "os/posix/native.h"
#include "os/resources.h"

namespace varpulis::os {

timespec modification_time(const struct stat& native);
char** native_environment();
/// Sets only the fields that count bytes.
ProcessUsage memory_usage();
/// Irrevocably forbids connections, starting programs and signaling other processes. False: that is not enforced.
bool deny_network_and_processes();

}  // namespace varpulis::os
