#include "hosting/executor.h"

#include <sys/resource.h>

#include <atomic>
#include <functional>
#include <future>

#include <gtest/gtest.h>

#include "base/time.h"
#include "hosting/testing/latch.h"

namespace varpulis::hosting {
namespace {

/// Time passes with each look at it.
class CountingClock final : public Clock {
 public:
  explicit CountingClock(std::int64_t step = 1) : step_(step) {}
  [[nodiscard]] std::int64_t now() override { return now_ += step_; }
  [[nodiscard]] std::int64_t date() override { return now(); }
  [[nodiscard]] bool wait_until(std::int64_t /*moment*/) override { return true; }

 private:
  const std::int64_t step_;
  std::atomic<std::int64_t> now_ = 0;
};

class Work final : public Executor::Task {
 public:
  Work(Executor::Group& group, std::function<Next()> work) : Task(group), work_(std::move(work)) {}
  Next run() override { return work_(); }
  Next run_briefly() override { return work_(); }

 private:
  std::function<Next()> work_;
};

TEST(Executor, runs_a_task_on_one_thread_at_a_time_and_after_every_wake) {
  CountingClock clock;
  Executor::Group group;
  Executor executor(clock, {.threads = 4, .threads_of_group = 4});
  std::atomic<int> inside = 0, most = 0, seen = 0;
  std::atomic<int> wanted = 0;
  std::atomic<bool> has_ended = false;
  Latch done(1);
  Work task(group, [&] {
    most = std::max<int>(most, ++inside);
    seen = wanted.load();
    --inside;
    if (seen == 1000 && !has_ended.exchange(true)) done.count_down();
    return seen == 1000 ? Executor::Task::Next() : Executor::Task::at_once;
  });
  for (int i = 1; i <= 1000; ++i) {
    wanted = i;
    executor.wake(task);
  }
  done.wait();
  executor.remove(task);
  EXPECT_EQ(most, 1);
  EXPECT_EQ(seen, 1000);
}

TEST(Executor, shares_the_time_among_groups_not_tasks) {
  CountingClock clock;
  Executor::Group crowd, alone;
  Executor executor(clock, {});
  constexpr int turns = 1000;
  std::atomic<int> of_crowd = 0, of_one = 0;
  Latch done(1), ready(1);
  const auto use = [&clock] {
    for (int i = 0; i < 10; ++i) static_cast<void>(clock.now());
  };
  std::vector<std::unique_ptr<Work>> tasks;
  for (int i = 0; i < 20; ++i) {
    tasks.push_back(std::make_unique<Work>(crowd, [&] {
      ready.wait();
      use();
      if (of_one < turns) ++of_crowd;
      return of_one < turns ? Executor::Task::Next(Executor::Task::at_once) : Executor::Task::Next();
    }));
    executor.wake(*tasks.back());
  }
  Work one(alone, [&] {
    use();
    if (++of_one < turns) return Executor::Task::Next(Executor::Task::at_once);
    done.count_down();
    return Executor::Task::Next();
  });
  executor.wake(one);
  ready.count_down();
  done.wait();
  EXPECT_NEAR(of_crowd, turns, turns / 10);
  executor.remove(one);
  for (const auto& task : tasks) executor.remove(*task);
}

TEST(Executor, keeps_a_thread_for_others) {
  CountingClock clock;
  Executor::Group greedy, modest;
  Executor executor(clock, {.threads = 2});
  Latch hangs(1), done(1);
  Work first(greedy, [&] { return hangs.wait(), Executor::Task::Next(); }), second(greedy, [&] { return hangs.wait(), Executor::Task::Next(); });
  Work other(modest, [&] { return done.count_down(), Executor::Task::Next(); });
  executor.wake(first);
  executor.wake(second);
  executor.wake(other);
  done.wait();
  hangs.count_down();
  for (Work* const task : {&first, &second, &other}) executor.remove(*task);
}

TEST(Executor, puts_who_uses_much_behind_others) {
  CountingClock clock(10 * ns_per_ms);
  Executor::Group heavy, light;
  Executor executor(clock, {.threads = 1, .threads_of_group = 1, .threads_behind = 1});
  const auto priority = [] { return ::getpriority(PRIO_PROCESS, 0); };
  Latch is_behind(1), done(1);
  std::atomic<bool> was_behind = false;
  Work works(heavy, [&] {
    if (priority() > 0 && !was_behind.exchange(true)) is_behind.count_down();
    return Executor::Task::at_once;
  });
  int priority_of_light = -1;
  Work rests(light, [&] {
    priority_of_light = priority();
    done.count_down();
    return Executor::Task::Next();
  });
  executor.wake(works);
  is_behind.wait();
  executor.wake(rests);
  done.wait();
  EXPECT_EQ(priority_of_light, priority());
  executor.remove(works);
  executor.remove(rests);
}

TEST(Executor, rings_the_alarm_that_a_thread_behind_has_set) {
  CountingClock clock(10 * ns_per_ms);
  Executor::Group heavy;
  Executor executor(clock, {.threads = 1, .threads_of_group = 1, .threads_behind = 1});
  std::promise<void> has_rung;
  int runs = 0;
  // Long before its 1000th run it is behind, and the thread that rings alarms has nothing to wait for.
  Work works(heavy, [&]() -> Executor::Task::Next {
    if (++runs <= 1000) return runs < 1000 ? Executor::Task::at_once : clock.now();
    has_rung.set_value();
    return {};
  });
  executor.wake(works);
  EXPECT_EQ(has_rung.get_future().wait_for(std::chrono::seconds(20)), std::future_status::ready);
  executor.remove(works);
}

TEST(Executor, does_not_run_what_was_removed) {
  CountingClock clock;
  Executor::Group group;
  Executor executor(clock, {.threads = 2, .threads_of_group = 2});
  std::atomic<int> runs = 0;
  Work task(group, [&] {
    ++runs;
    return Executor::Task::at_once;
  });
  executor.wake(task);
  while (runs < 10) std::this_thread::yield();
  executor.remove(task);
  const int then = runs;
  executor.wake(task);
  Work other(group, [&] { return Executor::Task::Next(); });
  executor.wake(other);
  executor.remove(other);
  EXPECT_EQ(runs, then);
}

/// Whether the task ran on this thread when it was offered; else it has run on another one by now.
bool ran_here(Executor& executor, Executor::Group& group, const std::function<void()>& work) {
  std::promise<std::thread::id> thread;
  Work task(group, [&] {
    work();
    thread.set_value(std::this_thread::get_id());
    return Executor::Task::Next();
  });
  executor.run_here(task);
  const bool is_here = thread.get_future().get() == std::this_thread::get_id();
  executor.remove(task);
  return is_here;
}

TEST(Executor, lends_no_thread_for_a_while_to_a_group_that_has_kept_one_for_long) {
  CountingClock clock(ns_per_ms / 10);
  const auto pass = [&clock](int ms) {
    for (int i = 0; i < 10 * ms; ++i) static_cast<void>(clock.now());
  };
  Executor::Group slow, other;
  Executor executor(clock, {.threads = 1});
  EXPECT_TRUE(ran_here(executor, slow, [] {}));
  EXPECT_TRUE(ran_here(executor, slow, [&] { pass(9); }));
  EXPECT_FALSE(ran_here(executor, slow, [] {}));
  EXPECT_TRUE(ran_here(executor, other, [] {}));
  pass(1000);
  EXPECT_TRUE(ran_here(executor, slow, [] {}));
}

TEST(Executor, rings_the_alarm_of_a_task_that_has_run_on_a_lent_thread) {
  CountingClock clock(ns_per_ms / 10);
  Executor::Group group;
  Executor executor(clock, {.threads = 1});
  Latch runs(2);
  bool is_first = true;
  Work task(group, [&] {
    const bool asks_again = std::exchange(is_first, false);
    runs.count_down();
    return asks_again ? Executor::Task::Next(clock.now() + ns_per_ms) : Executor::Task::Next();
  });
  executor.run_here(task);
  runs.wait();
  executor.remove(task);
}

}  // namespace
}  // namespace varpulis::hosting
