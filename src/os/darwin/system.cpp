#include "os/posix/system.h"

#include <climits>

#include <crt_externs.h>
#include <mach-o/dyld.h>
#include <mach/mach.h>
#include <malloc/malloc.h>

#include "os/memory.h"
#include "os/process.h"

// Deprecated, but the only sandbox for a program without an application bundle. Zig does not ship <sandbox.h>.
extern "C" int sandbox_init(const char* profile, std::uint64_t flags, char** error);

namespace varpulis::os {
namespace {

std::optional<task_vm_info_data_t> task_memory() {
  task_vm_info_data_t info{};
  mach_msg_type_number_t count = TASK_VM_INFO_REV1_COUNT;
  const kern_return_t result =
      ::task_info(mach_task_self(), TASK_VM_INFO, reinterpret_cast<task_info_t>(&info), &count);
  return result == KERN_SUCCESS ? std::optional(info) : std::nullopt;
}

}  // namespace

// fsync() leaves the data in the drive's cache, so it serves only where F_FULLFSYNC does not apply: pipes, devices
// and some network file systems.
std::error_code File::sync() const {
  if (retry_interrupted([this] { return ::fcntl(descriptor(*this), F_FULLFSYNC); }) >= 0) return {};
  const bool applies = errno != ENOTSUP && errno != ENOTTY && errno != EINVAL && errno != ENODEV && errno != EBADF;
  return applies ? last_error() : error_of(::fsync(descriptor(*this)));
}

std::error_code File::sync_data() const { return sync(); }

timespec modification_time(const struct stat& native) { return native.st_mtimespec; }
char** native_environment() { return *::_NSGetEnviron(); }

std::string invoked_executable() {
  char path[4 * PATH_MAX] = {};
  std::uint32_t size = sizeof path;
  return ::_NSGetExecutablePath(path, &size) == 0 ? path : "";
}

ProcessUsage memory_usage() {
  const auto info = task_memory();
  if (!info) return {};
  return {.resident_bytes = std::uint64_t{info->resident_size},
          .virtual_bytes = std::uint64_t{info->virtual_size},
          .peak_resident_bytes = std::uint64_t{info->resident_size_peak}};
}

std::optional<std::uint64_t> private_memory_bytes() {
  const auto info = task_memory();
  return info ? std::optional(std::uint64_t{info->phys_footprint}) : std::nullopt;
}

void release_freed_memory() { ::malloc_zone_pressure_relief(nullptr, 0); }

bool has_arm_crc32() { return true; }  // all Apple silicon has it

bool deny_network_and_processes() {
  constexpr const char* profile =
      "(version 1) (allow default) (deny network*) (deny file-write*) (deny process-exec) "
      "(deny process-fork) (deny signal) (allow signal (target self))";
  char* error = nullptr;
  return ::sandbox_init(profile, 0, &error) == 0;
}

}  // namespace varpulis::os
