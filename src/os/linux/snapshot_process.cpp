#include "os/snapshot_process.h"

#include <csignal>
#include <new>

#include <sys/prctl.h>

#include "os/posix/native.h"
#include "os/signals.h"

namespace varpulis::os {
namespace {

constexpr std::size_t message_bytes_max = 4000;  // fits into a pipe without a reader

constexpr int snapshot_errors_descriptor = STDERR_FILENO + 1;

/// Only the snapshot fails, and an exception must not unwind into the copy of the parent's stack.
[[noreturn]] void exit_snapshot_out_of_memory() {
  constexpr std::string_view message =
      "the snapshot process ran out of memory. Hint: raise the memory limit (`ulimit -v`), or reduce the program's "
      "state";
  std::ignore = ::write(snapshot_errors_descriptor, message.data(), message.size());
  ::_exit(1);
}

[[noreturn]] void run_in_snapshot(const std::function<Result<void>()>& work, pid_t parent, const File& errors) {
  // A signal to the whole process group, such as Ctrl-C, must not disturb the work.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGUSR1}) std::signal(signal, SIG_IGN);
  set_crash_handler(nullptr);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(1);
  // Locks and connections belong to the parent alone, even if it ends first.
  const File kept = adopt(::dup2(descriptor(errors), snapshot_errors_descriptor)).value;
  close_descriptors_above(snapshot_errors_descriptor);
  std::set_new_handler(&exit_snapshot_out_of_memory);
  const Result<void> done = work();
  if (!done) std::ignore = kept.write(std::string_view(done.error().message()).substr(0, message_bytes_max));
  ::_exit(done ? 0 : 1);
}

}  // namespace

Result<SnapshotProcess> SnapshotProcess::begin(const std::function<Result<void>()>& work) {
  VARPULIS_TRY(Pipe errors, make_pipe());
  const pid_t parent = ::getpid(), child = ::fork();
  if (child < 0)
    return Error(ErrorCode::unavailable, "cannot start the snapshot process: " + last_error().message() +
                                             ". Hint: free memory, or raise the process limit (`ulimit -u`)");
  if (child == 0) run_in_snapshot(work, parent, errors.writer);
  return SnapshotProcess(child, std::move(errors.reader));
}

std::optional<Result<void>> SnapshotProcess::result() {
  const std::optional<ExitStatus> ended = process_.try_wait();
  return ended ? std::optional(outcome(*ended)) : std::nullopt;
}

Result<void> SnapshotProcess::outcome(ExitStatus ended) const {
  if (ended.is_success()) return {};
  char message[message_bytes_max];
  if (const std::size_t size = errors_.read(message).value) return Error(ErrorCode::io, std::string(message, size));
  if (ended.termination == 0)
    return Error(
        ErrorCode::unavailable,
        "the snapshot process failed without an error message. Hint: check the kernel log and the free memory");
  return Error(
      ErrorCode::unavailable,
      fmt::format(
          "the snapshot process was terminated by signal {}. Hint: check the kernel log for an out-of-memory kill",
          ended.termination));
}

}  // namespace varpulis::os
