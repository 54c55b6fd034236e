#include "os/snapshot_process.h"

#include <csignal>
#include <filesystem>
#include <thread>

#include <unistd.h>

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "os/text_file.h"

namespace varpulis::os {
namespace {

TEST(SnapshotProcess, sees_what_was_there_when_it_began) {
  const TestFolder folder;
  std::string text = "before";
  const std::string path = folder / "seen", go = folder / "go";
  Result<SnapshotProcess> work = SnapshotProcess::begin([&](const SnapshotProcess::Write&) -> Result<std::string> {
    while (!std::filesystem::exists(go)) std::this_thread::yield();
    VARPULIS_CHECK(write_file(path, text));
    return std::string();
  });
  ASSERT_TRUE(work.ok());
  text = "after";
  EXPECT_FALSE(work->result().has_value());
  ASSERT_TRUE(write_file(go, "").ok());
  EXPECT_TRUE(work->wait().ok());
  EXPECT_EQ(*read_file(path), "before");
}

SnapshotProcess::Receiver ignoring_output() {
  return {.write = [](std::string_view) {}, .check = [](std::uint64_t) { return Result<void>(); }};
}

TEST(SnapshotProcess, reads_messages_of_any_size_in_order) {
  Result<SnapshotProcess> work = SnapshotProcess::begin([](const SnapshotProcess::Write&) -> Result<std::string> {
    std::string all;
    for (int i = 0; i < 3; ++i) all += SnapshotProcess::read_message().value() + "|";
    return all;
  });
  ASSERT_TRUE(work.ok());
  const std::string large(3'000'001, 'x');
  for (const std::string& message : {large, std::string(), std::string("end")})
    ASSERT_TRUE(work->send(message, ignoring_output()).ok());
  EXPECT_TRUE(work->receive(ignoring_output()).value() == large + "||end|");
}

TEST(SnapshotProcess, gives_its_error_despite_unread_messages) {
  Result<SnapshotProcess> work = SnapshotProcess::begin([](const SnapshotProcess::Write&) -> Result<std::string> {
    return Error(ErrorCode::io, SnapshotProcess::read_message().value());
  });
  ASSERT_TRUE(work.ok());
  ASSERT_TRUE(work->send("no room", ignoring_output()).ok());
  ASSERT_TRUE(work->send(std::string(3'000'000, 'x'), ignoring_output()).ok());
  EXPECT_EQ(work->receive(ignoring_output()).error().message(), "no room");
}

TEST(SnapshotProcess, gives_its_error) {
  Result<SnapshotProcess> work = SnapshotProcess::begin(
      [](const SnapshotProcess::Write&) -> Result<std::string> { return Error(ErrorCode::io, "no room"); });
  ASSERT_TRUE(work.ok());
  const Result<void> result = work->wait();
  ASSERT_FALSE(result.ok());
  EXPECT_EQ(result.error().message(), "no room");
}

TEST(SnapshotProcess, tells_how_it_was_ended) {
  Result<SnapshotProcess> work = SnapshotProcess::begin([](const SnapshotProcess::Write&) -> Result<std::string> {
    std::raise(SIGKILL);
    return std::string();
  });
  ASSERT_TRUE(work.ok());
  EXPECT_EQ(work->wait().error().message(),
            "the snapshot process was terminated by signal 9. Hint: check the kernel log for an out-of-memory kill");
}

TEST(SnapshotProcess, sends_more_output_and_result_than_a_pipe_holds) {
  const std::string output(3'000'000, 'o'), result(200'000, 'r');
  Result<SnapshotProcess> work = SnapshotProcess::begin([&](const SnapshotProcess::Write& write) {
    write(output);
    return Result<std::string>(result);
  });
  ASSERT_TRUE(work.ok());
  std::string received;
  const Result<std::string> returned = work->receive({.write = [&](std::string_view more) { received += more; },
                                                      .check = [](std::uint64_t) { return Result<void>(); }});
  EXPECT_TRUE(returned.value() == result);
  EXPECT_TRUE(received == output);
}

Result<std::string> hang_in_snapshot(const SnapshotProcess::Write& /*write*/) {
  for (;;) ::pause();
}

TEST(SnapshotProcess, is_killed_if_it_hangs) {
  const SnapshotProcess::Receiver receiver{
      .write = nullptr, .check = [](std::uint64_t) { return Result<void>(); }, .silence_seconds_max = 1};
  EXPECT_TRUE(SnapshotProcess::begin(hang_in_snapshot)
                  ->receive(receiver)
                  .error()
                  .message()
                  .starts_with("the snapshot process sent nothing for 1 s"));
}

TEST(SnapshotProcess, reports_the_memory_that_was_copied) {
  std::string memory(16'000'000, 'a');
  Result<SnapshotProcess> work = SnapshotProcess::begin(hang_in_snapshot);
  ASSERT_TRUE(work.ok());
  std::ranges::fill(memory, 'b');
  const auto check = [&memory](std::uint64_t copied_bytes) -> Result<void> {
    EXPECT_GE(copied_bytes, memory.size() * 9 / 10);
    return Error(ErrorCode::limit_exceeded, "too much");
  };
  EXPECT_EQ(work->receive({.write = nullptr, .check = check}).error().message(), "too much");
}

TEST(TextFile, what_ended_processes_have_left_is_removed) {
  const TestFolder folder;
  // No process has this number.
  ASSERT_TRUE(write_file(folder / "checkpoint-7.99999999-0.new", "half").ok());
  ASSERT_TRUE(write_file(folder / fmt::format("checkpoint-8.{}-0.new", ::getpid()), "half").ok());
  ASSERT_TRUE(write_file(folder / "checkpoint-6", "whole").ok());
  remove_unfinished(folder / "");
  EXPECT_FALSE(read_file(folder / "checkpoint-7.99999999-0.new").ok());
  EXPECT_TRUE(read_file(folder / fmt::format("checkpoint-8.{}-0.new", ::getpid())).ok());
  EXPECT_TRUE(read_file(folder / "checkpoint-6").ok());
}

}  // namespace
}  // namespace varpulis::os
