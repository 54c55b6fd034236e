// What the tests that all back ends share do not cover.
#include <filesystem>
#include <future>

#include <gtest/gtest.h>

#include "os/encoding.h"
#include "os/file_system.h"
#include "os/path.h"
#include "os/platform.h"
#include "os/process.h"
#include "os/resources.h"
#include "os/sandbox.h"
#include "os/temporary_folder.h"
#include "os/text_file.h"

namespace varpulis::os {
namespace {

class Windows : public ::testing::Test {
 public:
  Windows() { EXPECT_TRUE(write_file(path, "a\r\n\x1a\nb").ok()); }

  TemporaryFolder folder = TemporaryFolder::make(::testing::TempDir()).value();
  std::string root = resolved_path(folder.path()), path = root + "/blå日本.evt";
};

TEST_F(Windows, reading_at_an_offset_keeps_the_position_and_all_bytes) {
  const File file = File::open(path).value;
  char bytes[2];
  EXPECT_EQ(file.read_at(3, bytes).value, 2U);
  EXPECT_EQ(file.read_to_end().value, "a\r\n\x1a\nb");
  EXPECT_EQ(File::open(root).value.read(bytes).error, std::errc::is_a_directory);
  EXPECT_EQ(File().write("x"), std::errc::bad_file_descriptor);
}

TEST_F(Windows, a_locked_file_can_be_read_truncated_and_appended_to) {
  const File file = File::open(path, {.access = Access::write, .appends = true}).value;
  EXPECT_FALSE(file.try_lock(LockMode::exclusive));
  EXPECT_FALSE(file.truncate(1));
  EXPECT_FALSE(file.write("z"));
  EXPECT_EQ(*read_file(path), "az");
}

TEST_F(Windows, directories_and_read_only_handles_can_be_synced) {
  EXPECT_FALSE(File::open(path).value.sync());
  EXPECT_FALSE(open_directory(root).value.sync());
}

TEST_F(Windows, an_open_file_keeps_its_identity_and_frees_its_name) {
  File file = File::open(path).value;
  const FileId id = file.status().value.id;
  ASSERT_FALSE(rename_file(path, path + ".1"));
  EXPECT_EQ(status(path + ".1").value.id, id);
  ASSERT_FALSE(remove_file(path + ".1"));
  EXPECT_FALSE(create_private_file(path + ".1").error);
  EXPECT_EQ(file.read_to_end().value.size(), 6U);
  ASSERT_FALSE(file.close());
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(root), {}), 1);
}

TEST_F(Windows, a_private_file_stays_private_when_it_is_replaced) {
  ASSERT_FALSE(restrict_to_owner(path));
  ASSERT_TRUE(write_file(path, "new").ok());
  EXPECT_EQ(status(path).value.permissions, 0600U);
  EXPECT_TRUE(has_trusted_owner(status(path).value));
}

TEST_F(Windows, the_standard_library_reads_paths_as_utf8) {
  EXPECT_TRUE(std::filesystem::exists(path));
  EXPECT_EQ(std::filesystem::path("å🙂\xff").native(), L"å🙂\uFFFD");
}

TEST_F(Windows, paths_may_exceed_260_characters) {
  std::string deep = root;
  for (int level = 0; level < 4; ++level) ASSERT_FALSE(make_directory(deep += "/" + std::string(100, 'd')));
  ASSERT_TRUE(write_file(deep + "/file", "one").ok());
  ASSERT_TRUE(write_file(deep + "/file", "two").ok());
  EXPECT_EQ(*read_file(deep + "/file"), "two");
  EXPECT_EQ(std::filesystem::directory_iterator(deep)->path().filename(), "file");
}

TEST_F(Windows, wildcards_ignore_case_but_not_the_length_of_an_extension) {
  for (const char* name : {"/a.EVT", "/b.evtx", "/.c.evt"}) ASSERT_TRUE(write_file(root + name, "").ok());
  EXPECT_EQ(expand_wildcards(root + "/*.evt"), (std::vector{root + "/a.EVT", path}));
  EXPECT_EQ(expand_wildcards(root + "*/BLÅ??.evt"), std::vector{path});
  EXPECT_EQ(expand_wildcards(root + "/*.csv"), std::vector{root + "/*.csv"});
}

TEST_F(Windows, a_child_gets_its_environment_and_output_and_reports_its_exit_once) {
  const File log = create_private_file(root + "/log").value;
  const std::vector<std::string> variables{"WORD=hello"};
  SpawnOptions options = shell_command("echo \"%WORD%\"& exit 3");
  options.environment = variables;
  options.output = &log;
  Process child = Process::spawn(options).value;
  const ProcessId id = child.id();
  EXPECT_EQ(child.wait().code, 3);
  EXPECT_FALSE(child.try_wait());
  EXPECT_FALSE(process_exists(id));
  EXPECT_TRUE(process_exists(process_id()));
  EXPECT_EQ(*read_file(root + "/log"), "\"hello\"\r\n");
  EXPECT_TRUE(is_missing(Process::spawn({.program = root + "/absent.exe"}).error));
}

/// The child of the next test.
TEST(WindowsChild, DISABLED_echoes_in_a_sandbox) {
  ASSERT_TRUE(enter_sandbox({.memory_bytes = 1U << 30U, .cpu_seconds = 60}));
  EXPECT_FALSE(standard_output().write(start_program(0, nullptr).back() + standard_input().read_to_end().value));
}

TEST(WindowsChild, gets_its_arguments_and_more_than_a_pipe_holds_within_limits) {
  const std::string input(1'000'000, 'x'), argument = R"(å "b\" c\)";
  CaptureOptions echo{.program = running_executable(),
                      .arguments = {"--gtest_also_run_disabled_tests", "--gtest_filter=*echoes_in_a_sandbox", argument},
                      .input = input,
                      .output_bytes_max = 2 * input.size(),
                      .may_go_on = [] { return true; }};
  const Result<std::string> output = output_of(echo);
  ASSERT_TRUE(output.ok()) << output.error().message();
  EXPECT_NE(output->find(argument + input), std::string::npos);
  echo.output_bytes_max = input.size();
  EXPECT_EQ(output_of(echo).error().code(), ErrorCode::limit_exceeded);
  echo.may_go_on = [] { return false; };
  EXPECT_EQ(output_of(echo).error().code(), ErrorCode::cancelled);
}

TEST(WindowsThreads, every_detached_thread_runs) {
  for (int round = 0; round < 500; ++round) {
    std::packaged_task<void()> task([] {});
    const std::future<void> result = task.get_future();
    std::thread thread(std::move(task));
    const std::future_status ran = result.wait_for(std::chrono::seconds(10));
    thread.detach();
    ASSERT_EQ(ran, std::future_status::ready) << round;
  }
}

TEST_F(Windows, code_pages_leave_an_incomplete_character_and_mark_invalid_bytes) {
  std::string text;
  EXPECT_EQ(utf8_converter("Shift_JIS", '?')("\x93\xfa\x81 \x96", text), 4U);
  EXPECT_EQ(utf8_converter("cp850", '?')("\x86", text), 1U);
  EXPECT_EQ(utf8_converter("ISO-8859-15", '?')("\xa4", text), 1U);
  EXPECT_EQ(utf8_converter("UTF-16BE", '?')("\x67\x2c\xd8\x3d", text), 2U);
  EXPECT_EQ(text, "日? å€本");
  for (const char* unknown : {"cp", "cp1", "cp99999", "runes"}) EXPECT_FALSE(utf8_converter(unknown, '?')) << unknown;
}

TEST_F(Windows, reports_memory_directories_and_root_certificates) {
  EXPECT_GT(private_memory_bytes(), 0U);
  EXPECT_TRUE(status(*environment_value("TMPDIR")).value.is_directory);
  EXPECT_FALSE(system_root_certificates()->empty());
}

}  // namespace
}  // namespace varpulis::os
