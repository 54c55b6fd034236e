#include "mqtt/skipped_ids.h"

#include <gtest/gtest.h>

namespace varpulis::mqtt {
namespace {

/// Each pair is the first and the last of identifiers that follow each other.
std::uint64_t skipped_in(std::initializer_list<std::pair<int, int>> runs) {
  SkippedIds ids;
  for (const auto& [first, last] : runs) {
    for (int id = first; id <= last; ++id) ids.see(static_cast<std::uint16_t>(id));
  }
  return ids.take();
}

TEST(SkippedIds, counts_gaps_of_a_broker_that_counts_up) {
  EXPECT_EQ(skipped_in({{1, 1000}, {5001, 5002}, {5010, 5010}}), 4007U);
  EXPECT_EQ(skipped_in({{65'000, 65'530}, {3, 4}}), 7U);
  EXPECT_EQ(skipped_in({{65'000, 65'535}, {1, 10}}), 0U);
}

TEST(SkippedIds, says_nothing_of_other_brokers) {
  EXPECT_EQ(skipped_in({{7, 7}, {900, 901}, {40'000, 40'050}, {50'000, 50'000}}), 0U);
  EXPECT_EQ(skipped_in({{1, 500}, {1, 200}, {501, 600}}), 0U);
}

TEST(SkippedIds, lets_a_new_connection_begin_anywhere) {
  SkippedIds ids;
  for (std::uint16_t id = 1; id <= 200; ++id) ids.see(id);
  ids.begin();
  ids.see(1);
  ids.see(5);
  EXPECT_EQ(ids.take(), 3U);
}

}  // namespace
}  // namespace varpulis::mqtt
