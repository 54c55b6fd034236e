#include "client/append_times.h"

#include <random>
#include <vector>

#include <gtest/gtest.h>

namespace varpulis::client {
namespace {

using Times = std::vector<std::int64_t>;
constexpr std::int64_t start_ms = 1'700'000'000'000, minute_ms = 60'000;

/// The messages become available in batches of up to `batch_max`.
Times corrected(Times times, std::size_t batch_max, std::mt19937& random) {
  AppendTimes partition;
  for (std::size_t judged = 0, fetched = 0; judged < times.size();) {
    fetched = std::min(times.size(), fetched + 1 + random() % batch_max);
    judged += partition.correct(std::span(times).subspan(judged, fetched - judged), fetched == times.size());
    EXPECT_LE(fetched - judged, AppendTimes::successors);
  }
  return times;
}

TEST(AppendTimes, a_fast_clock_gets_the_time_before_it_wherever_batches_end) {
  for (unsigned seed = 0; seed < 50; ++seed) {
    std::mt19937 random(seed);
    Times times = {start_ms}, expected = times;
    for (std::int64_t i = 1; i < 1'000; ++i) {
      const bool is_fast = i < 900 && random() % 5 == 0;
      times.push_back(start_ms + i * 1'000 + (is_fast ? 10 * minute_ms : 0));
      expected.push_back(is_fast ? expected.back() : times.back());
    }
    ASSERT_EQ(corrected(times, 1 + seed * 4, random), expected) << "seed " << seed;
  }
}

TEST(AppendTimes, the_first_message_can_be_the_fast_one) {
  Times times = {start_ms + 10 * minute_ms, start_ms, start_ms + 1, start_ms + 2};
  EXPECT_EQ(AppendTimes().correct(times, true), times.size());
  EXPECT_EQ(times.front(), start_ms);
}

TEST(AppendTimes, gaps_slow_clocks_and_missing_times_change_nothing) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  Times times;
  std::int64_t now = start_ms;
  for (int i = 0; i < 5'000; ++i) {
    now += random() % 10 == 0 ? 90 * minute_ms : 500;
    const auto kind = random() % 10;
    times.push_back(i > 4'900 || kind > 2 ? now : kind == 0 ? -1 : now - 24 * 60 * minute_ms);
  }
  EXPECT_EQ(corrected(times, 30, random), times);
}

}  // namespace
}  // namespace varpulis::client
