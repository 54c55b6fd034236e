#include "os/snapshot_process.h"

#include <array>
#include <bit>
#include <csignal>
#include <new>

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#include "os/posix/native.h"
#include "os/resources.h"
#include "os/signals.h"

namespace varpulis::os {
namespace {

constexpr std::size_t message_bytes_max = 4000;  // fits into a socket without a reader

constexpr int snapshot_pipe_bytes = 1 << 20, snapshot_checks_per_second = 20;
constexpr int snapshot_result_descriptor = STDERR_FILENO + 1, snapshot_output_descriptor = STDERR_FILENO + 2;

/// Only the snapshot fails, and an exception must not unwind into the copy of the parent's stack.
[[noreturn]] void exit_snapshot_out_of_memory() {
  constexpr std::string_view message =
      "the snapshot process ran out of memory. Hint: raise the memory limit (`ulimit -v`), or reduce the program's "
      "state";
  std::ignore = ::write(snapshot_result_descriptor, message.data(), message.size());
  ::_exit(1);
}

/// Locks and connections belong to the parent alone, even if it ends first.
void keep_only_snapshot_pipes(const File& output, const File& result) {
  // Moving one pipe must not overwrite the other.
  int from = descriptor(output);
  if (from == snapshot_result_descriptor) from = ::fcntl(from, F_DUPFD, snapshot_output_descriptor);
  if (::dup2(descriptor(result), snapshot_result_descriptor) < 0 || ::dup2(from, snapshot_output_descriptor) < 0)
    ::_exit(1);
  close_descriptors_above(snapshot_output_descriptor);
}

[[noreturn]] void run_in_snapshot(const SnapshotProcess::Work& work, pid_t parent) noexcept {
  // A signal to the whole process group, such as Ctrl-C, must not disturb the work.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGUSR1}) std::signal(signal, SIG_IGN);
  set_crash_handler(nullptr);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(1);
  std::set_new_handler(&exit_snapshot_out_of_memory);
  ::prctl(PR_SET_NAME, "varpulis-save");
  // If memory runs out, the kernel should kill the copy and not its parent.
  std::ignore = File::open("/proc/self/oom_score_adj", {Access::write}).value.write("1000");
  File output = adopt(snapshot_output_descriptor).value;
  const Result<std::string> done = work([&output](std::string_view bytes) {
    if (output.write(bytes)) ::_exit(1);
  });
  std::ignore = output.close();
  const File result = adopt(snapshot_result_descriptor).value;
  const std::error_code unsent = result.write(done ? *done : done.error().message().substr(0, message_bytes_max));
  ::_exit(done && !unsent ? 0 : 1);
}

/// Each copied page costs the parent one fault, and is copied once.
std::function<std::uint64_t()> count_copied_bytes() {
  const auto faulted_bytes = [] {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    return static_cast<std::uint64_t>(usage.ru_minflt * ::sysconf(_SC_PAGESIZE));
  };
  return [faulted_bytes, before = faulted_bytes(), shared = private_memory_bytes().value_or(UINT64_MAX)] {
    return std::min(faulted_bytes() - before, shared);
  };
}

Result<void> snapshot_outcome(ExitStatus ended, const std::string& message) {
  if (ended.is_success()) return {};
  if (ended.termination != 0)
    return Error(
        ErrorCode::unavailable,
        fmt::format(
            "the snapshot process was terminated by signal {}. Hint: check the kernel log for an out-of-memory kill",
            ended.termination));
  if (!message.empty()) return Error(ErrorCode::io, message);
  return Error(ErrorCode::unavailable,
               "the snapshot process failed without an error message. Hint: check the kernel log and the free memory");
}

Error snapshot_start_error() {
  return {ErrorCode::unavailable,
          "cannot start the snapshot process: " + last_error().message() +
              ". Hint: free memory, or raise the limits on processes and open files (`ulimit -u`, `ulimit -n`)"};
}

/// Repeats `step`, which returns true at the end, whenever the file is ready for `events`.
Result<void> exchange_with_snapshot(const File& file, short events, const std::function<Result<void>()>& check,
                                    int silence_seconds_max, const std::function<Result<bool>()>& step) {
  // Counting the waits excludes any time for which this process was suspended too.
  for (int waits = 0; waits < silence_seconds_max * snapshot_checks_per_second; ++waits) {
    VARPULIS_CHECK(check());
    pollfd ready{.fd = descriptor(file), .events = events, .revents = 0};
    if (::poll(&ready, 1, 1000 / snapshot_checks_per_second) <= 0) continue;
    VARPULIS_TRY(const bool has_ended, step());
    if (has_ended) return {};
    waits = 0;
  }
  return Error(ErrorCode::unavailable,
               fmt::format("the snapshot process sent nothing for {} s and was killed. Hint: check whether the host is "
                           "overloaded or swapping",
                           silence_seconds_max));
}

using MessageSize = std::array<char, sizeof(std::size_t)>;

Result<void> read_from_parent(std::span<char> into) {
  while (!into.empty()) {
    const ssize_t count = ::read(snapshot_result_descriptor, into.data(), into.size());
    if (count > 0) into = into.subspan(static_cast<std::size_t>(count));
    else if (count == 0 || errno != EINTR)
      return file_error("read", "the input of the snapshot process",
                        count == 0 ? std::make_error_code(std::errc::broken_pipe) : last_error());
  }
  return {};
}

}  // namespace

Result<SnapshotProcess> SnapshotProcess::begin(const Work& work) {
  VARPULIS_TRY(Pipe output, make_pipe());
  std::array<int, 2> sockets{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets.data()) != 0) return snapshot_start_error();
  Pipe result{.reader = adopt(sockets[0]).value, .writer = adopt(sockets[1]).value};
  ::fcntl(descriptor(output.writer), F_SETPIPE_SZ, snapshot_pipe_bytes);  // a smaller pipe is only slower
  SnapshotProcess made;
  made.copied_bytes_ = count_copied_bytes();
  const pid_t parent = ::getpid(), child = ::fork();
  if (child < 0) return snapshot_start_error();
  if (child == 0) {
    keep_only_snapshot_pipes(output.writer, result.writer);
    run_in_snapshot(work, parent);
  }
  made.process_ = Process(child);
  made.output_ = std::move(output.reader);
  made.result_ = std::move(result.reader);
  return made;
}

Result<void> SnapshotProcess::send(std::string_view message, const Receiver& receiver) {
  Process process = std::move(process_);  // an early return kills it
  const auto check = [&] { return receiver.check(copied_bytes_()); };
  const auto size = std::bit_cast<MessageSize>(message.size());
  for (std::string_view rest : {std::string_view(size.data(), size.size()), message}) {
    const auto send_more = [&]() -> Result<bool> {
      const ssize_t count = ::send(descriptor(result_), rest.data(), rest.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
      if (count >= 0) rest.remove_prefix(static_cast<std::size_t>(count));
      // If the copy has ended, receive() reports why.
      else if (errno == EPIPE || errno == ECONNRESET) return true;
      else if (errno != EAGAIN && errno != EINTR)
        return file_error("write", "the input of the snapshot process", last_error());
      return rest.empty();
    };
    VARPULIS_CHECK(exchange_with_snapshot(result_, POLLOUT, check, receiver.silence_seconds_max, send_more));
  }
  process_ = std::move(process);
  return {};
}

Result<std::string> SnapshotProcess::read_message() {
  MessageSize size{};
  VARPULIS_CHECK(read_from_parent(size));
  std::string message(std::bit_cast<std::size_t>(size), '\0');
  VARPULIS_CHECK(read_from_parent(message));
  return message;
}

Result<std::string> SnapshotProcess::receive(const Receiver& receiver) {
  Process process = std::move(process_);  // an early return kills it
  const auto check = [&] { return receiver.check(copied_bytes_()); };
  std::string buffer(snapshot_pipe_bytes, '\0'), result;
  const auto read_all = [&](const File& file, const Write& write) {
    return exchange_with_snapshot(file, POLLIN, check, receiver.silence_seconds_max, [&]() -> Result<bool> {
      const auto [size, error] = file.read(buffer);
      if (error == std::errc::connection_reset) return true;  // it ended with unread messages
      if (error) return file_error("read", "the output of the snapshot process", error);
      if (size > 0) write({buffer.data(), size});
      return size == 0;
    });
  };
  VARPULIS_CHECK(read_all(output_, receiver.write));
  VARPULIS_CHECK(read_all(result_, [&result](std::string_view more) { result += more; }));
  VARPULIS_CHECK(snapshot_outcome(process.wait(), result));
  return result;
}

std::optional<Result<void>> SnapshotProcess::result() {
  const std::optional<ExitStatus> ended = process_.try_wait();
  return ended ? std::optional(snapshot_outcome(*ended, result_.read_to_end().value)) : std::nullopt;
}

Result<void> SnapshotProcess::wait() {
  const ExitStatus ended = process_.wait();
  return snapshot_outcome(ended, result_.read_to_end().value);
}

}  // namespace varpulis::os
