#include "data/container_bytes.h"

#include <gtest/gtest.h>

namespace varpulis::data {
namespace {

TEST(ContainerBytes, a_small_sample_estimates_skewed_sizes) {
  std::vector<std::uint64_t> sizes;
  std::uint64_t total = 0, reads = 0;
  for (std::uint64_t rank = 1; rank <= 100'000; ++rank) total += sizes.emplace_back(1'000'000 / rank + rank % 2 * 50);
  const std::uint64_t estimate = sampled_sum(sizes, [&](std::uint64_t size) {
    ++reads;
    return size;
  });
  EXPECT_NEAR(static_cast<double>(estimate) / static_cast<double>(total), 1.0, 0.1);
  EXPECT_LT(reads, 400U);
}

}  // namespace
}  // namespace varpulis::data
