#include "cluster/tasks/task_log.h"

#include <gtest/gtest.h>

namespace varpulis::cluster {
namespace {

TEST(TaskLog, returns_its_entries_whether_or_not_they_can_spill) {
  for (const bool can_spill : {true, false}) {
    int warnings = 0;
    TaskLog log(
        {.memory_bytes_max = 20, .spill_directory = ::testing::TempDir() + (can_spill ? "" : "/missing/directory")},
        [&](std::string_view) { ++warnings; });
    for (const std::string& snapshot : {std::string(50, 's'), std::string("small")}) {
      log.reset(snapshot);
      const auto request = [](std::size_t i) { return std::string(i % 7, static_cast<char>('a' + i)); };
      for (std::size_t i = 0; i < 20; ++i) log.append(request(i), 0);
      EXPECT_EQ(log.snapshot()->read_all().value(), snapshot);
      ASSERT_EQ(log.end() - log.begin(), 20U);
      for (std::size_t i = 0; i < 20; ++i) EXPECT_EQ(log.request(log.begin() + i).value(), request(i));
    }
    EXPECT_EQ(warnings, can_spill ? 0 : 1);
  }
}

TEST(TaskLog, keeps_the_requests_after_a_snapshot_that_arrives_late) {
  TaskLog log({.bytes_min = 1000, .memory_bytes_max = 4, .spill_directory = ::testing::TempDir()}, nullptr);
  const std::shared_ptr<SpillBuffer> older = log.begin_snapshot();
  log.append("before", 1000);
  const std::shared_ptr<SpillBuffer> newer = log.begin_snapshot();
  log.append("after", 0);
  for (const char* const chunk : {"sn", "apsh", "ot"}) newer->append(chunk);
  log.compact(1, newer);
  log.compact(0, older);
  EXPECT_EQ(log.snapshot()->read_all().value(), "snapshot");
  ASSERT_EQ(log.begin(), 1U);
  ASSERT_EQ(log.end(), 2U);
  EXPECT_EQ(log.request(1).value(), "after");
  EXPECT_FALSE(log.needs_snapshot());
}

TEST(TaskLog, needs_a_snapshot_at_twice_the_size_of_the_last_one) {
  TaskLog log({.bytes_min = 1000}, nullptr);
  log.append("request", 500);
  EXPECT_FALSE(log.needs_snapshot());
  log.append("request", 500);
  EXPECT_TRUE(log.needs_snapshot());
  log.reset(std::string(5000, 's'));
  log.append(std::string(9000, 'r'), 0);
  EXPECT_FALSE(log.needs_snapshot());
  log.append(std::string(1000, 'r'), 0);
  EXPECT_TRUE(log.needs_snapshot());
}

}  // namespace
}  // namespace varpulis::cluster
