#include "hosting/work_queue.h"

#include <atomic>

#include <gtest/gtest.h>

#include "hosting/testing/latch.h"

namespace varpulis::hosting {
namespace {

TEST(WorkQueue, lets_owners_take_turns) {
  std::string order;
  Latch begun(1), go_on(1);
  {
    WorkQueue work(1);
    EXPECT_TRUE(work.try_add("a", [&] {
      begun.count_down();
      go_on.wait();
    }));
    begun.wait();
    for (int i = 0; i < 3; ++i) EXPECT_TRUE(work.try_add("a", [&] { order += 'a'; }));
    for (int i = 0; i < 2; ++i) EXPECT_TRUE(work.try_add("b", [&] { order += 'b'; }));
    work.add([&] { order += '-'; });
    go_on.count_down();
  }
  // After its turn an owner is behind the others.
  EXPECT_EQ(order, "b-abaa");
}

TEST(WorkQueue, keeps_a_thread_for_others) {
  Latch ends(1), done(1);
  WorkQueue work(2);
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(work.try_add("greedy", [&] { ends.wait(); }));
  EXPECT_TRUE(work.try_add("modest", [&] { done.count_down(); }));
  done.wait();
  ends.count_down();
  work.drain();
}

TEST(WorkQueue, refuses_what_is_too_much_of_one_owner) {
  Latch ends(1), begun(1);
  std::atomic<std::size_t> runs = 0;
  WorkQueue work(1);
  EXPECT_TRUE(work.try_add("greedy", [&] {
    begun.count_down();
    ends.wait();
  }));
  begun.wait();
  for (std::size_t i = 0; i < WorkQueue::waiting_max; ++i) EXPECT_TRUE(work.try_add("greedy", [&] { ++runs; }));
  EXPECT_FALSE(work.try_add("greedy", [&] { ++runs; }));
  EXPECT_TRUE(work.try_add("modest", [&] { ++runs; }));
  ends.count_down();
  work.drain();
  EXPECT_EQ(runs, WorkQueue::waiting_max + 1);
}

}  // namespace
}  // namespace varpulis::hosting
