// Failures of one link or one process, in simulated time.
#include "sim/testing/scenario.h"

namespace varpulis::sim {
namespace {

TEST(PartialFailures, an_outage_raises_no_absence_alert) {
  const testing::Scenario scenario{.rule = Rule::outages_hold_timers, .violation = "false absence alert"};
  testing::expect_rule_to_matter(scenario, [](testing::Story& story) {
    story.cluster.open_shop(false);
    story.cluster.run_for(10 * ns_per_s);
    for (const std::string& worker : story.cluster.workers()) story.cluster.part(worker, story.cluster.leading());
    story.cluster.run_for(70 * ns_per_s);
  });
}

// Probes reach the worker and heartbeats go through a standby, but the leader gets no response and holds the events.
TEST(PartialFailures, lost_responses_raise_no_absence_alert) {
  const testing::Scenario scenario{
      .rule = Rule::outages_hold_timers, .violation = "false absence alert", .coordinators = 3};
  testing::expect_rule_to_matter(scenario, [](testing::Story& story) {
    story.cluster.crash(story.second, false);  // it would forward the events
    story.cluster.run_for(10 * ns_per_s);
    story.cluster.open_shop(false);
    story.cluster.run_for(22 * ns_per_s);  // the next three orders are paid, so an alert for any of them is false
    const std::string leader = story.cluster.leading();
    story.cluster.site().network.cut(story.first, leader);
    story.cluster.run_for(120 * ns_per_s);
    story.cluster.site().network.mend(story.first, leader);
    story.cluster.run_for(10 * ns_per_s);
  });
}

TEST(PartialFailures, a_worker_behind_a_cut_link_is_reached_through_another_one) {
  for (const bool is_one_way : {false, true}) {
    testing::Story story({}, false, true, {.workers = 2, .coordinators = 3});
    story.send(3);
    story.cluster.site().network.cut(story.cluster.leading(), story.first);
    if (!is_one_way) story.cluster.site().network.cut(story.first, story.cluster.leading());
    story.send(3);
    EXPECT_TRUE(story.cluster.runs_on("p", story.first));
    EXPECT_THAT(story.cluster.finish().violations, ::testing::IsEmpty());
  }
}

TEST(PartialFailures, a_worker_that_sends_heartbeats_but_is_unreachable_is_failed_over) {
  testing::Story story({}, true, true);
  story.send(3);
  story.cluster.site().network.cut(story.cluster.leading(), story.first);
  story.cluster.site().network.cut(story.second, story.first);
  story.send(3);
  EXPECT_TRUE(story.cluster.runs_on("p", story.second));
  EXPECT_THAT(story.cluster.finish().violations, ::testing::IsEmpty());
}

TEST(PartialFailures, the_lease_of_a_killed_leader_ends_early_and_that_of_a_paused_one_does_not) {
  for (const bool is_killed : {false, true}) {
    testing::Story story({}, true, true, {.workers = 2, .coordinators = 3});
    story.send(3);
    const std::string leader = story.cluster.leading();
    if (is_killed) story.cluster.crash(leader, false);
    else story.cluster.process_of(leader).suspend(false);
    story.cluster.run_for(3 * ns_per_s);  // of a lease of 5 s
    EXPECT_EQ(story.cluster.leading() != leader, is_killed);
    EXPECT_THAT(story.cluster.finish().violations, ::testing::IsEmpty());
  }
}

}  // namespace
}  // namespace varpulis::sim
