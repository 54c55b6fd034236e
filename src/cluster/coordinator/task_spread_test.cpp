#include "cluster/coordinator/task_spread.h"

#include <random>

#include <gtest/gtest.h>

#include "cluster/coordinator/balance_schedule.h"
#include "cluster/coordinator/planner.h"

namespace varpulis::cluster {
namespace {

/// One pipeline on the machines a to d. A layout has the machine of each task, then of each reader; `-` is none.
class Spreading : public ::testing::Test {
 public:
  View view() const {
    View made{.machines = {}, .placements = {}, .uneven = {"q"}};
    for (const tenancy::Machine& each : machines) {
      made.machines.push_back(
          {.record = std::make_shared<const tenancy::Machine>(each),
           .report = std::make_shared<const Report>(Report{.token = Secret(each.id), .reaches_stream = true}),
           .is_silent = each.id == silent,
           .programs = static_cast<std::size_t>(std::ranges::count(layout, each.id[0]))});
    }
    const auto program = std::make_shared<tenancy::Program>();
    program->partitioning = {.count = static_cast<std::uint32_t>(layout.size()) - readers,
                             .is_independent = true,
                             .readers = readers,
                             .workers = workers};
    const auto running = std::make_shared<TaskReport>();
    running->phase = TaskReport::Phase::open;
    running->status = hosting::Status{.state = hosting::Status::State::running};
    for (std::size_t i = 0; i < layout.size(); ++i) {
      const auto record = std::make_shared<tenancy::Placement>();
      record->id = record->program = fmt::format("q#{}", i);
      record->is_replicated = true;
      record->affinity = affinity;
      if (layout[i] != '-') record->machine = layout.substr(i, 1);
      made.placements.push_back({.record = record, .program = program, .at_owner = running});
      ++made.tasks["q"][record->machine];
    }
    made.independent["q"] = made.placements;
    return made;
  }

  /// Carries out plans until one is empty. Returns the number of actions.
  int settle() {
    int count = 0;
    for (int before = -1; count < 1000 && std::exchange(before, count) != count;) {
      const View now = view();
      for (const Action& each : plan(now, {})) {
        const auto* const move = std::get_if<tenancy::BeginMove>(&each.command);
        EXPECT_EQ(move != nullptr, each.reason == Reason::rebalance || each.reason == Reason::drain);
        layout[*tenancy::task_index(each.placement->record->program)] =
            (move != nullptr ? move->target : std::get<tenancy::Place>(each.command).machine)[0];
        ++count;
      }
    }
    return count;
  }

  /// Of the tasks, by machine.
  std::vector<int> counts() const {
    std::vector<int> all(4);
    for (std::size_t i = 0; i + readers < layout.size(); ++i) ++all.at(static_cast<std::size_t>(layout[i] - 'a'));
    return all;
  }

  std::vector<tenancy::Machine> machines{{.id = "a", .programs_max = 99},
                                         {.id = "b", .programs_max = 99},
                                         {.id = "c", .programs_max = 99},
                                         {.id = "d", .programs_max = 99}};
  std::string layout, silent, affinity;
  std::uint32_t workers = 0, readers = 0;
};

TEST_F(Spreading, deploys_tasks_and_readers_to_the_same_workers) {
  layout = "------";
  workers = readers = 2;
  EXPECT_EQ(settle(), 6);
  EXPECT_EQ(layout, "ababab");
  workers = 1;
  EXPECT_EQ(settle(), 3);
  EXPECT_EQ(layout, "aaaaaa");
}

TEST_F(Spreading, replaces_a_lost_or_drained_worker_and_exceeds_the_number_only_for_lack_of_room) {
  layout = "aabb";
  workers = 2;
  silent = "a";
  EXPECT_EQ(settle(), 2);
  silent.clear();
  EXPECT_EQ(settle(), 0);
  EXPECT_EQ(layout, "ccbb");
  machines[2].is_draining = true;
  for (tenancy::Machine& each : machines) each.programs_max = 1;
  EXPECT_EQ(settle(), 2);
  EXPECT_EQ(layout, "adbb");
}

TEST_F(Spreading, respects_capacity_releases_and_affinity) {
  layout = "aaaaaaa";
  for (tenancy::Machine& each : machines) each.release = each.id == "b" ? "0.9.0" : "0.10.0";
  machines[2].programs_max = 1;
  EXPECT_EQ(settle(), 4);
  EXPECT_EQ(counts(), (std::vector{3, 0, 1, 3}));
  affinity = "d";
  settle();
  EXPECT_EQ(layout, "ddddddd");
}

TEST_F(Spreading, moves_few_at_a_time_and_waits_after_failures) {
  layout = "aaaaaaaa";
  EXPECT_EQ(plan(view(), {}).size(), 2U);
  layout = "aabc";
  View now = view();
  PlacementView& failed = now.independent["q"][1];
  failed.failures = 1;
  EXPECT_EQ(plan(now, {}).at(0).placement, &failed);
  failed.may_try = false;
  EXPECT_TRUE(plan(now, {}).empty());
  failed.may_try = true;
  failed.failures = 3;
  EXPECT_TRUE(plan(now, {}).empty());
}

TEST_F(Spreading, allows_only_those_moves_of_an_operator_that_last) {
  layout = "aaabbb";
  workers = 2;
  View now = view();
  EXPECT_FALSE(would_move_back(now, *now.placements[0].record, now.machines[1]));
  EXPECT_TRUE(would_move_back(now, *now.placements[0].record, now.machines[2]));
  EXPECT_TRUE(plan_rebalance(now).empty());
  layout = "ab";
  now = view();
  now.machines[0].programs = 9;
  EXPECT_EQ(plan_rebalance(now).size(), 1U);
}

TEST_F(Spreading, converges_from_any_layout_with_the_fewest_moves) {
  for (unsigned seed = 1; seed <= 300; ++seed) {
    std::mt19937 random(seed);
    layout.resize(1 + random() % 24);
    const auto occupied = 1 + random() % 4;
    for (char& each : layout) each = "cadb"[random() % occupied];
    workers = static_cast<std::uint32_t>(random() % 5);
    SCOPED_TRACE(fmt::format("{} on {} workers", layout, workers));
    std::vector<int> before = counts(), even(4);
    std::ranges::sort(before, std::greater());
    for (std::size_t i = 0; i < layout.size(); ++i) ++even[i % (workers == 0 ? 4 : workers)];
    int fewest = 0;
    for (std::size_t i = 0; i < 4; ++i) fewest += std::max(before[i] - even[i], 0);
    ASSERT_EQ(settle(), fewest);
    ASSERT_TRUE(std::ranges::is_permutation(counts(), even));
  }
}

TEST_F(Spreading, converges_under_any_constraints) {
  for (unsigned seed = 1; seed <= 300; ++seed) {
    std::mt19937 random(seed);
    layout.resize(4 + random() % 16);
    for (char& each : layout) each = "abcd-"[random() % 5];
    workers = static_cast<std::uint32_t>(random() % 5);
    readers = static_cast<std::uint32_t>(random() % 4);
    for (tenancy::Machine& each : machines) {
      each.programs_max = 1 + random() % 16;
      each.is_draining = random() % 6 == 0;
      each.release = random() % 4 == 0 ? "0.9.0" : "0.10.0";
    }
    ASSERT_LE(settle(), 2 * std::ssize(layout)) << "seed " << seed;
  }
}

TEST_F(Spreading, is_checked_only_after_a_change_or_while_it_is_uneven) {
  const auto program = std::make_shared<tenancy::Program>();
  program->id = "q";
  program->partitioning.is_independent = true;
  tenancy::Contents contents;
  contents.take(std::shared_ptr<const tenancy::Program>(program));
  View now = view();
  BalanceSchedule schedule;
  const auto due_at = [&](int second) { return schedule.take_due(now, contents, second * ns_per_s).size(); };
  EXPECT_EQ(due_at(0), 1U);
  schedule.check_again("q");
  EXPECT_EQ(due_at(0), 0U);
  EXPECT_EQ(due_at(1), 1U);
  EXPECT_EQ(due_at(2), 0U);
  now.machines[0].is_silent = true;
  EXPECT_EQ(due_at(3), 1U);
}

}  // namespace
}  // namespace varpulis::cluster
