#include "live/open_alerts.h"

#include <gmock/gmock.h>

namespace varpulis::live {
namespace {

class OpenAlertsTest : public ::testing::Test {
 public:
  static std::string record(std::string_view key, std::string_view severity = "high") {
    return fmt::format(R"({{"labels": {{"alertname": "Hot", "key": "{}", "severity": "{}"}}}})", key, severity);
  }
  std::string due_at(std::int64_t now) { return alerts.take_due(now, 100, SIZE_MAX); }
  static catalog::AlertSnapshot snapshot(std::uint64_t sequence, std::vector<catalog::SentAlertGroup> groups) {
    return {.groups = std::make_shared<const std::vector<catalog::SentAlertGroup>>(std::move(groups)),
            .sequence = sequence};
  }

  OpenAlerts alerts;
};

TEST_F(OpenAlertsTest, a_resolution_ends_all_label_sets_of_its_key_only) {
  for (const std::string& each : {record("a"), record("a", "low"), record("b")})
    ASSERT_TRUE(alerts.raise({.record = each}, 1));
  due_at(1);
  alerts.resolve("Hot", "a", EventTime::max(), 5);
  EXPECT_EQ(due_at(6), OpenAlerts::timed(record("a"), 1, 5) + OpenAlerts::timed(record("a", "low"), 1, 5));
  EXPECT_EQ(alerts.size(), 1U);
}

TEST_F(OpenAlertsTest, an_end_is_resent_for_five_minutes_unless_the_alert_fires_again) {
  constexpr std::int64_t last = 5 + 300 * ns_per_s;
  for (const char* const key : {"a", "b"}) ASSERT_TRUE(alerts.raise({.record = record(key), .ends_at = 5}, 1));
  due_at(5);
  alerts.make_all_due();
  ASSERT_TRUE(alerts.raise({.record = record("b")}, 6));
  EXPECT_EQ(due_at(last), OpenAlerts::timed(record("b"), 6, last + 100) + OpenAlerts::timed(record("a"), 1, 5));
  alerts.make_all_due();
  EXPECT_EQ(due_at(last + 1), OpenAlerts::timed(record("b"), 6, last + 101));
  EXPECT_FALSE(alerts.resends_ends());
}

TEST_F(OpenAlertsTest, a_late_resolution_leaves_a_newer_alert_open) {
  ASSERT_TRUE(alerts.raise({.record = record("a"), .time = {20}}, 1));
  alerts.resolve("Hot", "a", {19}, 2);
  EXPECT_EQ(due_at(3), OpenAlerts::timed(record("a"), 1, 103));
}

TEST_F(OpenAlertsTest, a_repetition_postpones_the_end_and_survives_a_restart) {
  ASSERT_TRUE(alerts.raise({.record = record("a"), .ends_at = 11}, 1));
  ASSERT_TRUE(alerts.raise({.record = record("a"), .ends_at = 15}, 5));
  due_at(5);
  const std::string saved = alerts.save();
  alerts = *OpenAlerts::load(saved);
  EXPECT_EQ(due_at(6), OpenAlerts::timed(record("a"), 1, 15));
  EXPECT_FALSE(OpenAlerts::load(saved.substr(0, saved.size() - 1)).ok());
}

TEST_F(OpenAlertsTest, the_store_resolves_only_what_it_has_seen) {
  const catalog::SentAlertGroup resolved{.connector = "C", .rule = "Hot", .key = "a", .resolved_at = 1};
  ASSERT_TRUE(alerts.raise({.record = record("a"), .sequence = 7}, 2));
  due_at(2);
  alerts.follow(snapshot(6, {resolved}), 3);
  EXPECT_EQ(alerts.due(), 0U);
  alerts.follow(snapshot(7, {resolved}), 4);
  EXPECT_EQ(due_at(4), OpenAlerts::timed(record("a"), 2, 4));
}

TEST_F(OpenAlertsTest, alerts_that_the_store_missed_neither_end_early_nor_stay_forever) {
  constexpr std::int64_t start = 60 * ns_per_s;
  ASSERT_TRUE(alerts.raise({.record = record("a"), .sequence = 1, .may_be_replayed = false}, start));
  ASSERT_TRUE(alerts.raise({.record = record("a")}, start));
  due_at(start);
  alerts.follow(snapshot(1, {{.connector = "C", .rule = "Hot", .key = "a", .resolved_at = 1}}), start);
  EXPECT_EQ(alerts.due(), 0U);
  alerts.follow(snapshot(1, {{.connector = "C", .rule = "Hot", .key = "a", .resolved_at = start}}), start);
  EXPECT_EQ(alerts.due(), 1U);
}

TEST_F(OpenAlertsTest, an_alert_ends_after_the_store_has_deleted_it) {
  ASSERT_TRUE(alerts.raise({.record = record("stored"), .sequence = 1}, 1));
  ASSERT_TRUE(alerts.raise({.record = record("never stored")}, 1));
  EXPECT_EQ(alerts.follow(snapshot(1, {}), 2), 0U);
  EXPECT_EQ(alerts.follow(snapshot(1, {}), 2 + OpenAlerts::unlisted_max), 1U);
}

TEST_F(OpenAlertsTest, the_limit_counts_only_alerts_that_have_not_ended) {
  const std::string large(OpenAlerts::bytes_max / 2, 'x');
  ASSERT_TRUE(alerts.raise({.record = record("a", large), .ends_at = 2}, 1));
  EXPECT_FALSE(alerts.raise({.record = record("b", large)}, 1));
  due_at(2);
  EXPECT_TRUE(alerts.raise({.record = record("b", large)}, 3));
}

}  // namespace
}  // namespace varpulis::live
