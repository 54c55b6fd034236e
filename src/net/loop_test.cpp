#include "net/loop.h"

#include <future>
#include <thread>

#include <gtest/gtest.h>

namespace varpulis::net {
namespace {

template <typename Work>
auto on(Loop& loop, Work work) {
  std::packaged_task<decltype(work())()> task(work);
  auto result = task.get_future();
  loop.post([shared = std::make_shared<decltype(task)>(std::move(task))] { (*shared)(); });
  return result.get();
}

bool lends(Loop& loop) {
  const auto answer = std::make_shared<std::promise<bool>>();
  loop.lend([&loop, answer](bool is_lent) { answer->set_value(is_lent && !loop.is_here()); });
  return answer->get_future().get();
}

TEST(Loop, another_thread_does_not_overtake_what_the_network_thread_has_posted) {
  Loop loop;
  std::string order;
  on(loop, [&] {
    loop.post([&] { order += "first "; });
    std::thread([&] { loop.post([&] { order += "second"; }); }).join();
  });
  EXPECT_EQ(on(loop, [&] { return order; }), "first second");
}

TEST(Loop, goes_on_while_a_borrower_keeps_its_thread) {
  Loop loop;
  for (int turn = 0; turn < 4; ++turn) {
    // The thread of the turn before may be on its way back.
    for (bool was_lent = false; !was_lent; std::this_thread::yield()) {
      std::promise<void> may_end;
      const auto borrowed = std::make_shared<std::promise<bool>>();
      loop.lend([borrowed, end = may_end.get_future().share()](bool is_lent) {
        borrowed->set_value(is_lent);
        if (is_lent) end.wait();
      });
      was_lent = borrowed->get_future().get();
      EXPECT_TRUE(on(loop, [&loop] { return loop.is_here(); }));
      EXPECT_FALSE(was_lent && lends(loop));
      may_end.set_value();
    }
  }
}

TEST(Loop, runs_one_thing_at_a_time_whoever_leads) {
  int done = 0;  // a sanitizer sees it if two threads lead
  Loop loop;
  EXPECT_TRUE(lends(loop));
  for (int i = 0; i < 200; ++i) {
    loop.lend(
        [i](bool is_lent) { std::this_thread::sleep_for(std::chrono::microseconds(is_lent ? i % 10 * 500 : 0)); });
    loop.post([&done, i] { done += done == i ? 1 : 0; });
  }
  EXPECT_EQ(on(loop, [&done] { return done; }), 200);
}

}  // namespace
}  // namespace varpulis::net
