#include "os/process.h"

#include <csignal>
#include <filesystem>

#include "os/posix/native.h"
#include "os/resources.h"
#include "os/thread.h"

namespace varpulis::os {
namespace {

/// A pipe that reaches its end when this process ends, however that happens. Negative: errno has the cause.
int lifeline() {
  static Mutex mutex;
  static const Pipe* never_closed = nullptr;
  static pid_t owner = 0;  // a forked copy needs its own
  const MutexLock lock(mutex);
  if (owner != ::getpid()) {
    Result<Pipe> made = make_pipe();
    if (!made) return -1;
    never_closed = new Pipe(std::move(*made));
    owner = ::getpid();
  }
  return descriptor(never_closed->reader);
}

/// Runs in a child of `supervised`, and therefore notices its end even if the process ID is reused.
[[noreturn]] void kill_at_end_of(int pipe, pid_t supervised) {
  constexpr int interval_ms = 200;
  ::setpgid(0, 0);  // survives signals to the supervisor's group
  const File input = adopt(::dup2(pipe, STDIN_FILENO)).value;
  close_descriptors_above(STDIN_FILENO);
  bool has_ended = false;
  while (!has_ended && ::getppid() == supervised) has_ended = input.wait_readable(interval_ms);
  if (::getppid() == supervised) ::kill(supervised, SIGKILL);
  ::_exit(0);
}

}  // namespace

pid_t fork_supervised() {
  const int pipe = lifeline();
  const pid_t child = pipe < 0 ? -1 : ::fork();
  if (child != 0) return child;
  const pid_t supervised = ::getpid(), watcher = ::fork();
  if (watcher < 0) ::_exit(exit_not_started);
  if (watcher == 0) kill_at_end_of(pipe, supervised);
  return 0;
}

// RLIMIT_AS is of no use on macOS, where every process starts with many gigabytes of address space.
bool limit_memory_and_lifetime(std::uint64_t memory_bytes) {
  if (!private_memory_bytes()) return false;
  start_thread_without_signals([memory_bytes, parent = ::getppid()] {
    while (::getppid() == parent && private_memory_bytes().value_or(UINT64_MAX) <= memory_bytes)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    std::abort();
  }).detach();
  return true;
}

std::string running_executable() {
  std::error_code unknown;
  static const std::string path = std::filesystem::canonical(invoked_executable(), unknown).string();
  return path;
}

std::string executable_directory() { return std::filesystem::path(running_executable()).parent_path().string(); }

}  // namespace varpulis::os
