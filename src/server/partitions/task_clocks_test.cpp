#include "server/partitions/task_clocks.h"

#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

struct ClockRounds {
  explicit ClockRounds(bool is_hashed) : clocks(3, is_hashed) {}

  /// For each task: `h` if it is held, its marks, and a comma.
  std::string next(int rounds = 1) {
    std::string text;
    for (; rounds > 0; --rounds) {
      text.clear();
      clocks.begin_round(now += ns_per_s, false);
      for (std::uint32_t i = 0; i < 3; ++i) {
        if (clocks.begin_call(i)) text += 'h';
        const TaskClocks::Marks marks = clocks.note_progress(i, tasks[i]);
        for (const auto& [time, type] : marks) text += fmt::format("{}{}", type, time);
        if (tasks[i].accepts_input) clocks.note_delivered(i, marks);
        text += ',';
      }
    }
    return text;
  }

  TaskClocks clocks;
  std::vector<hosting::TaskProgress> tasks = std::vector(3, hosting::TaskProgress{true, true});
  std::int64_t now = 0;
};

TEST(TaskClocks, marks_wait_for_a_full_round_and_for_the_backlog_and_are_delivered_once) {
  ClockRounds rounds(false);
  rounds.tasks[0].times.trusted = rounds.tasks[0].times.punctual = {{"A", 9}, {"B", 7}};
  rounds.tasks[2] = {};
  EXPECT_EQ(rounds.next(2), "h,h,h,");
  EXPECT_EQ(rounds.next(), "h,hB7A9,h,");
  rounds.tasks[2].is_caught_up = true;
  EXPECT_EQ(rounds.next(), "h,h,hB7A9,");
  rounds.tasks[2].accepts_input = true;
  EXPECT_EQ(rounds.next(), ",,hB7A9,");
  EXPECT_EQ(rounds.next(), ",,,");
  rounds.clocks.note_unreachable(0, rounds.now, false);
  EXPECT_EQ(rounds.next(), "h,h,h,");
  rounds.clocks.note_unreachable(0, rounds.now, true);
  EXPECT_EQ(rounds.next(), ",,,");
}

TEST(TaskClocks, fast_clocks_count_only_if_most_tasks_have_them) {
  ClockRounds rounds(false);
  rounds.tasks[0].times = {.trusted = {{"A", 99}}, .lead = 1000};
  EXPECT_EQ(rounds.next(3), ",,,");
  rounds.tasks[1].times = {.trusted = {{"A", 5}}, .punctual = {{"A", 5}}, .lead = -1};
  EXPECT_EQ(rounds.next(3), ",,hA5,");
  rounds.tasks[2].times = rounds.tasks[0].times;
  EXPECT_EQ(rounds.next(3), ",hA99,,");
}

TEST(TaskClocks, blocked_clients_hold_all_tasks_for_twice_as_long_again) {
  ClockRounds rounds(true);
  EXPECT_EQ(rounds.next(2), ",,,");
  rounds.tasks[1].accepts_input = false;
  EXPECT_EQ(rounds.next(4), "h,h,h,");
  rounds.tasks[1].accepts_input = true;
  EXPECT_EQ(rounds.next(8), "h,h,h,");
  EXPECT_EQ(rounds.next(), ",,,");
}

}  // namespace
}  // namespace varpulis::server
