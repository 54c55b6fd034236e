#include <csignal>

#include <gtest/gtest.h>
#include <pthread.h>

#include "base/testing/folder.h"
#include "os/posix/native.h"
#include "os/resources.h"
#include "os/sandbox.h"
#include "os/snapshot_process.h"
#include "os/text_file.h"

namespace varpulis::os {
namespace {

TEST(Portable, threads_have_large_stacks_whatever_the_default) {
  const auto use_six_megabytes = [] {
#ifdef __GLIBC__  // imitates macOS
    pthread_attr_t small;
    ::pthread_attr_init(&small);
    ::pthread_attr_setstacksize(&small, 512 << 10);
    ::pthread_setattr_default_np(&small);
#endif
    std::thread([] {
      volatile char frame[6 << 20];
      for (std::size_t i = sizeof frame; i > 0; i -= 1024) frame[i - 1] = 0;
      std::_Exit(frame[1023]);
    }).join();
  };
  EXPECT_EXIT(use_six_megabytes(), ::testing::ExitedWithCode(0), "");
}

TEST(Portable, the_sandbox_ends_a_process_that_exceeds_its_memory) {
  const auto exceed = [] {
    if (!enter_sandbox({.memory_bytes = 64 << 20, .cpu_seconds = 15, .open_files = 16})) std::_Exit(1);
    const std::string large(128 << 20, 'x');
    for (int i = 0; i < 30; ++i) ::sleep(1);
    std::_Exit(standard_error().write(large) ? 2 : 3);
  };
  EXPECT_EXIT(exceed(), ::testing::KilledBySignal(SIGABRT), "");
}

TEST(Portable, the_sandbox_allows_a_slow_exit) {
  const auto exit_slowly = [] {
    const auto linger = [] { ::sleep(1); };  // on a busy machine the monitor only runs less often
    // Registered first, so it runs after the destructors of the sandbox's statics.
    if (std::atexit(linger) != 0) std::_Exit(1);
    if (std::fflush(nullptr) != 0) std::_Exit(1);  // the sandbox may not write to a file
    if (!enter_sandbox({.memory_bytes = 1 << 30, .cpu_seconds = 15, .open_files = 16})) std::_Exit(2);
    std::exit(0);  // NOLINT(concurrency-mt-unsafe): exiting beside the monitor thread is the subject
  };
  GTEST_FLAG_SET(death_test_style, "threadsafe");  // a new process, in which no static exists yet
  EXPECT_EXIT(exit_slowly(), ::testing::ExitedWithCode(0), "");
}

TEST(Portable, the_limit_on_open_files_is_raised) {
  const auto raise_from_256 = [] {
    const rlimit files{.rlim_cur = 256, .rlim_max = 1000};
    std::_Exit(::setrlimit(RLIMIT_NOFILE, &files) == 0 && raise_open_file_limit() == 1000U ? 0 : 1);
  };
  EXPECT_EXIT(raise_from_256(), ::testing::ExitedWithCode(0), "");
}

TEST(Portable, reserving_space_keeps_the_content_and_never_shrinks) {
  const TestFolder folder;
  ASSERT_TRUE(write_file(folder / "file", "abc").ok());
  const File file = File::open(folder / "file", {Access::write}).value;
  EXPECT_FALSE(file.reserve(600'003));
  EXPECT_FALSE(file.reserve(1));
  EXPECT_TRUE(*read_file(folder / "file") == "abc" + std::string(600'000, '\0'));
}

TEST(Portable, has_no_snapshot_processes) {
  EXPECT_EQ(SnapshotProcess::begin(nullptr).error().code(), ErrorCode::unsupported);
}

}  // namespace

}  // namespace varpulis::os
