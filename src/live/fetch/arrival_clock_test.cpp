#include "live/fetch/arrival_clock.h"

#include <gtest/gtest.h>

namespace varpulis::live {
namespace {

TEST(ArrivalClock, goes_on_when_the_calendar_is_set_back) {
  ArrivalClock clock;
  EXPECT_EQ(clock.at(100, 0), 100);
  EXPECT_EQ(clock.at(50, 5), 105);
  EXPECT_EQ(clock.at(60, 7), 107);
  EXPECT_EQ(clock.at(200, 8), 200);
  clock.go_on_from(300, 10);
  EXPECT_EQ(clock.at(210, 12), 302);
}

}  // namespace
}  // namespace varpulis::live
