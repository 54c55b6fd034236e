#include "live/clock_guard.h"

#include <set>
#include <sstream>

#include <gtest/gtest.h>

#include "live/testing/split_pipeline.h"

namespace varpulis::live {
namespace {

/// One input, on which an event arrives every 100 ms. Offsets are those of timestamps from their arrival.
class GuardedInput {
 public:
  explicit GuardedInput(const sema::InputSettings& settings = {}) { guard.configure(settings, true); }

  /// Returns whether the event advances time.
  bool send(std::int64_t offset) {
    now += 100 * ns_per_ms;
    guard.expect({.at = {now}, .written = {now - broker_lag}}, builder_);
    last = guard.check({now + offset});
    return last.trusted == last.timestamp;
  }
  /// Returns how many do not.
  int send(int count, std::int64_t offset) {
    int outliers = 0;
    for (; count > 0; --count) outliers += send(offset) ? 0 : 1;
    return outliers;
  }

  ClockGuard guard;
  ClockGuard::Times last;
  std::int64_t now = 1'700'000'000 * ns_per_s, broker_lag = 0;

 private:
  data::Projection projection_ = data::Projection::all();
  data::EpochBuilder builder_{projection_};
};

constexpr std::int64_t punctual = -ns_per_ms, undated = 0;

TEST(ClockGuard, an_outlier_keeps_its_timestamp_and_leaves_time_where_the_others_are) {
  GuardedInput input;
  input.send(100, -ns_per_hour);
  const EventTime before = input.last.timestamp;
  EXPECT_FALSE(input.send(20 * ns_per_s));
  EXPECT_EQ(input.last.timestamp.ns, input.now + 20 * ns_per_s);
  EXPECT_EQ(input.last.trusted, before);
  EXPECT_EQ(input.guard.take_outliers().at(0).ahead_ns, 20 * ns_per_s);
}

TEST(ClockGuard, tolerates_one_second) {
  GuardedInput input;
  input.send(100, punctual);
  EXPECT_TRUE(input.send(ns_per_s));
  input.send(10, punctual);
  EXPECT_FALSE(input.send(ns_per_s + 1));
}

TEST(ClockGuard, trusts_a_short_test_a_simulator_and_a_fleet_in_another_zone) {
  GuardedInput test, simulator, fleet;
  test.send(99, punctual);
  EXPECT_TRUE(test.send(ns_per_hour));
  for (int i = 0; i < 1'000; ++i) EXPECT_TRUE(simulator.send(i * 5 * ns_per_ms + 1)) << i;
  EXPECT_EQ(fleet.send(1'000, 2 * ns_per_hour), 0);
}

TEST(ClockGuard, a_burst_of_outliers_is_no_new_time_until_it_has_lasted_a_minute) {
  GuardedInput input;
  input.send(100, punctual);
  EXPECT_EQ(input.send(500, ns_per_hour), 500);
  input.send(100, punctual);
  EXPECT_EQ(input.send(1'000, ns_per_hour), 600);
}

TEST(ClockGuard, finds_outliers_in_a_backlog_by_the_time_of_the_broker) {
  GuardedInput input;
  input.broker_lag = 3 * ns_per_hour;
  input.send(100, -3 * ns_per_hour);
  EXPECT_FALSE(input.send(-ns_per_hour));
}

TEST(ClockGuard, can_be_turned_off) {
  GuardedInput input({.trust_clocks = true});
  input.send(100, -ns_per_hour);
  EXPECT_TRUE(input.send(ns_per_hour));
  EXPECT_TRUE(input.send(undated));
  EXPECT_EQ(input.last.timestamp.ns, input.now);
}

TEST(ClockGuard, an_undated_message_inherits_the_time_of_a_backlog) {
  GuardedInput dated, plain;
  dated.send(2, -ns_per_hour);
  const EventTime latest = dated.last.timestamp;
  dated.send(undated);
  EXPECT_EQ(dated.last.timestamp, latest);
  EXPECT_EQ(plain.send(5, undated), 0);
  EXPECT_EQ(plain.last.timestamp.ns, plain.now);
}

TEST(ClockGuard, continues_from_its_saved_state) {
  GuardedInput first, second;
  first.send(100, punctual);
  ASSERT_TRUE(second.guard.load(first.guard.save()));
  second.now = first.now;
  EXPECT_FALSE(second.send(ns_per_hour));
  for (const char* const corrupt : {"", "9 0", "2 1 100", "2 1 x"}) EXPECT_FALSE(second.guard.load(corrupt)) << corrupt;
}

constexpr const char* device_rules = R"(
connector S0 = splits()
stream In = X.from(S0)
stream Paired = A as a -> B as b {0} .partition_by(k) .within(1s) .emit(k: a.k, a: a.v, b: b.v)
stream Alone = A as a -> NOT B {0} .partition_by(k) .within(1s) .emit(k: a.k, a: a.v)
stream Sum = A {0} .partition_by(k) .window(session: 500ms) .aggregate(s: sum(v), k: last(k)) .emit(k: k, s: s)
)";

std::multiset<std::string> lines_except_key_9(const std::string& text) {
  std::multiset<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) {
    if (line.find("k: 9") == std::string::npos) lines.insert(line);
  }
  return lines;
}

/// Devices that send in real time, and crashes between their events. Device 9 is `lead_ms` ahead, and device 0 uploads
/// every `upload_ms`. Returns the live results and those of the sorted file.
std::pair<std::string, std::string> fleet_live_and_sorted(std::uint64_t seed, std::string_view watermark,
                                                          std::int64_t lead_ms, std::int64_t upload_ms) {
  testing::SplitPipeline pipeline(fmt::format(fmt::runtime(device_rules), watermark), 1, seed);
  journal::testing::Random& random = pipeline.random;
  pipeline.brokers[0].partitions.resize(1 + random.below(3));
  const auto now_ms = [&] { return pipeline.clock.date() / ns_per_ms - testing::first_event_ms; };
  std::vector<testing::SplitEvent> sorted, buffered;
  std::size_t sent = 0;
  const auto publish = [&](const testing::SplitEvent& event) {
    pipeline.publish(0, event, static_cast<std::size_t>(event.key) % pipeline.brokers[0].partitions.size());
    // The first events are checked together.
    if (++sent >= 120) pipeline.process(sent);
  };
  std::int64_t uploaded_at = now_ms();
  for (std::int64_t number = 0; number < 300; ++number) {
    pipeline.clock.pass(static_cast<std::int64_t>(1 + random.below(200)) * ns_per_ms);
    const char type = "AB"[random.below(2)];
    sorted.push_back(
        {.type = type, .ms = now_ms() - 1, .key = static_cast<std::int64_t>(random.below(4)), .value = number});
    if (sorted.back().key == 0 && upload_ms > 0) buffered.push_back(sorted.back());
    else publish(sorted.back());
    if (lead_ms > 0 && random.one_in(8)) publish({.type = type, .ms = now_ms() + lead_ms, .key = 9});
    if (now_ms() - uploaded_at > upload_ms || number == 299) {
      std::ranges::for_each(std::exchange(buffered, {}), publish);
      uploaded_at = now_ms();
    }
    if (sent >= 120 && random.one_in(25)) pipeline.crash();
  }
  pipeline.clock.pass(ns_per_minute);
  for (const char type : {'B', 'A'}) {
    sorted.push_back({.type = type, .ms = now_ms() - 1, .key = 9});
    publish(sorted.back());
  }
  return {pipeline.outputs.file, testing::sorted_output(pipeline.plan, sorted)};
}

TEST(LiveClocks, a_fast_device_changes_no_other_result_also_with_crashes) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const auto [live, sorted] = fleet_live_and_sorted(seed, seed % 3 == 0 ? ".watermark(out_of_order: 1s)" : "",
                                                      seed % 2 == 0 ? 20'000 : 7'200'000, 0);
    ASSERT_GT(lines_except_key_9(sorted).size(), 100U);
    ASSERT_EQ(lines_except_key_9(live), lines_except_key_9(sorted)) << "seed " << seed;
  }
}

TEST(LiveClocks, a_buffering_device_gets_its_results_with_a_time_per_key_also_with_crashes) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const auto [live, sorted] =
        fleet_live_and_sorted(seed, ".watermark(per_key: 20s)", seed % 2 == 0 ? 20'000 : 0, 8'000);
    ASSERT_GT(lines_except_key_9(sorted).size(), 100U);
    ASSERT_EQ(lines_except_key_9(live), lines_except_key_9(sorted)) << "seed " << seed;
  }
}

}  // namespace
}  // namespace varpulis::live
