#include "live/input_watch.h"

#include <gtest/gtest.h>

namespace varpulis::live {
namespace {

TEST(InputWatch, holds_nothing_before_the_first_confirmation) { EXPECT_FALSE(InputWatch().holds_clock(ns_per_day)); }

TEST(InputWatch, tolerates_a_short_gap) {
  InputWatch watch;
  watch.confirm(0);
  EXPECT_FALSE(watch.holds_clock(5 * ns_per_s));
  watch.confirm(5 * ns_per_s);
  EXPECT_FALSE(watch.holds_clock(5 * ns_per_s));
}

TEST(InputWatch, holds_during_an_outage_and_twice_as_long_after_it) {
  InputWatch watch;
  watch.confirm(0);
  EXPECT_TRUE(watch.is_interrupted(6 * ns_per_s));
  for (std::int64_t second = 8; second < 30; ++second) {
    watch.confirm(second * ns_per_s);
    EXPECT_FALSE(watch.is_interrupted(second * ns_per_s));
    EXPECT_EQ(watch.holds_clock(second * ns_per_s), second < 24) << second;
  }
}

TEST(InputWatch, limits_the_grace_period_and_never_shortens_it) {
  InputWatch watch;
  watch.note_outage(0, ns_per_hour);
  watch.note_outage(ns_per_hour, ns_per_hour + ns_per_s);
  EXPECT_EQ(watch.held_until(), ns_per_hour + 30 * ns_per_s);
}

TEST(InputWatch, releases_the_clock_when_confirmations_are_no_longer_expected) {
  InputWatch watch;
  watch.confirm(0);
  watch.stop_expecting();
  EXPECT_FALSE(watch.holds_clock(ns_per_hour));
}

}  // namespace
}  // namespace varpulis::live
