#include "server/health/eviction_watch.h"

#include <gtest/gtest.h>

#include "cluster/wire.h"

namespace varpulis::server {
namespace {

class EvictedState : public ::testing::Test {
 protected:
  EvictedState() {
    engine::StreamStatistics& stream = numbers_.engine.streams.emplace_back();
    stream.counters.resize(static_cast<std::size_t>(catalog::Counter::count_));
    stream.rows_in = 1'000'000;
  }

  void evict(catalog::Counter counter) { ++numbers_.engine.streams[0].counters[static_cast<std::size_t>(counter)]; }

  /// The issues after a sample.
  std::string at(std::int64_t minute) {
    const std::int64_t date = 1'700'000'000 * ns_per_s + minute * ns_per_minute;
    watch_.observe(numbers_, date);
    std::vector<HealthIssue> issues;
    watch_.add_issues(issues, date);
    std::string text;
    for (const HealthIssue& each : issues) text += fmt::format("{} {};", each.counter, each.count);
    return text;
  }

  hosting::Numbers numbers_;
  EvictionWatch watch_;
};

TEST_F(EvictedState, is_an_issue_if_it_can_change_a_result) {
  evict(catalog::Counter::answer_forgotten);
  EXPECT_EQ(at(0), "");
  evict(catalog::Counter::forgotten_key);
  evict(catalog::Counter::join_buffer_full);
  evict(catalog::Counter::run_evicted);
  EXPECT_EQ(at(1), "forgotten_key 1;join_buffer_full 1;run_evicted 1;");
}

TEST_F(EvictedState, is_an_issue_for_15_minutes_after_the_last_eviction) {
  evict(catalog::Counter::forgotten_key);
  EXPECT_EQ(at(0), "forgotten_key 1;");
  evict(catalog::Counter::forgotten_key);
  EXPECT_EQ(at(10), "forgotten_key 2;");
  watch_ = cluster::wire_value<EvictionWatch>(cluster::wire_bytes(watch_)).value();  // a restart
  EXPECT_EQ(at(24), "forgotten_key 2;");
  EXPECT_EQ(at(25), "");
}

TEST_F(EvictedState, an_abandoned_search_is_not_attributed_to_memory) {
  evict(catalog::Counter::search_abandoned);
  EXPECT_EQ(at(0), "search_abandoned 1;");
  const std::string warning = watch_.take_warnings().at(0);
  EXPECT_NE(warning.find("WITHIN"), std::string::npos);
  for (const char* word : {"evicted", "memory"}) EXPECT_EQ(warning.find(word), std::string::npos) << warning;
}

TEST_F(EvictedState, an_early_release_is_not_reported_as_lost_state) {
  evict(catalog::Counter::released_early);
  EXPECT_EQ(at(0), "released_early 1;");
  const std::string warning = watch_.take_warnings().at(0);
  for (const char* words : {"out of order", "--max-program-memory", "watermark"})
    EXPECT_NE(warning.find(words), std::string::npos) << warning;
  EXPECT_EQ(warning.find("evicted"), std::string::npos) << warning;
}

TEST_F(EvictedState, is_logged_every_15_minutes_while_it_continues) {
  std::vector<std::int64_t> logged;
  for (std::int64_t minute = 0; minute < 60; ++minute) {
    if (minute < 40) evict(catalog::Counter::forgotten_key);
    at(minute);
    if (!watch_.take_warnings().empty()) logged.push_back(minute);
  }
  EXPECT_EQ(logged, (std::vector<std::int64_t>{0, 15, 30}));
}

}  // namespace
}  // namespace varpulis::server
