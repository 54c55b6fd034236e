#include "sums/small_sums.h"

#include <gtest/gtest.h>

#include <array>
#include <limits>

namespace varpulis::sums {
namespace {

constexpr std::int64_t greatest = std::numeric_limits<std::int64_t>::max();

TEST(SmallSums, lose_no_bit_that_two_doubles_cannot_hold) {
  SmallSums sums;
  sums.reserve_slots(2);
  for (const double number : {0x1p300, 0x1p100, 1.0, -0x1p300, -0x1p100}) sums.add(1, number);
  sums.add(1, std::int64_t{2});
  EXPECT_EQ(sums.total(1), 3.0);
  EXPECT_EQ(sums.count(1), 6U);
  EXPECT_EQ(sums.count(0), 0U);
  sums.clear(1);
  EXPECT_EQ(sums.total(1), 0.0);
  EXPECT_EQ(sums.bytes(), 2 * 32U);
}

TEST(SmallSums, add_ints_beyond_64_bits) {
  SmallSums sums;
  sums.reserve_slots(2);
  const std::array<std::int64_t, 3> up{greatest, greatest, 5}, down{-greatest, -greatest, -1};
  for (const auto& numbers : {up, down}) {
    sums.add(0, numbers.data(), numbers.size());
    for (const std::int64_t number : numbers) sums.add(1, number);
  }
  EXPECT_EQ(sums.total(0), 4.0);
  EXPECT_EQ(sums.total(1), 4.0);
}

TEST(SmallSums, pass_over_nan_among_many) {
  std::vector<double> numbers(301, 0.5);
  numbers[100] = std::numeric_limits<double>::quiet_NaN();
  SmallSums sums;
  sums.reserve_slots(1);
  sums.add(0, numbers.data(), numbers.size());
  EXPECT_EQ(sums.total(0), 150.0);
  EXPECT_EQ(sums.count(0), 300U);
}

TEST(SmallSums, read_and_write_what_exact_sums_do) {
  std::array<ExactSum, 2> exact;
  exact[0].add(1.5);
  exact[0].add(std::int64_t{2});
  exact[1].add(std::numeric_limits<double>::infinity());
  state::SnapshotWriter saved, again;
  saved.put(std::uint64_t{exact.size()});
  for (const ExactSum& sum : exact) sum.save(saved);
  SmallSums sums;
  state::SnapshotReader reader(saved.bytes());
  ASSERT_TRUE(sums.load(reader).ok());
  EXPECT_EQ(sums.total(0), 3.5);
  EXPECT_EQ(sums.total(1), std::numeric_limits<double>::infinity());
  sums.save(again);
  EXPECT_EQ(again.bytes(), saved.bytes());
}

}  // namespace
}  // namespace varpulis::sums
