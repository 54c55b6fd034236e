#include "hosting/epoch_limit.h"

#include <gtest/gtest.h>

namespace varpulis::hosting {
namespace {

struct EpochCost {
  std::int64_t cpu_per_position = 0, wait_per_position = 0, wait_per_epoch = 0;
  bool has_cpu_time = true;
};

/// The limit after many full epochs.
std::size_t settled(EpochLimit& limit, const EpochCost& cost) {
  for (int epoch = 0; epoch < 40; ++epoch) {
    const auto positions = static_cast<std::int64_t>(limit.positions());
    const std::int64_t cpu = positions * cost.cpu_per_position;
    limit.observe({.positions = limit.positions(),
                   .elapsed_ns = cpu + positions * cost.wait_per_position + cost.wait_per_epoch,
                   .cpu_ns = cost.has_cpu_time ? std::optional(cpu) : std::nullopt},
                  EpochLimit::local_slice);
  }
  return limit.positions();
}

TEST(EpochLimit, follows_the_cpu_time_of_an_event) {
  EpochLimit limit;
  EXPECT_EQ(settled(limit, {.cpu_per_position = 1'000}), 4096U);
  EXPECT_EQ(settled(limit, {.cpu_per_position = ns_per_ms}), 5U);
  EXPECT_EQ(settled(limit, {.cpu_per_position = ns_per_s}), 1U);
  EXPECT_EQ(settled(limit, {}), EpochLimit::largest);
}

TEST(EpochLimit, a_starved_thread_reaches_the_same_limit) {
  EpochLimit limit;
  EXPECT_EQ(settled(limit, {.cpu_per_position = 1'000, .wait_per_epoch = 300 * ns_per_ms}), 4096U);
}

TEST(EpochLimit, no_wait_lowers_it) {
  for (const bool has_cpu_time : {true, false}) {
    EpochLimit limit;
    ASSERT_EQ(settled(limit, {.cpu_per_position = 1'000, .has_cpu_time = has_cpu_time}), 4096U);
    EXPECT_EQ(settled(limit, {.cpu_per_position = 1'000, .wait_per_position = ns_per_s, .has_cpu_time = has_cpu_time}),
              4096U);
  }
}

TEST(EpochLimit, long_waits_end_its_growth) {
  EpochLimit limit;
  EXPECT_EQ(settled(limit, {.cpu_per_position = 1'000, .wait_per_position = ns_per_ms}), 512U);
}

TEST(EpochLimit, epochs_that_are_not_full_do_not_raise_it) {
  EpochLimit limit;
  ASSERT_EQ(settled(limit, {.cpu_per_position = 1'000}), 4096U);
  limit.observe({.positions = 4095, .elapsed_ns = 1, .cpu_ns = 1}, EpochLimit::local_slice);
  EXPECT_EQ(limit.positions(), 4096U);
}

TEST(EpochLimit, starts_with_one_position_and_is_not_held_there_by_waits) {
  EpochLimit limit;
  EXPECT_EQ(limit.positions(), 1U);
  EXPECT_EQ(settled(limit, {.cpu_per_position = 1'000, .wait_per_epoch = ns_per_s}), EpochLimit::usual);
}

}  // namespace
}  // namespace varpulis::hosting
