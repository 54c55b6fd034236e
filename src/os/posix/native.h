#pragma once
// Private to the back ends for Unix systems.
#include <cerrno>
#include <set>

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mutex.h"
#include "os/file.h"

namespace varpulis::os {

inline std::error_code last_error() { return {errno, std::generic_category()}; }
/// For the result of a call that sets errno.
inline std::error_code error_of(ssize_t result) { return result < 0 ? last_error() : std::error_code(); }
inline Attempt<File> adopt(int opened) { return {File(File::Handle{opened}), error_of(opened)}; }
inline int descriptor(const File& file) { return static_cast<int>(file.handle()); }

auto retry_interrupted(const auto& call) {
  for (;;) {
    if (const auto result = call(); result >= 0 || errno != EINTR) return result;
  }
}

bool set_limit(auto resource, rlim_t most) {
  const rlimit both{.rlim_cur = most, .rlim_max = most};
  return ::setrlimit(resource, &both) == 0;
}

FileStatus portable_status(const struct stat& native);
std::uint64_t physical_memory();
/// For errno.
Error pipe_error();
/// Holding it delays spawning, so that no child inherits a descriptor before it is marked close-on-exec.
Mutex& spawn_mutex();
inline constexpr int exit_not_started = 127;

// linux/ and portable/ each define the rest.

/// Opens a directory only to look up names in it.
extern const int search_only_flag;
/// Has an entry for each open file of this process.
extern const char* const descriptor_directory;
/// Like poll(), for either POLLIN or POLLOUT.
int poll_file(const File& file, short events, int timeout_ms);

struct Pipe {
  File reader, writer;
};
Result<Pipe> make_pipe();
/// Like fork(), but the child is killed when this process ends. If that cannot be arranged, it exits at once.
pid_t fork_supervised();
/// Safe after fork().
void close_descriptors_above(unsigned last_kept);
/// This process fails beyond that much memory, and ends with its parent. False: the limit is not enforced.
bool limit_memory_and_lifetime(std::uint64_t memory_bytes);

/// The temporary and deprecated ones of this host, as 32 hexadecimal digits.
std::set<std::string> unstable_ipv6_addresses();

}  // namespace varpulis::os
