// Live input that is divided among ordered splits gives the output of the sorted file.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "live/testing/split_pipeline.h"

namespace varpulis::live {
namespace {

using catalog::SplitState;
using journal::testing::Random;
using ::testing::Contains;
using testing::first_event_ms;
using ::testing::HasSubstr;
using testing::sorted_output;
using testing::SplitBroker;
using testing::SplitEvent;
using testing::SplitPipeline;
using testing::watermarked_last;

std::string random_ordered_rule(Random& random) {
  static constexpr std::string_view rules[] = {
      "{0} as a -> {1} as b {3} .partition_by(k) .within({2}s) .emit(a: a.v, b: b.v)",
      "{0} as a -> NOT {1} {3} .partition_by(k) .within({2}s) .emit(a: a.v)",
      "{0} as a -> NOT {1} -> {0} as b {3} .within({2}s) .emit(a: a.v, b: b.v)",
      "{0} {3} .window({2}s) .aggregate(n: count(), s: sum(v)) .emit(n: n, s: s)",
      "{0} {3} .partition_by(k) .window(session: {2}s) .aggregate(s: sum(v)) .emit(s: s)",
      "{0} {3} .window({2}) .aggregate(s: sum(v)) .emit(s: s)",
      "join({0}, {1}) {3} .on({0}.k == {1}.k) .window({2}s) .emit(a: {0}.v, b: {1}.v)"};
  const std::string_view rule = rules[random.below(std::size(rules))];
  const auto first = random.below(3), second = (first + 1 + random.below(2)) % 3, size = 2 + random.below(20);
  return fmt::format(fmt::runtime(rule), "ABC"[first], "ABC"[second], size,
                     random.one_in(3) ? ".watermark(out_of_order: 2s)" : "");
}

/// The splits of S<i> deliver `types[i]`, or any type if that is X.
std::unique_ptr<SplitPipeline> random_pipeline(Random& random, std::string_view types, std::string_view settings) {
  std::string program;
  for (std::size_t i = 0; i < types.size(); ++i)
    program +=
        fmt::format("connector S{0} = splits({1})\nstream In{0} = {2}.from(S{0}) .emit(v: v)\n", i, settings, types[i]);
  for (auto i = 1 + random.below(3); i > 0; --i)
    program += fmt::format("stream R{} = {}\n", i, random_ordered_rule(random));
  auto pipeline = std::make_unique<SplitPipeline>(program, types.size(), 1 + random.below(1'000'000));
  for (SplitBroker& each : pipeline->brokers) each.partitions.resize(1 + random.below(5));
  return pipeline;
}

SplitEvent random_split_event(Random& random, std::int64_t ms, std::size_t number) {
  return {.type = "ABC"[random.below(3)],
          .ms = ms,
          .key = static_cast<std::int64_t>(random.below(3)),
          .value = static_cast<std::int64_t>(number)};
}

/// Returns the live output and the expected one. Backlogs build up while the pipeline is down or suspended.
std::pair<std::string, std::string> live_and_sorted(std::uint64_t seed, std::string_view settings) {
  Random random(seed);
  const auto pipeline = random_pipeline(random, std::string(1 + random.below(3), 'X'), settings);
  std::vector<SplitEvent> events;
  std::int64_t ms = 0;
  for (int backlog = 0; backlog < 4; ++backlog) {
    if (random.one_in(2)) pipeline->crash();
    else pipeline->clock.pass(20 * ns_per_s);
    for (auto count = 1 + random.below(120); count > 0; --count) {
      ms += 1 + static_cast<std::int64_t>(random.below(random.one_in(40) ? 90'000 : 2'000));
      events.push_back(random_split_event(random, ms, events.size()));
      const std::size_t server = random.below(pipeline->brokers.size());
      // Skewed, and a fifth partition stays empty.
      pipeline->publish(server, events.back(),
                        random.below(1 + random.below(pipeline->brokers[server].partitions.size())) % 4);
    }
    for (auto steps = random.below(40); steps > 0; --steps) {
      if (random.one_in(15)) pipeline->crash();
      for (SplitBroker& each : pipeline->brokers) each.is_down = each.is_down ? !random.one_in(4) : random.one_in(25);
      pipeline->step();
    }
  }
  pipeline->process(events.size());
  return {watermarked_last(*pipeline->plan, pipeline->outputs.file),
          watermarked_last(*pipeline->plan, sorted_output(pipeline->plan, events))};
}

TEST(LiveMerge, gives_the_output_of_the_sorted_file) {
  int with_output = 0;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const auto [live, sorted] = live_and_sorted(seed, "");
    ASSERT_EQ(live, sorted) << "seed " << seed;
    with_output += sorted.empty() ? 0 : 1;
  }
  EXPECT_GT(with_output, 380);
}

TEST(LiveMerge, is_needed_for_that_promise) {
  int wrong = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    const auto [live, sorted] = live_and_sorted(seed, "order: arrival");
    wrong += live == sorted ? 0 : 1;
  }
  EXPECT_GE(wrong, 30);
}

TEST(LiveMerge, equal_times_keep_the_order_of_the_broker_through_crashes) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    Random random(seed);
    const auto pipeline = random_pipeline(random, "X", "");
    pipeline->crash();
    std::vector<SplitEvent> events;
    for (std::int64_t number = 0; number < 200; ++number) {
      events.push_back(random_split_event(random, number / 10 * 3'000, events.size()));
      pipeline->publish(0, events.back(), random.below(pipeline->brokers[0].partitions.size()),
                        (first_event_ms + events.back().ms) * ns_per_ms + number);
    }
    for (int step = 0; step < 40; ++step) {
      pipeline->step();
      if (random.one_in(8)) pipeline->crash();
    }
    pipeline->process(events.size());
    ASSERT_EQ(watermarked_last(*pipeline->plan, pipeline->outputs.file),
              watermarked_last(*pipeline->plan, sorted_output(pipeline->plan, events)))
        << "seed " << seed;
  }
}

TEST(LiveMerge, recovery_repeats_the_order_despite_ties_races_expired_waits_and_overflows) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    Random random(seed);
    const auto pipeline = random_pipeline(random, "ABC", "max_wait: 12ms");
    pipeline->brokers.back().can_pause = false;
    std::vector<std::string> before_crashes;
    std::size_t events = 0;
    for (int step = 0; step < 80; ++step) {
      for (auto count = random.below(random.one_in(20) ? 150 : 5); count > 0; --count, ++events) {
        const SplitEvent event =
            random_split_event(random, static_cast<std::int64_t>(events / 3 + random.below(4)) * 3'000, events);
        const auto server = static_cast<std::size_t>(event.type - 'A');
        pipeline->publish(server, event, random.below(pipeline->brokers[server].partitions.size()));
      }
      for (SplitBroker& each : pipeline->brokers) each.is_down = each.is_down != random.one_in(each.is_down ? 12 : 30);
      pipeline->step();
      if (!random.one_in(14)) continue;
      before_crashes.push_back(pipeline->outputs.file);
      pipeline->crash();
    }
    pipeline->process(events);
    for (const std::string& written : before_crashes)
      ASSERT_EQ(pipeline->outputs.file.substr(0, written.size()), written) << "seed " << seed;
  }
}

constexpr const char* correlation_rules = R"(
connector S0 = splits()
stream In = A.from(S0) .emit(v: v)
stream Burst = A .correlate("count", within: 20s, per: k, keep: [k]) .where(metric > 1000) .emit(k: k)
)";

TEST(LiveMerge, keeps_the_order_of_correct_clocks_beside_wrong_ones_in_a_copied_log) {
  constexpr std::int64_t events = 1500, hour_ms = 3'600'000;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    Random random(seed);
    SplitPipeline pipeline(correlation_rules, 1, seed);
    const std::size_t partitions = 2 + random.below(5);
    pipeline.brokers[0].partitions.resize(partitions);
    const std::int64_t skews[] = {random.one_in(2) ? 6 * hour_ms : hour_ms / 2, -8 * hour_ms};
    std::vector<std::int64_t> correct;
    for (std::int64_t i = 0; i < events; ++i) {
      if (random.one_in(5) && i < events - 100) {
        pipeline.publish(0, {.ms = i * 1000 + skews[random.below(2)], .key = 1, .value = -1});
      } else {
        pipeline.publish(0, {.ms = i * 1000, .value = i}, random.below(partitions));
        correct.push_back(i);
      }
    }
    std::vector<std::string> before_crashes;
    for (int crashes = 0; crashes < 4; ++crashes) {
      pipeline.steps(static_cast<int>(random.below(50)));
      before_crashes.push_back(pipeline.outputs.file);
      pipeline.crash();
    }
    pipeline.process(events);
    const std::string& output = pipeline.outputs.file;
    std::vector<std::int64_t> processed;
    for (std::size_t at = 0; (at = output.find("v: ", at)) != std::string::npos; ++at) {
      if (const std::int64_t value = std::stoll(output.substr(at + 3, 8)); value >= 0) processed.push_back(value);
    }
    ASSERT_EQ(processed, correct) << "seed " << seed;
    for (const std::string& written : before_crashes) ASSERT_TRUE(output.starts_with(written)) << "seed " << seed;
  }
}

constexpr const char* unanswered_rules = R"(
connector S0 = splits()
connector S1 = splits(max_wait: 1m)
connector S2 = splits()
stream As = A.from(S0)
stream Bs = B.from(S1)
stream Cs = C.from(S2)
stream Unanswered = As as a -> NOT Bs .partition_by(k) .within(10s) .emit(k: a.k)
)";

TEST(LiveMerge, waits_for_an_unreachable_source_until_max_wait) {
  SplitPipeline pipeline(unanswered_rules, 3);
  pipeline.brokers[1].is_down = true;
  pipeline.publish(0, {.type = 'A', .ms = 0, .key = 1});
  pipeline.publish(0, {.type = 'A', .ms = 20'000, .key = 2});
  pipeline.steps(550, 100 * ns_per_ms);
  EXPECT_EQ(pipeline.outputs.file, "");
  IntakeStatistics statistics = pipeline.intake->statistics();
  EXPECT_EQ(statistics.connectors[0].splits.at(0).queued, 2U);
  EXPECT_EQ(statistics.connectors[1].splits.at(0).state, SplitState::unreachable);
  EXPECT_GT(statistics.connectors[1].splits.at(0).blocking_ns, 50 * ns_per_s);

  pipeline.steps(70, 100 * ns_per_ms);
  EXPECT_EQ(pipeline.outputs.file, "Unanswered {k: 1}\n");
  EXPECT_THAT(pipeline.intake->warnings(), Contains(HasSubstr("S1: the source has been unreachable for 1m")));
  statistics = pipeline.intake->statistics();
  EXPECT_EQ(statistics.connectors[1].waits_expired, 1U);
  EXPECT_EQ(statistics.connectors[0].splits.at(0).event_time, (first_event_ms + 20'000) * ns_per_ms);
}

TEST(LiveMerge, rules_on_other_sources_continue_and_no_rule_takes_the_outage_for_idle_time) {
  for (const std::string mark : {"", ".watermark(out_of_order: 0s)"}) {
    SplitPipeline pipeline(
        unanswered_rules + ("stream Pair = Cs as a -> Cs " + mark + " .partition_by(k) .within(10s) .emit(k: a.k)"), 3);
    pipeline.publish(0, {.type = 'A', .ms = 0, .key = 1});
    pipeline.process(1);
    pipeline.brokers[1].is_down = true;
    pipeline.steps(20);
    pipeline.publish(1, {.type = 'B', .ms = 5'000, .key = 1});
    pipeline.publish(1, {.type = 'B', .ms = 200'000, .key = 2});
    pipeline.publish(2, {.type = 'C', .ms = 100'000, .key = 7});
    pipeline.publish(2, {.type = 'C', .ms = 101'000, .key = 7});
    pipeline.publish(2, {.type = 'C', .ms = 201'000, .key = 8});
    pipeline.steps(30);
    EXPECT_EQ(pipeline.outputs.file, "Pair {k: 7}\n");

    pipeline.crash();
    pipeline.process(6);
    pipeline.publish(2, {.type = 'C', .ms = 202'000, .key = 8});
    pipeline.publish(2, {.type = 'C', .ms = 203'000, .key = 9});
    pipeline.process(8);
    EXPECT_EQ(pipeline.outputs.file, "Pair {k: 7}\nPair {k: 8}\n");
  }
}

TEST(LiveMerge, does_not_wait_for_a_source_that_no_ordered_rule_reads) {
  SplitPipeline pipeline(unanswered_rules, 3);
  pipeline.brokers[2].is_down = true;
  pipeline.publish(0, {.type = 'A', .ms = 0, .key = 1});
  pipeline.publish(0, {.type = 'A', .ms = 20'000, .key = 2});
  pipeline.steps(30);
  EXPECT_EQ(pipeline.outputs.file, "Unanswered {k: 1}\n");
}

TEST(LiveMerge, pauses_a_split_that_is_ahead_also_across_restarts) {
  SplitPipeline pipeline(unanswered_rules, 3);
  pipeline.brokers[1].is_down = true;
  for (int i = 0; i < 1'000; ++i) pipeline.publish(0, {.type = 'A', .ms = i});
  for (int run = 0; run < 8; ++run, pipeline.crash()) {
    pipeline.steps(50);
    EXPECT_LT(pipeline.intake->statistics().waiting_bytes, SplitPipeline::budget_bytes);
  }
  pipeline.process(1'000);
}

TEST(LiveMerge, releases_and_reports_a_source_that_cannot_be_paused) {
  SplitPipeline pipeline(unanswered_rules, 3);
  pipeline.brokers[0].can_pause = false;
  pipeline.brokers[1].is_down = true;
  for (int i = 0; i < 200; ++i) pipeline.publish(0, {.type = 'A', .ms = i});
  pipeline.steps(400);
  EXPECT_EQ(pipeline.deployment->engine().events(), 200U);
  EXPECT_EQ(pipeline.intake->statistics().connectors[0].overflows, 1U);
  EXPECT_THAT(pipeline.intake->warnings(), Contains(HasSubstr("cannot be paused")));
}

}  // namespace
}  // namespace varpulis::live
