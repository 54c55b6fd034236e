#include "live/merge/split_merge.h"

#include <gtest/gtest.h>

namespace varpulis::live {
namespace {

void push_times(SplitMerge& merge, const char* split, std::vector<std::int64_t> times) {
  auto batch = std::make_unique<SplitMerge::Batch>();
  batch->split = {"S0", split};
  batch->times = std::move(times);
  merge.push(std::move(batch));
}

std::vector<std::int64_t> released_times(SplitMerge& merge) {
  std::vector<std::int64_t> times;
  for (SplitMerge::Run run; (run = merge.peek(1)).batch != nullptr; merge.pop(run, 1))
    times.push_back(run.batch->times[run.batch->next]);
  return times;
}

TEST(SplitMerge, releases_the_earliest_head_until_an_awaited_split_is_empty) {
  SplitMerge merge;
  merge.wait_for({.connectors = {{.name = "S0", .awaited = {{.name = "a"}}}}});
  push_times(merge, "b", {2, 1, 9});
  EXPECT_TRUE(released_times(merge).empty());
  push_times(merge, "a", {0, 5});
  EXPECT_EQ(released_times(merge), (std::vector<std::int64_t>{0, 2, 1, 5}));
  merge.wait_for({});
  EXPECT_EQ(released_times(merge), std::vector<std::int64_t>{9});
}

}  // namespace
}  // namespace varpulis::live
