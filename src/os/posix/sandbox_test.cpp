#include "os/sandbox.h"

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "os/host.h"
#include "os/process.h"
#include "os/signals.h"
#include "os/text_file.h"

namespace varpulis::os {
namespace {

TEST(Sandbox, allows_reading_but_no_writing_sockets_or_programs) {
  const TestFolder folder;
  const std::string path = folder / "file";
  ASSERT_TRUE(write_file(path, "before").ok());
  const auto try_everything = [&] {
    std::ignore = install_signal_handlers();
    const bool holds = enter_sandbox({.memory_bytes = 1U << 30U, .cpu_seconds = 15, .open_files = 16}) &&
                       read_file(path).ok() && !write_file(path, "after").ok() &&
                       is_denied(check_bind("127.0.0.1", 0)) && is_denied(replace_process("/bin/sh", {"-c", "exit 1"}));
    std::_Exit(holds ? 0 : 1);
  };
  EXPECT_EXIT(try_everything(), ::testing::ExitedWithCode(0), "");
  EXPECT_EQ(*read_file(path), "before");
}

}  // namespace

}  // namespace varpulis::os
