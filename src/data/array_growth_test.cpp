#include "data/array_growth.h"

#include <gtest/gtest.h>

#include "data/deadline_queue.h"

namespace varpulis::data {
namespace {

TEST(ArrayGrowth, keeps_the_elements_and_their_order) {
  LargeVector<std::string> vector;
  const auto element = [](std::size_t i) { return std::to_string(i) + std::string(i % 20, 'x'); };
  for (std::size_t i = 0; i < 300'000; ++i) {
    resize_releasing(vector, i + 1);
    vector[i] += element(i);
  }
  ASSERT_EQ(vector.size(), 300'000U);
  for (std::size_t i = 0; i < vector.size(); ++i) ASSERT_EQ(vector[i], element(i));
}

TEST(ArrayGrowth, keeps_the_deadlines_of_a_ring_that_has_wrapped) {
  DeadlineQueue queue;
  std::int64_t pushed = 0, popped = 0;
  do {
    for (int i = 0; i < 3 && pushed < 300'000; ++i) queue.push({.time = pushed++});
    ASSERT_EQ(queue.front().time, popped++);
    queue.pop();
  } while (!queue.empty());
  EXPECT_EQ(popped, 300'000);
}

}  // namespace
}  // namespace varpulis::data
