#include "hosting/crash_watch.h"

#include <csignal>

#include <gtest/gtest.h>

#include "base/testing/folder.h"

namespace varpulis::hosting {
namespace {

TEST(CrashWatch, gives_up_what_crashes_the_process_twice) {
  const TestFolder place;
  const std::string folder = place / ".";
  const auto crash = [&] {
    watch_crashes();
    static_cast<void>(prepare(folder, "1.0", [] { std::raise(SIGSEGV); }));
  };
  for (const bool is_second : {false, true}) {
    EXPECT_EXIT(crash(), ::testing::KilledBySignal(SIGSEGV), "");
    const std::optional<live::StopNote> note = live::read_stop_note(folder);
    ASSERT_TRUE(note);
    EXPECT_EQ(note->is_alone, is_second);
  }
  int runs = 0;
  EXPECT_FALSE(prepare(folder, "1.0", [&] { ++runs; }));
  EXPECT_EQ(runs, 0);
  EXPECT_TRUE(prepare(folder, "1.1", [&] { ++runs; }));
  EXPECT_TRUE(prepare({}, "1.0", [&] { ++runs; }));
  EXPECT_EQ(runs, 2);
}

}  // namespace
}  // namespace varpulis::hosting
