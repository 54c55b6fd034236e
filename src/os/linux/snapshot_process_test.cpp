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
  Result<SnapshotProcess> work = SnapshotProcess::begin([&]() -> Result<void> {
    while (!std::filesystem::exists(go)) std::this_thread::yield();
    return write_file(path, text);
  });
  ASSERT_TRUE(work.ok());
  text = "after";
  EXPECT_FALSE(work->result().has_value());
  ASSERT_TRUE(write_file(go, "").ok());
  EXPECT_TRUE(work->wait().ok());
  EXPECT_EQ(*read_file(path), "before");
}

TEST(SnapshotProcess, gives_its_error) {
  Result<SnapshotProcess> work =
      SnapshotProcess::begin([]() -> Result<void> { return Error(ErrorCode::io, "no room"); });
  ASSERT_TRUE(work.ok());
  const Result<void> result = work->wait();
  ASSERT_FALSE(result.ok());
  EXPECT_EQ(result.error().message(), "no room");
}

TEST(SnapshotProcess, tells_how_it_was_ended) {
  Result<SnapshotProcess> work = SnapshotProcess::begin([]() -> Result<void> {
    std::raise(SIGKILL);
    return {};
  });
  ASSERT_TRUE(work.ok());
  EXPECT_EQ(work->wait().error().message(),
            "the snapshot process was terminated by signal 9. Hint: check the kernel log for an out-of-memory kill");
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
