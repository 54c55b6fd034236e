#include "os/process.h"

#include <csignal>

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "os/file_system.h"
#include "os/posix/native.h"
#include "os/signals.h"
#include "os/text_file.h"

namespace varpulis::os {
namespace {

TEST(Process, gets_its_environment_and_output_and_reports_its_exit_once) {
  for (const bool is_supervised : {false, true}) {
    const TestFolder folder;
    const File log = create_private_file(folder / "log").value;
    const std::vector<std::string> variables{"WORD=hello"};
    SpawnOptions options = shell_command("echo $WORD$HOME; echo error >&2; exit 3");
    options.environment = variables;
    options.output = options.error = &log;
    options.is_supervised = is_supervised;
    Process child = Process::spawn(options).value;
    EXPECT_EQ(child.wait().code, 3);
    EXPECT_FALSE(child.try_wait());
    EXPECT_EQ(*read_file(folder / "log"), "hello\nerror\n");
  }
}

TEST(Process, reports_a_missing_program) {
  const TestFolder folder;
  EXPECT_TRUE(is_missing(Process::spawn({.program = folder / "absent"}).error));
  EXPECT_EQ(Process::spawn({.program = folder / "absent", .is_supervised = true}).value.wait().code, 127);
}

TEST(Process, ends_on_request_and_with_its_handle) {
  Process child = Process::spawn(shell_command("exec sleep 600")).value;
  EXPECT_FALSE(child.try_wait());
  child.send(Signal::stop);
  EXPECT_EQ(child.wait().termination, SIGTERM);

  child = Process::spawn(shell_command("exec sleep 600")).value;
  const ProcessId id = child.id();
  EXPECT_TRUE(process_exists(id));
  child = Process();
  EXPECT_FALSE(process_exists(id));
}

TEST(Process, a_supervised_child_ends_when_its_parent_is_killed) {
  Result<Pipe> output = make_pipe();
  char byte[1];
  const auto spawn_and_die = [&] {
    SpawnOptions options = shell_command("echo; exec sleep 60");
    options.output = &output->writer;
    options.is_supervised = true;
    const Attempt<Process> child = Process::spawn(options);
    if (!child.error && output->reader.read(byte).value == 1) std::raise(SIGKILL);
  };
  EXPECT_EXIT(spawn_and_die(), ::testing::KilledBySignal(SIGKILL), "");
  std::ignore = output->writer.close();
  ASSERT_TRUE(output->reader.wait_readable(30'000));
  EXPECT_EQ(output->reader.read(byte).value, 0U);
}

TEST(Process, captures_more_than_a_pipe_holds_within_limits) {
  const std::string text(1'000'000, 'x');
  CaptureOptions cat{
      .program = "/bin/cat", .arguments = {}, .input = text, .output_bytes_max = text.size(), .may_go_on = [] {
        return true;
      }};
  EXPECT_TRUE(*output_of(cat) == text);
  --cat.output_bytes_max;
  EXPECT_EQ(output_of(cat).error().code(), ErrorCode::limit_exceeded);
  cat.may_go_on = [] { return false; };
  EXPECT_EQ(output_of(cat).error().code(), ErrorCode::cancelled);
}

TEST(Signals, the_first_stop_request_sets_a_flag_and_the_second_ends_the_process) {
  const auto stop_twice = [] {
    const std::atomic<bool>& stops = install_signal_handlers();
    std::raise(SIGTERM);
    if (stops) std::ignore = standard_error().write("flag set");
    std::raise(SIGTERM);
  };
  EXPECT_EXIT(stop_twice(), ::testing::KilledBySignal(SIGTERM), "flag set");
}

}  // namespace
}  // namespace varpulis::os
