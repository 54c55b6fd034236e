// Three coordinators: what the terms are for, and that the cluster goes on without any one of them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/testing/scenario.h"

namespace varpulis::sim {
namespace {

using testing::expect_rule_to_matter;
using ::testing::IsEmpty;
using testing::Story;

/// The leader stands still, with its clock, until another one leads. Gives the old one.
Leader& depose_in_sleep(Story& story) {
  Leader& old = *story.cluster.site().leader;
  old.process().suspend(true);
  story.until([&] { return story.cluster.site().leader != &old; });
  return old;
}

/// It is asked again while the leader has not heard of the workers.
void move_to_second(Story& story) {
  for (int left = 100; left > 0 && !story.cluster.runs_on("p", story.second); --left) {
    story.cluster.operate([&story](Leader& leader) { leader.move("p", story.second); });
    story.cluster.run_for(ns_per_s);
  }
  story.until_it_runs_on(story.second);
}

TEST(Terms, a_new_term_fences_the_directory) {
  const testing::Scenario scenario{
      .rule = Rule::terms_fence_directory, .violation = "an acknowledged change is lost", .coordinators = 3};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(3);
    Leader& old = depose_in_sleep(story);
    old.process().spawn([&old, &story] {
      EXPECT_EQ(old.write(tenancy::DrainMachine{.id = story.second}).ok(),
                story.world.lacks(Rule::terms_fence_directory));
    });
    old.process().go_on();
    story.cluster.run_for(10 * ns_per_s);
  });
}

TEST(Terms, a_worker_ignores_the_workload_of_an_earlier_term) {
  const testing::Scenario scenario{.rule = Rule::workers_respect_terms,
                                   .is_replicated = false,
                                   .violation = "does not run again|two contents|is missing|never crashed",
                                   .coordinators = 3};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(10);
    Leader& old = depose_in_sleep(story);
    move_to_second(story);
    story.send(4);
    // The old leader knows of nothing on that worker, and would have the only copy of the state removed.
    story.cluster.lure(story.second, old.process().machine());
    story.cluster.part(old.process().machine(), KeyServer::machine);
    old.process().go_on();
    story.cluster.run_for(10 * ns_per_s);
  });
}

TEST(Terms, the_next_one_finishes_a_change_of_several_transactions) {
  const testing::Scenario scenario{.rule = Rule::staged_changes_are_finished,
                                   .violation = "finds a part of a change",
                                   .coordinators = 3,
                                   .operations_max = 2};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(3);
    story.cluster.run_for(10 * ns_per_s);
    // Behind the transaction that stages the change, and that with the first of its two rows.
    const std::string leader = story.cluster.leading();
    story.cluster.process_of(leader).set_trap(Edge::disk, 3, [&story, leader] { story.cluster.crash(leader, false); });
    story.cluster.operate([&story](Leader& own) { own.move("p", story.second); });
    story.until([&] { return story.cluster.leading() != leader; });
  });
}

TEST(Terms, a_leader_makes_way_when_a_latecomer_has_begun_a_term_behind_its_own) {
  Story story({}, true, true, {.workers = 2, .coordinators = 3});
  story.send(3);
  story.cluster.run_for(10 * ns_per_s);
  Process& late = story.cluster.clients().process();
  const std::unique_ptr<cluster::KeyValues> keys = story.cluster.site().etcd->keys.connect(late);
  late.spawn([&] {
    EXPECT_EQ(cluster::open_etcd_store(*keys, late, {.process = "late", .goes_on = [] { return true; }}).value().term,
              2U);
  });
  story.until([&] { return story.cluster.site().leader->coordinator().options().term == 3; });
  EXPECT_THAT(story.cluster.finish().violations, IsEmpty());
}

TEST(Terms, a_machine_with_the_leader_and_the_program_is_survived) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    Story story({.seed = seed}, true, true, {.workers = 2, .coordinators = 3});
    story.send(3);
    const std::int64_t died_at = story.world.timeline().now();
    story.cluster.crash(story.cluster.leading(), true);
    story.cluster.crash(story.first, true);
    story.send(3);
    EXPECT_LT(story.world.timeline().now() - died_at, ns_per_minute) << "seed " << seed;
    EXPECT_THAT(story.cluster.finish().violations, IsEmpty()) << "seed " << seed;
  }
}

TEST(Terms, without_a_majority_nobody_leads_and_programs_go_on) {
  Story story({}, true, true, {.workers = 2, .coordinators = 3});
  story.send(3);
  story.cluster.site().etcd->keys.set_majority(false);
  story.cluster.run_for(ns_per_minute);
  for (const auto& [machine, process] : story.cluster.site().coordinators) EXPECT_EQ(process->leader(), nullptr);
  story.send(3, story.first);
  EXPECT_THAT(story.cluster.finish().violations, IsEmpty());
}

}  // namespace
}  // namespace varpulis::sim
