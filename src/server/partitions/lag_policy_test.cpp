#include "server/partitions/lag_policy.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

class LagScaling : public ::testing::Test {
 public:
  /// One sample per second at 1,000 events per second. Follows the advice and returns the final count.
  std::uint32_t run(int seconds, std::int64_t queued_seconds, double utilization) {
    for (int i = 0; i < seconds; ++i) {
      sample.at += ns_per_s;
      sample.events += 1000;
      sample.busy_seconds += utilization;
      sample.queued_ns = queued_seconds * ns_per_s;
      sample.task_events[0] += hot_events;
      sample.task_events[1] += 1000 - hot_events;
      advice = policy.observe(sample, current);
      current.count = advice.count;
    }
    return current.count;
  }

  LagPolicy policy;
  LoadSample sample{.task_events = {0, 0}};
  std::uint64_t hot_events = 500;
  ScalingRange current{.count = 3, .count_min = 2, .count_max = 7};
  ScalingAdvice advice;
};

TEST_F(LagScaling, doubles_after_each_delay_up_to_the_maximum) {
  EXPECT_EQ(run(30, 5, 1), 3U);
  EXPECT_EQ(run(2, 5, 1), 6U);
  EXPECT_EQ(run(30, 5, 1), 6U);
  EXPECT_EQ(run(300, 5, 1), 7U);
  EXPECT_THAT(advice.reason, ::testing::HasSubstr("the maximum is 7"));
}

TEST_F(LagScaling, halves_after_a_longer_delay_down_to_the_minimum) {
  current.count = 7;
  EXPECT_EQ(run(300, 0, 0.1), 7U);
  EXPECT_EQ(run(2, 0, 0.1), 4U);
  EXPECT_EQ(run(2000, 0, 0.1), 2U);
}

TEST_F(LagScaling, ignores_bursts_and_a_backlog_that_drains) {
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(run(25, 5, 1), 3U);
    EXPECT_EQ(run(250, 0, 0.1), 3U);
  }
  for (const int lag : {64, 32, 16, 8}) EXPECT_EQ(run(25, lag, 1), 3U);
}

TEST_F(LagScaling, counts_the_backlog_of_the_brokers) {
  sample.backlog = 1500;
  EXPECT_EQ(run(100, 0, 1), 3U);
  sample.backlog = 2500;
  EXPECT_EQ(run(35, 0, 1), 6U);
}

TEST_F(LagScaling, does_not_add_tasks_for_a_slow_sink) {
  EXPECT_EQ(run(600, 5, 0.1), 3U);
  EXPECT_THAT(advice.reason, ::testing::HasSubstr("only 10%"));
}

TEST_F(LagScaling, does_not_add_tasks_for_a_hot_key) {
  hot_events = 950;
  EXPECT_EQ(run(600, 5, 1), 3U);
  EXPECT_THAT(advice.reason, ::testing::HasSubstr("95%"));
}

TEST_F(LagScaling, restarts_the_delay_when_the_pipeline_restarts) {
  run(25, 5, 1);
  sample.busy_seconds = 0;
  EXPECT_EQ(run(25, 5, 1), 3U);
}

TEST_F(LagScaling, scales_workers_by_the_utilization_of_all_tasks_within_what_is_available) {
  const tenancy::Partitioning independent{
      .count = 8, .is_independent = true, .workers = 2, .workers_min = 1, .workers_max = 16};
  EXPECT_EQ(ScalingRange::of(independent, 20).count_max, 8U);
  EXPECT_EQ(ScalingRange::of(independent, 0).count, 1U);
  current = ScalingRange::of(independent, 3);
  sample.parallelism = 8;
  EXPECT_EQ(run(40, 5, 2), 2U);
  EXPECT_EQ(run(200, 5, 8), 3U);
  EXPECT_THAT(advice.reason, ::testing::HasSubstr("add a worker"));
  EXPECT_EQ(run(310, 0, 1), 2U);
}

TEST_F(LagScaling, settles_under_any_steady_load) {
  current.count_max = 64;
  for (const double cores : {0.1, 2.9, 40.0, 15.9, 7.0, 0.9}) {
    const auto step = [&] { return run(1, cores > current.count ? 5 : 0, std::min(cores / current.count, 1.0)); };
    for (int i = 0; i < 2000; ++i) step();
    const std::uint32_t settled = current.count;
    EXPECT_GE(settled, cores);
    for (int i = 0; i < 1000; ++i) ASSERT_EQ(step(), settled) << cores;
  }
}

}  // namespace
}  // namespace varpulis::server
