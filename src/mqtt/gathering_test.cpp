#include "mqtt/gathering.h"

#include <gtest/gtest.h>

namespace varpulis::mqtt {
namespace {

class GatheringTest : public ::testing::Test {
 protected:
  using Wait = Gathering::Wait;

  /// Of messages of 100 bytes, so many microseconds after the read before.
  Wait read(std::int64_t after_us, std::size_t messages, std::size_t unacknowledged = 0) {
    now_ += after_us * 1000;
    return gathering_.after(
        {.now = now_, .bytes = 100 * messages, .messages = messages, .unacknowledged = unacknowledged});
  }

 private:
  Gathering gathering_;
  std::int64_t now_ = 0;
};

TEST_F(GatheringTest, never_holds_back_messages_that_come_one_by_one) {
  for (int i = 0; i < 1000; ++i) ASSERT_EQ(read(20, 1), Wait::not_at_all);
}

TEST_F(GatheringTest, never_holds_back_a_thin_stream) {
  for (int i = 0; i < 1000; ++i) ASSERT_EQ(read(1000, 3), Wait::not_at_all);
}

TEST_F(GatheringTest, pauses_while_the_stream_is_dense) {
  for (int i = 0; i < 7; ++i) ASSERT_EQ(read(20, 2), Wait::not_at_all);
  EXPECT_EQ(read(20, 2), Wait::whole_pause);
  for (int i = 0; i < 100; ++i) ASSERT_EQ(read(1100, 50), Wait::whole_pause);
  EXPECT_EQ(read(5000, 1), Wait::not_at_all);
}

TEST_F(GatheringTest, reads_on_where_much_is_waiting) {
  for (int i = 0; i < 100; ++i) ASSERT_EQ(read(100, 200), Wait::not_at_all);
}

TEST_F(GatheringTest, does_not_keep_a_broker_waiting_whose_window_may_be_full) {
  for (int i = 0; i < 100; ++i) ASSERT_EQ(read(300, 20, 20), Wait::until_acknowledged);
}

TEST_F(GatheringTest, pauses_where_the_window_has_proved_twice_as_large_as_needed) {
  EXPECT_EQ(read(0, 100, 100), Wait::until_acknowledged);
  EXPECT_EQ(read(5000, 50, 50), Wait::whole_pause);
  EXPECT_EQ(read(1100, 51, 51), Wait::until_acknowledged);
}

TEST_F(GatheringTest, pauses_longer_where_it_has_proved_four_times_as_large) {
  EXPECT_EQ(read(0, 100, 100), Wait::until_acknowledged);
  EXPECT_EQ(read(5000, 25, 25), Wait::double_pause);
  EXPECT_EQ(read(2100, 26, 26), Wait::whole_pause);
}

}  // namespace
}  // namespace varpulis::mqtt
