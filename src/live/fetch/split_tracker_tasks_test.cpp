// The horizon of two tasks, from their reports to the rows that the merge releases.
#include <gtest/gtest.h>

#include "live/fetch/split_tracker.h"
#include "live/merge/split_merge.h"

namespace varpulis::live {
namespace {

class TaskHorizon : public ::testing::Test {
 protected:
  using Times = std::vector<std::int64_t>;
  static constexpr std::int64_t timeout = 1000;

  TaskHorizon() {
    tracker_.configure({{.connector = "a#0", .is_merged = true, .is_needed = true},
                        {.connector = "a#1", .is_merged = true, .is_needed = true, .wait_max = timeout}});
    for (const std::size_t task : {0U, 1U}) tracker_.expect_task(task, "a");
    tracker_.start({}, 0);
    for (const std::size_t task : {0U, 1U}) tracker_.note_started(task);
  }

  void add_rows(Times times) {
    auto batch = std::make_unique<SplitMerge::Batch>();
    batch->split = {"a#0", std::string(SplitMerge::sorted_split)};
    batch->times = std::move(times);
    merge_.push(std::move(batch));
  }

  Times released() {
    if (const auto list = tracker_.take_wait_list(now_)) merge_.wait_for(*WaitList::decode(*list));
    Times times;
    for (auto run = merge_.peek(9); run.batch != nullptr; run = merge_.peek(9)) {
      for (std::size_t i = 0; i < run.count; ++i) times.push_back(run.batch->times[run.batch->next + i]);
      merge_.pop(run, run.count);
    }
    return times;
  }

  Times report(std::size_t task, TaskProgress progress) {
    progress.idle_timeout = timeout;
    tracker_.set_progress(task, {.progress = *TaskProgress::decode(progress.encode())}, now_);
    return released();
  }

  SplitTracker tracker_{100};
  SplitMerge merge_;
  std::int64_t now_ = 0;
};

TEST_F(TaskHorizon, releases_overlapping_batches_in_order_up_to_the_slowest_task) {
  add_rows({2, 5, 9});
  add_rows({1, 4});
  EXPECT_EQ(report(0, {.time = 9}), Times());
  EXPECT_EQ(report(1, {.time = 5}), Times({1, 2, 4, 5}));
  EXPECT_FALSE(tracker_.is_waiting());
  EXPECT_EQ(report(1, {.time = 9}), Times{9});
  EXPECT_EQ(merge_.horizon()->time, 9);
}

TEST_F(TaskHorizon, an_idle_task_holds_only_its_pending_rows_until_input_resumes) {
  add_rows({3, 8});
  report(0, {.time = 9, .is_idle = true});
  EXPECT_EQ(report(1, {.time = 1, .pending = 5, .is_idle = true}), Times{3});
  EXPECT_FALSE(merge_.horizon_admits(6));
  EXPECT_EQ(report(1, {.is_idle = true}), Times{8});
  EXPECT_TRUE(merge_.horizon_admits(100));
  add_rows({20});
  EXPECT_EQ(report(0, {.time = 20}), Times());
  now_ += timeout / 2;
  EXPECT_EQ(report(1, {.is_idle = true}), Times{20});
  EXPECT_FALSE(merge_.horizon_admits(20));
}

TEST_F(TaskHorizon, an_unreachable_task_holds_and_pauses_the_others_until_max_wait) {
  add_rows({8});
  static_cast<void>(tracker_.add_batch(0, {}, 1000));
  report(0, {.time = 9});
  report(1, {.time = 1});
  EXPECT_FALSE(tracker_.is_paused(0, {}));
  tracker_.set_connected(1, false);
  EXPECT_TRUE(tracker_.is_paused(0, {}));
  EXPECT_EQ(released(), Times());
  std::vector<std::string> warnings;
  tracker_.review(now_ += timeout, false, warnings);
  EXPECT_EQ(warnings.size(), 1U);
  EXPECT_EQ(released(), Times{8});
}

}  // namespace
}  // namespace varpulis::live
