// If each split is within the bound of a watermark, no event is late, whatever the skew between active splits.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "live/testing/split_pipeline.h"

namespace varpulis::live {
namespace {

using journal::testing::Random;
using ::testing::Contains;
using ::testing::HasSubstr;
using testing::sorted_output;
using testing::SplitEvent;
using testing::SplitPipeline;

std::string random_watermarked_rules(Random& random) {
  static constexpr std::string_view rules[] = {
      "stream R = A as a -> B as b {0} .partition_by(k) .within({1}s) .emit(a: a.v, b: b.v)",
      "stream R = A as a -> NOT B {0} .partition_by(k) .within({1}s) .emit(a: a.v)",
      "stream R = A {0} .window({1}s) .aggregate(n: count(), s: sum(v)) .emit(n: n, s: s)",
      "stream R = A {0} .window({1}) .aggregate(s: sum(v)) .emit(s: s)",
      "stream R = join(A, B) {0} .on(A.k == B.k) .window({1}s) .emit(a: A.v, b: B.v)",
      ("stream W = A {0} .partition_by(k) .window({1}s) .aggregate(s: sum(v))\n"
       "stream R = W .window(30s) .aggregate(s: sum(s)) .emit(s: s)")};
  return fmt::format(fmt::runtime(rules[random.below(std::size(rules))]), ".watermark(out_of_order: 2s)",
                     2 + random.below(20));
}

struct SkewedSplit {
  std::size_t server = 0, partition = 0;
  std::int64_t ms = 0;
};

TEST(SplitWatermarks, skew_and_disorder_give_the_results_of_the_sorted_file) {
  int with_output = 0;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    Random random(seed);
    SplitPipeline pipeline(
        "connector S0 = splits()\nstream In0 = X.from(S0)\nconnector S1 = splits()\n"
        "stream In1 = X.from(S1)\n" +
            random_watermarked_rules(random),
        2, seed);
    std::vector<SkewedSplit> splits;
    for (std::size_t server = 0; server < 2; ++server) {
      pipeline.brokers[server].partitions.resize(1 + random.below(3));
      for (std::size_t i = 0; i < pipeline.brokers[server].partitions.size(); ++i)
        splits.push_back({server, i, static_cast<std::int64_t>(random.below(random.one_in(2) ? 200'000 : 10'000))});
    }
    std::vector<SplitEvent> events;
    std::set<std::int64_t> times;
    const auto publish = [&](SkewedSplit& split, char type) {
      split.ms += static_cast<std::int64_t>(random.below(1'500));
      std::int64_t ms = split.ms - static_cast<std::int64_t>(random.below(1'900));
      while (!times.insert(ms).second) ++ms;  // the sorted file has no defined order for equal times
      events.push_back({type, ms, static_cast<std::int64_t>(random.below(3)), std::ssize(events)});
      pipeline.publish(split.server, events.back(), split.partition);
    };
    // All splits are known and active from the start.
    pipeline.crash();
    for (SkewedSplit& split : splits) publish(split, 'C');
    for (int step = 0; step < 150; ++step) {
      for (SkewedSplit& split : splits) {
        if (step % 20 == 0 || random.one_in(3)) publish(split, "ABC"[random.below(3)]);
      }
      pipeline.steps(1, 10 * ns_per_ms);
      if (random.one_in(40)) pipeline.crash();
    }
    pipeline.process(events.size());
    for (const char type : {'A', 'B'}) {
      splits.front().ms = *times.rbegin() + 100'000;
      publish(splits.front(), type);
    }
    pipeline.process(events.size());
    std::ranges::sort(events, {}, &SplitEvent::ms);
    const std::string sorted = sorted_output(pipeline.plan, events);
    ASSERT_EQ(pipeline.outputs.file, sorted) << "seed " << seed;
    with_output += sorted.empty() ? 0 : 1;
  }
  EXPECT_GT(with_output, 140);
}

constexpr const char* paid_rules = R"(
connector S0 = splits()
connector S1 = splits()
stream As = A.from(S0)
stream Bs = B.from(S0)
stream Cs = C.from(S1)
stream Unpaid = As as a -> NOT Bs .watermark(out_of_order: 1s) .partition_by(k) .within(10s) .emit(k: a.k)
stream Big = As .where(v > 0) .emit(v: v)
stream Pair = Cs as a -> Cs .watermark(out_of_order: 1s) .partition_by(k) .within(10s) .emit(k: a.k)
)";

TEST(SplitWatermarks, a_silent_split_delays_only_rules_with_a_watermark_and_only_for_a_second) {
  SplitPipeline pipeline(paid_rules, 2);
  pipeline.brokers[0].partitions.resize(2);
  pipeline.steps(20);
  pipeline.publish(0, {.type = 'A', .ms = 0, .key = 1}, 0);
  pipeline.steps(20);
  pipeline.publish(0, {.type = 'A', .ms = 20'000, .key = 2, .value = 7}, 1);
  pipeline.steps(20);
  EXPECT_EQ(pipeline.outputs.file, "Big {v: 7}\n");
  pipeline.steps(85, 10 * ns_per_ms);
  EXPECT_EQ(pipeline.outputs.file, "Big {v: 7}\n");
  pipeline.steps(10, 10 * ns_per_ms);
  EXPECT_EQ(pipeline.outputs.file, "Big {v: 7}\nUnpaid {k: 1}\n");
}

/// Split 0 of S0 trails the other input by `skew_ms` for 15 s.
void run_with_trailing_split(SplitPipeline& pipeline, std::int64_t skew_ms) {
  pipeline.brokers[0].partitions.resize(2);
  pipeline.steps(20);
  for (std::int64_t i = 0; i < 50; ++i) {
    pipeline.publish(0, {.type = 'B', .ms = i * 300 - skew_ms, .key = -1}, 0);
    pipeline.publish(0, {.type = 'A', .ms = i * 300, .key = i}, 1);
    pipeline.publish(0, {.type = 'B', .ms = i * 300, .key = -1}, 1);
    pipeline.publish(1, {.type = 'C', .ms = i * 300, .key = i < 2 ? 0 : i});
    pipeline.steps(15, 19 * ns_per_ms);
  }
}

TEST(SplitWatermarks, a_trailing_split_is_reported_and_does_not_delay_rules_on_other_types) {
  SplitPipeline pipeline(paid_rules, 2);
  run_with_trailing_split(pipeline, 3'600'000);
  EXPECT_EQ(pipeline.outputs.file, "Pair {k: 0}\n");
  EXPECT_THAT(pipeline.intake->warnings(), Contains(HasSubstr("S0: the timestamps of split `0` are")));
}

TEST(SplitWatermarks, a_split_with_a_broken_clock_holds_nothing) {
  SplitPipeline pipeline(paid_rules, 2);
  run_with_trailing_split(pipeline, testing::first_event_ms / 2);
  EXPECT_THAT(pipeline.outputs.file, HasSubstr("Unpaid {k: 1}\n"));
}

TEST(SplitWatermarks, an_outage_does_not_make_a_trailing_split_inactive) {
  SplitPipeline pipeline(paid_rules, 2);
  pipeline.brokers[0].partitions.resize(2);
  pipeline.steps(20);
  pipeline.publish(0, {.type = 'A', .ms = 0, .key = 1}, 0);
  pipeline.steps(20);
  pipeline.publish(0, {.type = 'B', .ms = 60'000, .key = 2}, 1);
  pipeline.steps(20);
  pipeline.brokers[0].is_down = true;
  pipeline.steps(50, 100 * ns_per_ms);
  pipeline.crash();
  pipeline.steps(50, 100 * ns_per_ms);
  pipeline.publish(0, {.type = 'B', .ms = 5'000, .key = 1}, 0);
  pipeline.process(3);
  EXPECT_EQ(pipeline.outputs.file, "");
}

TEST(SplitWatermarks, a_reader_without_a_watermark_waits_for_the_results_that_the_end_of_a_backlog_delays) {
  constexpr const char* rules = R"(
connector S0 = splits()
stream In = X.from(S0)
stream Sum = A .watermark(out_of_order: 2s) .window(10s) .aggregate(s: sum(v))
stream R = Sum as s -> B as b .within(20s) .emit(s: s.s, b: b.v)
)";
  SplitPipeline pipeline(rules, 1);
  pipeline.brokers[0].partitions.resize(2);
  pipeline.crash();
  std::vector<SplitEvent> events;
  for (std::int64_t i = 0; i < 200; ++i) {
    events.push_back({.type = i % 3 == 0 ? 'B' : 'A', .ms = i * 1'700, .value = i});
    pipeline.publish(0, events.back(), i < 10 ? static_cast<std::size_t>(i % 2) : 1);
  }
  pipeline.process(events.size());
  const std::string sorted = sorted_output(pipeline.plan, events);
  EXPECT_GT(std::ranges::count(sorted, '\n'), 20);
  EXPECT_EQ(pipeline.outputs.file, sorted);
}

}  // namespace
}  // namespace varpulis::live
