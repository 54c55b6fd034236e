#include "os/posix/native.h"

#include <csignal>
#include <filesystem>
#include <fstream>
#include <utility>

#include <dirent.h>
#include <fcntl.h>
#include <linux/if_addr.h>
#include <poll.h>
#include <sys/prctl.h>

#include "os/linux/proc_file.h"
#include "os/process.h"

namespace varpulis::os {
namespace {

/// Avoids a call for each possible descriptor, of which a container may allow a billion. Does not allocate, so it is
/// safe after fork(). False: the list is unavailable.
bool close_listed_descriptors_above(unsigned last_kept) {
  const int directory = ::open(descriptor_directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory < 0) return false;
  alignas(dirent64) char entries[4096];
  ssize_t size = 0;
  while ((size = ::getdents64(directory, entries, sizeof entries)) > 0) {
    for (ssize_t at = 0; at < size;) {
      const auto* const entry = reinterpret_cast<const dirent64*>(entries + at);
      const auto number = static_cast<int>(number_at(entry->d_name, 0));
      if (std::cmp_greater(number, last_kept) && number != directory) ::close(number);
      at += entry->d_reclen;
    }
  }
  ::close(directory);
  return size == 0;
}

}  // namespace

const int search_only_flag = O_PATH;
const char* const descriptor_directory = "/proc/self/fd";

int poll_file(const File& file, short events, int timeout_ms) {
  pollfd waited{.fd = descriptor(file), .events = events, .revents = 0};
  return ::poll(&waited, 1, timeout_ms);
}

void File::start_writeback(std::uint64_t offset, std::size_t size) const {
  ::sync_file_range(descriptor(*this), static_cast<off_t>(offset), static_cast<off_t>(size), SYNC_FILE_RANGE_WRITE);
}

std::error_code File::reserve(std::uint64_t size) const {
  int number = EINTR;
  while (number == EINTR) number = ::posix_fallocate(descriptor(*this), 0, static_cast<off_t>(size));
  return {number, std::generic_category()};
}

Result<Pipe> make_pipe() {
  if (int ends[2] = {}; ::pipe2(ends, O_CLOEXEC) == 0) return Pipe{adopt(ends[0]).value, adopt(ends[1]).value};
  return pipe_error();
}

pid_t fork_supervised() {
  const pid_t parent = ::getpid(), child = ::fork();
  if (child == 0 && (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != parent)) ::_exit(exit_not_started);
  return child;
}

bool limit_memory_and_lifetime([[maybe_unused]] std::uint64_t memory_bytes) {
#ifndef VARPULIS_SANITIZED  // a sanitizer reserves terabytes of address space
  if (!set_limit(RLIMIT_AS, memory_bytes)) return false;
#endif
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  return true;
}

void close_descriptors_above(unsigned last_kept) {
  // Kernels before 5.9 lack the call, and the seccomp filters of older container runtimes deny it.
  if (::close_range(last_kept + 1, ~0U, 0) == 0 || close_listed_descriptors_above(last_kept)) return;
  for (int number = ::getdtablesize() - 1; std::cmp_greater(number, last_kept); --number) ::close(number);
}

std::string running_executable() { return "/proc/self/exe"; }

std::string executable_directory() {
  std::error_code unknown;
  return std::filesystem::read_symlink(running_executable(), unknown).parent_path().string();
}

std::set<std::string> unstable_ipv6_addresses() {
  constexpr unsigned unstable = IFA_F_TEMPORARY | IFA_F_DEPRECATED | IFA_F_DADFAILED;
  std::set<std::string> found;
  std::ifstream table("/proc/net/if_inet6");
  std::string digits, device;
  for (unsigned index = 0, prefix = 0, scope = 0, flags = 0;
       table >> std::hex >> digits >> index >> prefix >> scope >> flags >> device;) {
    if ((flags & unstable) != 0) found.insert(digits);
  }
  return found;
}

}  // namespace varpulis::os
