#include "os/process.h"

#include <csignal>

#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>

#include "os/posix/system.h"

namespace varpulis::os {
namespace {

constexpr int capture_interval_ms = 50;

/// The list that execve() takes, optionally with a first entry.
std::vector<char*> exec_list(std::span<const std::string> words, const std::string* first = nullptr) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): execve() does not write to the strings
  const auto pointer = [](const std::string& word) { return const_cast<char*>(word.c_str()); };
  std::vector<char*> list;
  if (first != nullptr) list.push_back(pointer(*first));
  std::ranges::transform(words, std::back_inserter(list), pointer);
  list.push_back(nullptr);
  return list;
}

void for_each_redirection(const SpawnOptions& options, const auto& redirect) {
  if (options.input != nullptr) redirect(descriptor(*options.input), STDIN_FILENO);
  if (options.output != nullptr) redirect(descriptor(*options.output), STDOUT_FILENO);
  if (options.error != nullptr) redirect(descriptor(*options.error), STDERR_FILENO);
}

/// posix_spawn() cannot tie a child to its parent. After fork(), only async-signal-safe calls are allowed.
Attempt<Process> spawn_supervised(const SpawnOptions& options, char* const* arguments, char* const* variables) {
  const pid_t child = fork_supervised();
  if (child != 0) return {Process(std::max(child, 0)), error_of(child)};
  sigset_t none;
  sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
  for (int signal = 1; options.resets_signals && signal < NSIG; ++signal) std::signal(signal, SIG_DFL);
  ::setpgid(0, 0);
  bool is_ready = true;
  for_each_redirection(options, [&is_ready](int from, int to) { is_ready = is_ready && ::dup2(from, to) >= 0; });
  close_descriptors_above(STDERR_FILENO);
  if (is_ready) ::execve(*arguments, arguments, variables);
  ::_exit(exit_not_started);
}

Attempt<Process> spawn_plain(const SpawnOptions& options, char* const* arguments, char* const* variables) {
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  for_each_redirection(options, [&files](int from, int to) { ::posix_spawn_file_actions_adddup2(&files, from, to); });
  sigset_t none, all;
  sigemptyset(&none);
  sigfillset(&all);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setsigdefault(&attributes, &all);
  if (options.resets_signals) ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  pid_t child = 0;
  const MutexLock lock(spawn_mutex());
  const int error = ::posix_spawn(&child, *arguments, &files, &attributes, arguments, variables);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  return {Process(error == 0 ? child : 0), {error, std::generic_category()}};
}

/// Clears `child` once it has exited.
std::optional<ExitStatus> reap(ProcessId& child, int flags) {
  if (child == 0) return std::nullopt;
  int state = 0;
  const pid_t ended = retry_interrupted([&] { return ::waitpid(static_cast<pid_t>(child), &state, flags); });
  if (ended == 0) return std::nullopt;
  child = 0;
  if (ended < 0) return ExitStatus{.code = -1};
  return WIFSIGNALED(state) ? ExitStatus{.termination = WTERMSIG(state)} : ExitStatus{.code = WEXITSTATUS(state)};
}

/// Writes and reads at the same time, so that neither side blocks on a full pipe.
Result<std::string> feed_and_capture(const CaptureOptions& child, File& input, const File& output) {
  ::fcntl(descriptor(input), F_SETFL, O_NONBLOCK);
  std::string text;
  for (std::string_view rest = child.input; child.may_go_on();) {
    pollfd ends[] = {{descriptor(output), POLLIN, 0}, {descriptor(input), POLLOUT, 0}};
    if (::poll(ends, 2, capture_interval_ms) <= 0) continue;
    if (ends[1].revents != 0) {
      const ssize_t count = rest.empty() ? 0 : ::write(descriptor(input), rest.data(), rest.size());
      if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
      if (rest.empty() || (count < 0 && errno != EAGAIN && errno != EINTR)) input.close();
    }
    if (ends[0].revents == 0) continue;
    char block[64 * 1024];
    const std::size_t count = output.read(block).value;
    if (count == 0) return text;
    text.append(block, count);
    if (text.size() > child.output_bytes_max)
      return Error(ErrorCode::limit_exceeded, "the child process exceeded its output limit");
  }
  return Error(ErrorCode::cancelled, "the child process timed out");
}

}  // namespace

Error pipe_error() {
  return {ErrorCode::unavailable,
          "cannot create a pipe: " + last_error().message() +
              ". Hint: retry; if this persists, raise the open-file limit of the process (`ulimit -n`)"};
}

Mutex& spawn_mutex() {
  static auto* const never_destroyed = new Mutex;
  return *never_destroyed;
}

bool process_exists(ProcessId process) {
  return process > 0 && (::kill(static_cast<pid_t>(process), 0) == 0 || errno != ESRCH);
}

std::vector<std::string> environment() {
  std::vector<std::string> variables;
  for (char** each = native_environment(); *each != nullptr; ++each) variables.emplace_back(*each);
  return variables;
}

std::error_code send_signal(ProcessId process, Signal signal) {
  constexpr int numbers[] = {SIGTERM, SIGKILL, SIGHUP};
  if (process <= 0) return std::make_error_code(std::errc::no_such_process);  // kill() would address a group
  return error_of(::kill(static_cast<pid_t>(process), numbers[static_cast<int>(signal)]));
}

SpawnOptions shell_command(std::string command) {
  return {.program = "/bin/sh", .arguments = {"-c", std::move(command)}, .resets_signals = true};
}

Attempt<Process> Process::spawn(const SpawnOptions& options) {
  const auto arguments = exec_list(options.arguments, &options.program), variables = exec_list(options.environment);
  return (options.is_supervised ? spawn_supervised : spawn_plain)(options, arguments.data(), variables.data());
}

Process::~Process() {
  send(Signal::kill);
  wait();
}

std::optional<ExitStatus> Process::try_wait() { return reap(id_, WNOHANG); }
ExitStatus Process::wait() { return reap(id_, 0).value_or(ExitStatus{.code = -1}); }

std::error_code replace_process(const std::string& program, const std::vector<std::string>& arguments) {
  const auto handler = std::signal(SIGHUP, SIG_IGN);
  const std::error_code error = error_of(::execv(program.c_str(), exec_list(arguments, &program).data()));
  std::signal(SIGHUP, handler);
  return error;
}

Result<std::string> output_of(const CaptureOptions& child) {
  VARPULIS_TRY(Pipe input, make_pipe());
  VARPULIS_TRY(Pipe output, make_pipe());
  VARPULIS_TRY(Pipe errors, make_pipe());
  auto [process, error] = Process::spawn({.program = child.program,
                                          .arguments = child.arguments,
                                          .input = &input.reader,
                                          .output = &output.writer,
                                          .error = &errors.writer});
  if (error)
    return Error(ErrorCode::unavailable, fmt::format("cannot start {}: {}. Hint: check that the executable exists and "
                                                     "that the host can start more processes, then retry",
                                                     child.program, error.message()));
  for (File* const unused : {&input.reader, &output.writer, &errors.reader, &errors.writer}) unused->close();
  VARPULIS_TRY(std::string text, feed_and_capture(child, input.writer, output.reader));
  const auto [code, signal] = process.wait();
  if (signal == SIGXCPU) return Error(ErrorCode::cancelled, "the child process timed out");
  if (signal != 0)
    return Error(ErrorCode::unavailable, fmt::format("the child process was terminated by signal {}", signal));
  if (code != 0) return Error(ErrorCode::unavailable, fmt::format("the child process exited with code {}", code));
  return text;
}

}  // namespace varpulis::os
