#include "os/posix/native.h"

#include <csignal>
#include <filesystem>
#include <fstream>

#include <linux/if_addr.h>
#include <sys/auxv.h>
#include <sys/prctl.h>

#include "base/time.h"
#include "os/process.h"

namespace varpulis::os {

const int search_only_flag = O_PATH;

FileStatus portable_status(const struct stat& native) {
  return {.is_regular = S_ISREG(native.st_mode),
          .is_directory = S_ISDIR(native.st_mode),
          .id = {native.st_dev, native.st_ino},
          .size = static_cast<std::uint64_t>(native.st_size),
          .modified = native.st_mtim.tv_sec * ns_per_s + native.st_mtim.tv_nsec,
          .permissions = native.st_mode & 07777U,
          .owner = native.st_uid,
          .group = native.st_gid};
}

std::error_code File::sync() const { return error_of(::fsync(descriptor(*this))); }
std::error_code File::sync_data() const { return error_of(::fdatasync(descriptor(*this))); }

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
  return Error(ErrorCode::unavailable,
               "cannot create a pipe: " + last_error().message() +
                   ". Hint: retry; if this persists, raise the open-file limit of the process (`ulimit -n`)");
}

bool die_with_parent() { return ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0; }
void close_descriptors_above(unsigned last_kept) { ::close_range(last_kept + 1, ~0U, 0); }
char** native_environment() { return ::environ; }

std::string running_executable() { return "/proc/self/exe"; }
// NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel passes the pointer as an integer
std::string invoked_executable() { return reinterpret_cast<const char*>(::getauxval(AT_EXECFN)); }

std::string executable_directory() {
  std::error_code unknown;
  return std::filesystem::read_symlink(running_executable(), unknown).parent_path().string();
}

std::set<std::string> unstable_ipv6_addresses() {
  constexpr unsigned link_scope = 0x20, unstable = IFA_F_TEMPORARY | IFA_F_DEPRECATED | IFA_F_DADFAILED;
  std::set<std::string> found;
  std::ifstream table("/proc/net/if_inet6");
  std::string digits, device;
  for (unsigned index = 0, prefix = 0, scope = 0, flags = 0;
       table >> std::hex >> digits >> index >> prefix >> scope >> flags >> device;) {
    if (scope == link_scope || (flags & unstable) != 0) found.insert(digits);
  }
  return found;
}

}  // namespace varpulis::os
