#include "server/health/loss_watch.h"

#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

class LostRows : public ::testing::Test {
 protected:
  LostRows() { numbers_.engine.streams.emplace_back().counters.resize(1); }

  /// The issues after a sample with these running counts.
  std::string at(std::int64_t second, std::uint64_t dropped, std::uint64_t rows) {
    numbers_.engine.streams[0].counters.at(static_cast<std::size_t>(catalog::Counter::condition_without_value)) =
        dropped;
    numbers_.engine.streams[0].rows_in = rows;
    watch_.observe(numbers_, second * ns_per_s);
    std::vector<HealthIssue> issues;
    watch_.add_issues(issues, second * ns_per_s);
    std::string text;
    for (const HealthIssue& each : issues)
      text += fmt::format("{} {}/{};", each.cause.code.name(), each.count, each.total);
    return text;
  }

  hosting::Numbers numbers_;
  LossWatch watch_;
};

TEST_F(LostRows, a_long_clean_history_does_not_dilute_the_share) {
  EXPECT_EQ(at(0, 0, 1'000'000), "");
  EXPECT_EQ(at(60, 9, 1'000'999), "");
  EXPECT_EQ(at(61, 10, 1'001'000), "rows_dropped 10/1000;");
}

TEST_F(LostRows, only_good_input_ends_the_issue) {
  EXPECT_EQ(at(0, 5, 5), "rows_dropped 5/5;");
  EXPECT_EQ(at(3600, 5, 5), "rows_dropped 5/5;");
  EXPECT_EQ(at(3601, 5, 6), "");
}

TEST_F(LostRows, expire_after_the_window) {
  EXPECT_EQ(at(0, 5, 5), "rows_dropped 5/5;");
  EXPECT_EQ(at(14, 5, 6), "rows_dropped 5/6;");
  EXPECT_EQ(at(15, 5, 6), "");
}

TEST_F(LostRows, counters_may_restart) {
  EXPECT_EQ(at(0, 50, 50), "rows_dropped 50/50;");
  EXPECT_EQ(at(1, 1, 4), "rows_dropped 1/4;");
  EXPECT_EQ(at(2, 0, 0), "");
}

TEST_F(LostRows, include_bad_records_and_rejected_rows) {
  numbers_.read = {.events = 8, .bad_records = 2};
  numbers_.sinks.push_back({.connector = "Out", .sent = 3, .refused = 1, .state = {}});
  EXPECT_EQ(at(0, 0, 8), "bad_records 2/10;rows_rejected 1/4;");
  numbers_.sinks.clear();
  EXPECT_EQ(at(1, 0, 8), "bad_records 2/10;");
}

}  // namespace
}  // namespace varpulis::server
