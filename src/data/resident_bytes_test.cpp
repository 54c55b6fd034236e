#include "data/resident_bytes.h"

#include <gtest/gtest.h>

namespace varpulis::data {
namespace {

TEST(SampledBytes, is_exact_for_few_or_equal_elements) {
  EXPECT_EQ(sampled_bytes(0, [](std::size_t i) { return i; }), 0U);
  EXPECT_EQ(sampled_bytes(101, [](std::size_t i) { return i; }), 5050U);
  EXPECT_EQ(sampled_bytes(1'000'003, [](std::size_t) { return std::uint64_t{48}; }), 48'000'144U);
}

TEST(SampledBytes, sees_periodic_elements) {
  constexpr std::uint64_t count = 1U << 20U;
  for (const std::uint64_t period : {2, 3, 16, 50}) {
    const std::uint64_t expected = count / period * 5000;
    EXPECT_NEAR(sampled_bytes(count, [period](std::size_t i) { return i % period == 0 ? 5000U : 0U; }), expected,
                0.25 * expected)
        << period;
  }
}

TEST(SampledBytes, does_not_extrapolate_from_one_large_element) {
  for (std::size_t large = 0; large < 20'000; large += 37) {
    const auto bytes_of = [large](std::size_t i) { return i == large ? 1'000'000U : 48U; };
    EXPECT_NEAR(sampled_bytes(100'000, bytes_of), 5.3e6, 0.6e6) << large;
  }
}

}  // namespace
}  // namespace varpulis::data
