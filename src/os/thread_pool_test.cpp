#include "os/thread_pool.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>

namespace varpulis::os {
namespace {

TEST(ThreadPool, runs_nested_work_once_with_any_number_of_threads) {
  for (const std::size_t threads : {1U, 2U, 16U}) {
    ThreadPool pool(threads);
    EXPECT_FALSE(pool.has_started());
    std::vector<int> calls(900);
    pool.for_each(30, [&](std::size_t i) { pool.for_each(30, [&](std::size_t j) { ++calls[30 * i + j]; }); });
    EXPECT_EQ(calls, std::vector<int>(900, 1));
    EXPECT_EQ(pool.has_started(), threads > 1);
  }
}

TEST(ThreadPool, a_waiting_thread_runs_other_tasks) {
  ThreadPool pool(2);
  std::promise<void> begun, released;
  ThreadPool::Task blocked = pool.submit([&] {
    begun.set_value();
    released.get_future().wait();
  });
  begun.get_future().wait();
  const ThreadPool::Task releasing = pool.submit([&] { released.set_value(); });
  EXPECT_FALSE(releasing.is_done());
  blocked.wait();
  EXPECT_TRUE(releasing.is_done());
}

TEST(ThreadPool, cancels_an_abandoned_task_and_rethrows_a_failure) {
  ThreadPool pool(1);
  bool has_run = false;
  ThreadPool::Task task = pool.submit([&] { has_run = true; });
  task = pool.submit([] { std::string().reserve(std::string::npos); });
  EXPECT_THROW(task.wait(), std::length_error);
  EXPECT_FALSE(has_run);
}

}  // namespace
}  // namespace varpulis::os
