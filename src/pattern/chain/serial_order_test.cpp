#include "pattern/chain/serial_order.h"

#include <numeric>
#include <random>

#include <gtest/gtest.h>

namespace varpulis::pattern {
namespace {

TEST(SerialOrder, sorts_dense_and_sparse_serials) {
  std::mt19937_64 generator(1);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  for (const std::uint64_t gap_max : {1U, 5U, 128U, 1'000'000U}) {
    for (std::size_t size = 0; size < 200; ++size) {
      std::vector<std::uint32_t> runs(size);
      std::iota(runs.begin(), runs.end(), 0U);
      std::vector<std::uint32_t> expected = runs;
      std::ranges::shuffle(expected, generator);
      std::vector<std::uint64_t> serials(size);
      std::uint64_t serial = generator() / 2;
      for (const std::uint32_t run : expected) serials[run] = serial += 1 + generator() % gap_max;
      sort_by_serial(runs, [&serials](std::uint32_t run) { return serials[run]; });
      ASSERT_EQ(runs, expected) << gap_max;
    }
  }
}

}  // namespace
}  // namespace varpulis::pattern
