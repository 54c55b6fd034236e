#include "live/calendar.h"

#include <gtest/gtest.h>

namespace varpulis::live {
namespace {

constexpr std::int64_t start = 1'700'000'000 * ns_per_s, far = 40 * ns_per_day;

TEST(Calendar, passes_over_a_jump_that_does_not_last) {
  for (const std::int64_t jump : {far, -far}) {
    Calendar calendar;
    EXPECT_EQ(calendar.at(start, 0), start);
    EXPECT_EQ(calendar.at(start + jump + 1, 1), start + 1);
    EXPECT_EQ(calendar.at(start + jump + 59 * ns_per_s, 59 * ns_per_s), start + 59 * ns_per_s);
    EXPECT_EQ(calendar.at(start + ns_per_hour, ns_per_hour), start + ns_per_hour);
    EXPECT_EQ(calendar.jumps(), 1U);
    const std::vector<std::string> news = calendar.take_news();
    ASSERT_EQ(news.size(), 2U);
    EXPECT_NE(news.front().find(jump > 0 ? "40 d ahead" : "40 d back"), std::string::npos);
  }
}

TEST(Calendar, follows_a_jump_that_has_lasted_for_a_minute) {
  Calendar calendar;
  EXPECT_EQ(calendar.at(start, 0), start);
  EXPECT_EQ(calendar.at(start + 2 * far, 0), start);
  // Another jump has its own minute.
  EXPECT_EQ(calendar.at(start + far + ns_per_minute, ns_per_minute), start + ns_per_minute);
  EXPECT_EQ(calendar.at(start + far + 2 * ns_per_minute, 2 * ns_per_minute), start + far + 2 * ns_per_minute);
  EXPECT_EQ(calendar.jumps(), 2U);
}

TEST(Calendar, follows_small_steps_at_once) {
  Calendar calendar;
  EXPECT_EQ(calendar.at(start, 0), start);
  EXPECT_EQ(calendar.at(start + 4 * ns_per_s, 0), start + 4 * ns_per_s);
  EXPECT_EQ(calendar.jumps(), 0U);
  EXPECT_TRUE(calendar.take_news().empty());
}

}  // namespace
}  // namespace varpulis::live
