#include "input/thread_pair.h"

#include <gtest/gtest.h>

#include <thread>

namespace varpulis::codec {
namespace {

TEST(ThreadPair, leaves_work_undone_while_the_thread_has_its_own) {
  ThreadPair pair;
  const std::function<void()> work = [] { ADD_FAILURE(); };
  pair.reading.offer(work);
  EXPECT_FALSE(pair.reading.wait_or_work([] { return true; }));
  EXPECT_FALSE(pair.reading.withdraw());
}

TEST(ThreadPair, does_each_work_once_or_says_that_it_was_not_begun) {
  ThreadPair pair;
  std::atomic<bool> is_over = false;
  std::thread other([&] {
    while (pair.running.wait_or_work([&] { return is_over.load(); })) {}
  });
  int done = 0, said_done = 0;  // no atomics: withdraw() waits for the work
  std::atomic<bool> has_begun = false;
  const std::function<void()> work = [&] {
    has_begun = true;
    ++done;
  };
  for (int i = 0; i < 200; ++i) {
    has_begun = false;
    pair.running.offer(work);
    while (i % 10 == 0 && !has_begun) std::this_thread::yield();
    said_done += pair.running.withdraw() ? 1 : 0;
    EXPECT_EQ(done, said_done);
  }
  is_over = true;
  pair.wake();
  other.join();
  EXPECT_GE(done, 20);
}

}  // namespace
}  // namespace varpulis::codec
