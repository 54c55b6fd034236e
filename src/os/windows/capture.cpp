#include <thread>

#include <fmt/format.h>

#include "os/process.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

constexpr int capture_interval_ms = 50;
constexpr DWORD pipe_bytes = 64 * 1024;
constexpr DWORD cpu_limit_status = 0xC0000044;  // STATUS_QUOTA_EXCEEDED

struct Pipe {
  File reader, writer;
};

Error not_started(const CaptureOptions& child, std::error_code error) {
  return {ErrorCode::unavailable,
          fmt::format("cannot start {}: {}. Hint: check that the executable exists and that the "
                      "host can start more processes, then retry",
                      child.program, error.message())};
}

Result<Pipe> make_pipe(const CaptureOptions& child) {
  HANDLE reader = nullptr, writer = nullptr;
  if (!::CreatePipe(&reader, &writer, nullptr, pipe_bytes)) return not_started(child, last_error());
  return Pipe{adopt(reader), adopt(writer)};
}

Result<void> check_exit(ExitStatus ended) {
  const auto crash = static_cast<DWORD>(ended.termination);
  if (crash == cpu_limit_status) return Error(ErrorCode::cancelled, "the child process timed out");
  if (crash != 0)
    return Error(ErrorCode::unavailable, fmt::format("the child process was terminated with status {:#x}", crash));
  if (ended.code != 0)
    return Error(ErrorCode::unavailable, fmt::format("the child process exited with code {}", ended.code));
  return {};
}

/// The process has ended afterwards.
Result<std::string> capture(const CaptureOptions& child, Process process, const File& output) {
  std::string text;
  while (child.may_go_on()) {
    if (!output.wait_readable(capture_interval_ms)) continue;
    char block[pipe_bytes];
    const std::size_t count = output.read(block).value;
    if (count == 0) {
      VARPULIS_CHECK(check_exit(process.wait()));
      return text;
    }
    text.append(block, count);
    if (text.size() > child.output_bytes_max)
      return Error(ErrorCode::limit_exceeded, "the child process exceeded its output limit");
  }
  return Error(ErrorCode::cancelled, "the child process timed out");
}

}  // namespace

Result<std::string> output_of(const CaptureOptions& child) {
  VARPULIS_TRY(Pipe input, make_pipe(child));
  VARPULIS_TRY(Pipe output, make_pipe(child));
  VARPULIS_TRY(Pipe errors, make_pipe(child));
  auto [process, error] = Process::spawn({.program = child.program,
                                          .arguments = child.arguments,
                                          .input = &input.reader,
                                          .output = &output.writer,
                                          .error = &errors.writer,
                                          .is_supervised = true});
  if (error) return not_started(child, error);
  for (File* const unused : {&input.reader, &output.writer, &errors.reader, &errors.writer})
    std::ignore = unused->close();
  // Writing to a full pipe blocks until the child reads or ends.
  std::thread feeder([&] {
    std::ignore = input.writer.write(child.input);
    std::ignore = input.writer.close();
  });
  Result<std::string> text = capture(child, std::move(process), output.reader);
  feeder.join();
  return text;
}

}  // namespace varpulis::os
