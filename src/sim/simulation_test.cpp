// What chance does not bring about, or does not judge.
#include "sim/simulation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/testing/story.h"

namespace varpulis::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using testing::Story;

TEST(Simulation, has_the_program_of_a_dead_machine_go_on_soon_after_the_timeout) {
  Story story({}, true, true);
  story.send(3);
  const std::int64_t died_at = story.world.timeline().now();
  story.cluster.crash(story.first, true);
  story.send(1);
  EXPECT_LT(story.world.timeline().now() - died_at, 3 * Leader::timeout);
  EXPECT_THAT(story.cluster.finish().violations, IsEmpty());
}

TEST(Simulation, has_programs_go_on_without_the_coordinator) {
  Story story({}, true, true);
  story.send(3);
  story.cluster.crash(story.cluster.leading(), false);
  story.cluster.run_for(5 * ns_per_minute);
  story.send(3, story.first);
  const Outcome outcome = story.cluster.finish();
  EXPECT_THAT(outcome.violations, IsEmpty());
  EXPECT_FALSE(outcome.counts.contains("takeovers by another machine"));
}

TEST(Simulation, passes_over_a_damaged_checkpoint) {
  Story story({.is_traced = true}, true, true);
  for (int checkpoints = 0; checkpoints < 3; ++checkpoints) {
    story.send(3);
    story.cluster.run_for(30 * ns_per_s);
  }
  Objects& objects = story.cluster.site().checkpoints.at(story.cluster.placement_of("p")->id);
  EXPECT_EQ(objects.bytes.size(), 2U);
  objects.bytes.at(objects.written_last)[20] ^= 1;
  story.cluster.crash(story.first, true);
  story.until_it_runs_on(story.second);
  const Outcome outcome = story.cluster.finish();
  EXPECT_THAT(outcome.violations, IsEmpty());
  EXPECT_THAT(outcome.trace, HasSubstr("skipped corrupt checkpoint"));
}

TEST(Simulation, fences_a_machine_that_was_forgotten_while_it_slept) {
  Story story({}, true, false);
  story.send(3);
  story.fall_asleep_at(Edge::lookup, [&] { story.begin_to_send(1); });
  story.cluster.operate([&](Leader& own) { EXPECT_TRUE(own.coordinator().forget(story.first)); });
  story.send(3);
  EXPECT_THAT(story.cluster.finish().violations, IsEmpty());
}

TEST(Simulation, lets_the_version_before_take_up_the_journal) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    Story story({.seed = seed}, false, true);
    story.send(10);
    story.cluster.crash(story.first, false);
    story.cluster.operate([](Leader& coordinator) { coordinator.reload("p", source_of(2)); });
    story.cluster.start(story.first);
    story.cluster.run_for(ns_per_s);
    Outcome outcome = story.cluster.finish();
    EXPECT_THAT(outcome.violations, IsEmpty()) << "seed " << seed;
    EXPECT_EQ(outcome.counts["reloads"], 1U) << "seed " << seed;
  }
}

}  // namespace
}  // namespace varpulis::sim
