// Each rule of the cluster has a story that ends well, and does not when the rule is taken away.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/testing/scenario.h"

namespace varpulis::sim {
namespace {

using testing::expect_rule_to_matter;
using testing::Scenario;
using testing::Story;

TEST(Rules, programs_fail_over_only_with_jetstream) {
  const Scenario scenario{.rule = Rule::failover_needs_stream,
                          .is_replicated = false,
                          .violation = "where a server that never crashed gives"};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(10);
    // The window is not empty then.
    while (story.cluster.clients().sent_to("p").size() % 3 == 0) story.send(1);
    story.cluster.crash(story.first, true);
    story.cluster.run_for(4 * Leader::timeout);
  });
}

TEST(Rules, an_owners_record_is_written_only_over_a_lower_generation) {
  const Scenario scenario{.rule = Rule::owner_over_lower_only, .writes_to_table = false, .violation = "runs twice"};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.fall_asleep_at(Edge::stream, [] {});
    story.send(3);
    // Else the coordinator would hear of the theft, and raise the generation once more.
    story.cluster.part(story.second, story.cluster.leading());
    story.wake_up_unaware();
    story.cluster.run_for(3 * ns_per_s);
    story.begin_to_send(1, story.first);
    story.cluster.run_for(ns_per_s);
  });
}

TEST(Rules, the_journal_fences_what_comes_in) {
  const Scenario scenario{.rule = Rule::journal_fences_input, .writes_to_table = false, .violation = "runs twice"};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(3);
    story.cluster.part(story.first, story.cluster.leading());
    story.until_it_runs_on(story.second);
    story.send(3);
    story.send(3, story.first);
  });
}

TEST(Rules, sinks_fence_what_goes_out) {
  expect_rule_to_matter({.rule = Rule::sinks_fence_output, .violation = "counts twice"}, [](Story& story) {
    story.send(3);
    story.fall_asleep_at(Edge::sink, [&] { story.begin_to_send(1); });
    story.send(3);
    story.wake_up_unaware();
    story.cluster.run_for(ns_per_s);
  });
}

TEST(Rules, the_state_remembers_idempotency_keys) {
  const Scenario scenario{.rule = Rule::state_remembers_keys, .is_replicated = false, .violation = "counts twice"};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(3);
    // The source takes the request, its answer is lost, and the client asks again behind the move.
    story.cluster.site().network.cut(story.first, Clients::machine);
    story.begin_to_send(1, story.first);
    story.cluster.run_for(ns_per_s);
    story.cluster.operate([&](Leader& coordinator) { coordinator.move("p", story.second); });
    story.until_it_runs_on(story.second);
    EXPECT_FALSE(story.cluster.clients().are_done());
  });
}

TEST(Rules, the_target_syncs_before_the_directory_is_written) {
  const Scenario scenario{.rule = Rule::target_syncs_first,
                          .is_replicated = false,
                          .violation = "does not run again|two contents|is missing"};
  expect_rule_to_matter(scenario, [](Story& story) {
    // So many that not all of them reach the disk by themselves.
    story.send(16);
    story.cluster.operate([&](Leader& coordinator) { coordinator.move("p", story.second); });
    story.until([&] { return story.cluster.placement_of("p")->machine == story.second; });
    story.cluster.crash(story.second, true);
  });
}

TEST(Rules, the_answers_of_lookups_are_entries) {
  expect_rule_to_matter({.rule = Rule::answers_are_entries, .violation = "two contents"}, [](Story& story) {
    story.send(10);
    story.cluster.crash(story.first, true);
    story.until_it_runs_on(story.second);
  });
}

TEST(Rules, a_checkpoint_counts_only_when_a_record_names_it) {
  const Scenario scenario{.rule = Rule::named_checkpoints_only, .violation = "does not run again"};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(3);
    story.fall_asleep_at(Edge::store, [] {});
    for (int checkpoints = 0; checkpoints < 3; ++checkpoints) {
      story.send(3);
      story.cluster.run_for(30 * ns_per_s);
    }
    // The old owner's checkpoint reaches the store behind those of the new one.
    story.cluster.process_of(story.first).go_on();
    story.cluster.run_for(3 * ns_per_s);
    story.cluster.crash(story.second, true);
    story.cluster.run_for(4 * Leader::timeout);
  });
}

TEST(Rules, the_last_checkpoint_has_the_unacknowledged_alerts) {
  const Scenario scenario{
      .rule = Rule::last_checkpoint_has_alerts, .is_replicated = false, .violation = "alert .* is lost"};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(3);
    story.cluster.part(story.first, story.cluster.leading());
    story.begin_to_send(4, story.first);
    story.cluster.run_for(100 * ns_per_ms);
    story.cluster.site().workers.at(story.first)->stop();
    story.until([&] { return story.cluster.process_of(story.first).is_dead(); });
  });
}

TEST(Rules, periodic_checkpoints_have_the_unacknowledged_alerts) {
  const Scenario scenario{
      .rule = Rule::periodic_checkpoints_have_alerts, .is_replicated = false, .violation = "alert .* is lost"};
  expect_rule_to_matter(scenario, [](Story& story) {
    story.send(3);
    story.cluster.site().network.slow_down(story.first, 10, story.world.timeline().now() + ns_per_minute);
    story.begin_to_send(4, story.first);
    story.cluster.run_for(30 * ns_per_s);
    story.cluster.crash(story.first, false);
  });
}

}  // namespace
}  // namespace varpulis::sim
