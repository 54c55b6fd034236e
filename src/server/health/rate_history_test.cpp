#include "server/health/rate_history.h"

#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

TEST(RateHistory, retains_one_hour_in_points_of_ten_seconds) {
  RateHistory history;
  for (std::uint64_t second = 0; second <= 7200; ++second)
    history.observe({.date = static_cast<std::int64_t>(second) * ns_per_s, .events = 5 * second, .lag = {}});
  const std::vector<RateHistory::Point> points = history.points(2 * ns_per_hour);
  ASSERT_EQ(points.size(), 360U);
  EXPECT_EQ(points.front().from, ns_per_hour);
  EXPECT_EQ(points.back().events, 50U);
  EXPECT_TRUE(history.points(3 * ns_per_hour).empty());
}

TEST(RateHistory, a_recovery_is_a_gap_and_no_burst) {
  RateHistory history;
  history.observe({.date = ns_per_s, .events = 10, .lag = {}});
  history.observe({.date = 2 * ns_per_s, .events = 13, .lag = {.input = 7}});
  history.observe({.date = 3 * ns_per_s, .events = 14, .lag = {}});
  history.interrupt();
  history.observe({.date = 5 * ns_per_s, .events = 9000, .lag = {}});
  history.observe({.date = 6 * ns_per_s, .events = 9002, .lag = {}});
  const std::vector<RateHistory::Point> points = history.points(6 * ns_per_s);
  ASSERT_EQ(points.size(), 2U);
  EXPECT_EQ(points.front().events, 4U);
  EXPECT_EQ(points.front().lag.input, 7);
  EXPECT_EQ(points.back().events, 2U);
}

}  // namespace
}  // namespace varpulis::server
