#include "os/posix/system.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <malloc.h>
#include <sys/auxv.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "os/linux/proc_file.h"
#include "os/memory.h"
#include "os/process.h"
#include "os/text_file.h"

namespace varpulis::os {
namespace {

/// `statm` counts pages: all, resident, backed by files.
std::uint64_t statm_bytes(std::string_view statm, int index) {
  return number_at(statm, index) * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace

std::error_code File::sync() const { return error_of(::fsync(descriptor(*this))); }
std::error_code File::sync_data() const { return error_of(::fdatasync(descriptor(*this))); }

timespec modification_time(const struct stat& native) { return native.st_mtim; }
char** native_environment() { return ::environ; }
// NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel passes the pointer as an integer
std::string invoked_executable() { return reinterpret_cast<const char*>(::getauxval(AT_EXECFN)); }

ProcessUsage memory_usage() {
  ProcessUsage usage;
  if (const Result<std::string> statm = read_file("/proc/self/statm")) {
    usage.virtual_bytes = statm_bytes(*statm, 0);
    usage.resident_bytes = statm_bytes(*statm, 1);
  }
  if (rusage used{}; ::getrusage(RUSAGE_SELF, &used) == 0)
    usage.peak_resident_bytes = static_cast<std::uint64_t>(used.ru_maxrss) * 1024;
  return usage;
}

std::optional<std::uint64_t> private_memory_bytes() {
  // Never closed: the process may run out of descriptors, and a sandbox's monitor thread still reads during exit.
  static const File& file = *std::make_unique<File>(File::open("/proc/self/statm").value).release();
  std::array<char, 128> text{};
  const std::string_view statm(text.data(), file.read_at(0, text).value);
  return statm.empty() ? std::nullopt : std::optional(statm_bytes(statm, 1) - statm_bytes(statm, 2));
}

void release_freed_memory() {
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
}

#ifdef __aarch64__
bool has_arm_crc32() { return (::getauxval(AT_HWCAP) & HWCAP_CRC32) != 0; }
#endif

bool deny_network_and_processes() {
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return false;
  constexpr std::uint32_t call = offsetof(seccomp_data, nr), denied = SECCOMP_RET_ERRNO | EPERM;
  sock_filter steps[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, call),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 4, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_execve, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_execveat, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_kill, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, denied),
  };
  const sock_fprog program{.len = static_cast<unsigned short>(std::size(steps)), .filter = steps};
  return ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0) == 0;
}

}  // namespace varpulis::os
