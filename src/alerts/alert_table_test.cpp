#include "alerts/alert_table.h"

#include <gtest/gtest.h>

#include <random>
#include <ranges>

#include "alerts/alert_groups.h"

namespace varpulis::alerts {
namespace {

hosting::Alert alert_at(std::int64_t time, const std::string& key = "", const std::string& values = "\n") {
  return {.rule = "Hot",
          .key = key,
          .time = time,
          .fingerprint = std::to_string(time),
          .summary = "{}",
          .details = "{}",
          .values = values};
}

class AlertTableTest : public ::testing::Test {
 protected:
  void add(const hosting::Alerts& alerts, std::int64_t now = 1) {
    ASSERT_TRUE(table_.begin().ok());
    ASSERT_TRUE(table_.add("north", alerts, 1, now).ok());
    ASSERT_TRUE(table_.commit().ok());
  }
  /// Over all pages.
  std::vector<std::int64_t> times(AlertQuery query = {.alerts_max = 1000}) {
    std::vector<std::int64_t> found;
    do {
      const AlertTable::Page page = table_.search("north", query).value();
      EXPECT_LE(page.alerts.size(), query.alerts_max);
      for (const StoredAlert& each : page.alerts) found.push_back(each.alert.time);
      query.before = page.next;
    } while (query.before != 0);
    return found;
  }
  using Times = std::vector<std::int64_t>;

  AlertTable table_ = AlertTable::open("").value();
};

TEST_F(AlertTableTest, pages_give_what_a_plain_filter_gives) {
  std::mt19937_64 chance(44);
  hosting::Alerts alerts{.program = "p"};
  for (std::int64_t time = 0; time < 2 * AlertTable::searched_max + 7; ++time)
    alerts.list.push_back(alert_at(time, chance() % 30'000 == 0 ? "rare" : std::to_string(chance() % 3)));
  add(alerts);
  for (const std::string key : {"rare", "1", "none"}) {
    const AlertQuery query{.key = key, .from = 5, .until = 99'000, .alerts_max = key == "rare" ? 1U : 1000U};
    Times expected;
    for (const hosting::Alert& each : std::views::reverse(alerts.list)) {
      if (each.key == key && each.time >= query.from && each.time <= query.until) expected.push_back(each.time);
    }
    EXPECT_EQ(times(query), expected) << key;
  }
}

TEST_F(AlertTableTest, a_value_is_a_part_of_one_or_all_of_a_field) {
  add({.program = "p",
       .list = {alert_at(1, "", "\nmachine=press-1\n"), alert_at(2, "", "\nmachine=press-10\n=a=b\n"),
                alert_at(3, "", "\npress=on\n")}});
  EXPECT_EQ(times({.value = "Press", .alerts_max = 9}), (Times{2, 1}));
  EXPECT_EQ(times({.value = "machine=press-1", .alerts_max = 9}), Times{1});
  EXPECT_EQ(times({.value = "a=b", .alerts_max = 9}), Times{2});
  EXPECT_EQ(times({.value = "machine", .alerts_max = 9}), Times{});
}

TEST_F(AlertTableTest, what_may_be_repeated_is_stored_once) {
  add({.program = "p", .list = {alert_at(1), alert_at(2)}});
  add({.program = "p", .list = {alert_at(2), alert_at(3)}, .may_be_repeated = true});
  add({.program = "other", .list = {alert_at(3)}, .may_be_repeated = true});
  EXPECT_EQ(times(), (Times{3, 3, 2, 1}));
}

TEST_F(AlertTableTest, the_oldest_go_by_age_and_by_size_and_are_counted) {
  for (std::int64_t day = 1; day <= 5; ++day) add({.program = "p", .list = {alert_at(day)}}, day);
  ASSERT_TRUE(table_.shrink("north", UINT64_MAX, 3, SIZE_MAX).ok());
  EXPECT_EQ(times(), (Times{5, 4, 3}));
  ASSERT_TRUE(table_.shrink("north", alert_at(1).bytes(), 0, SIZE_MAX).ok());
  EXPECT_EQ(times(), Times{5});
  const AlertTable::Totals totals = table_.tenants().at("north");
  EXPECT_EQ(std::tuple(totals.removed, totals.bytes, totals.oldest_at), std::tuple(4U, alert_at(1).bytes(), 5));
}

class AlertEviction : public AlertTableTest {
 protected:
  /// Its time is its number.
  void raise(const std::string& severity, const std::string& key = "a", bool is_silenced = false) {
    hosting::Alert alert = alert_at(table_.last_number("north") + 1, key);
    alert.summary = R"({"severity":")" + severity + R"("})";
    alert.is_silenced = is_silenced;
    alert.trackers = {"Pager"};
    add({.program = "p", .list = {alert}}, alert.time);
  }
  void advance_last(AlertState to) {
    const std::int64_t last = table_.last_number("north");
    const Transition change{
        .tenant = "north", .to = to, .action = {.at = last}, .rule = "Hot", .first = last, .last = last};
    ASSERT_TRUE(table_.advance(change).ok());
  }
  void evict_one(std::int64_t date = 1) {
    ASSERT_TRUE(table_.evict("north", table_.tenants().at("north").bytes - 1, date).ok());
  }
  OpenAlerts open_alerts() { return count_open(table_, "north").value().at(0); }
};

TEST_F(AlertEviction, goes_by_state_severity_and_age_and_counts_open_alerts) {
  for (const char* const severity : {"critical", "low", "low", "info", "low"}) raise(severity);
  advance_last(AlertState::acknowledged);
  raise("low", "a", true);
  raise("critical");
  advance_last(AlertState::resolved);
  Times left = times();
  const std::vector<std::pair<std::int64_t, std::uint64_t>> steps = {{7, 0}, {4, 0}, {5, 0}, {6, 0},
                                                                     {2, 1}, {3, 2}, {1, 3}};
  for (const auto& [number, evicted] : steps) {
    evict_one();
    std::erase(left, number);
    EXPECT_EQ(times(), left);
    EXPECT_EQ(open_alerts().evicted, evicted);
  }
  const AlertTable::Totals totals = table_.tenants().at("north");
  EXPECT_EQ(std::tuple(totals.removed, totals.bytes, totals.oldest_at), std::tuple(7U, 0U, 0));
}

TEST_F(AlertEviction, of_the_latest_alert_leaves_its_group_listed_and_firing) {
  raise("critical");
  raise("info");
  evict_one();
  const GroupPage page = search_groups(table_, "north", {.alerts_max = 9}).value();
  ASSERT_EQ(page.groups.size(), 1U);
  EXPECT_EQ(page.groups[0].latest.number, 1);
  EXPECT_EQ(list_sent(table_, "p", 0, 9).value().at(0).resolved_at, 0);
}

TEST_F(AlertEviction, by_age_is_reported_for_15_minutes) {
  raise("critical");
  raise("critical");
  ASSERT_TRUE(table_.shrink("north", UINT64_MAX, 2, SIZE_MAX, ns_per_hour).ok());
  EXPECT_TRUE(open_alerts().has_recent_evictions(ns_per_hour + 14 * ns_per_minute));
  EXPECT_FALSE(open_alerts().has_recent_evictions(ns_per_hour + 15 * ns_per_minute));
  evict_one(2 * ns_per_hour);
  EXPECT_EQ(open_alerts().evicted, 1U);
  ASSERT_TRUE(table_.remove_program("p", 9).ok());
  EXPECT_TRUE(count_open(table_, "north").value().empty());
}

TEST_F(AlertEviction, behind_an_old_alert_leaves_no_actions_or_empty_pages) {
  raise("critical", "old");
  advance_last(AlertState::acknowledged);
  table_.skip_to("north", 100 * AlertTable::searched_max);
  for (int i = 0; i < 100; ++i) {
    raise("low");
    advance_last(AlertState::resolved);
    evict_one();
  }
  EXPECT_LE(table_.sql().number("SELECT count(*) FROM actions").value(), 3);
  const AlertTable::Page page = table_.search("north", {.key = "old", .alerts_max = 9}).value();
  ASSERT_EQ(page.alerts.size(), 1U);
  EXPECT_EQ(page.alerts[0].state(), AlertState::acknowledged);
}

TEST_F(AlertTableTest, a_program_goes_piece_by_piece_and_its_numbers_are_not_given_again) {
  add({.program = "stays", .list = {alert_at(1)}});
  add({.program = "p", .list = {alert_at(2), alert_at(3), alert_at(4)}});
  ASSERT_TRUE(table_.remove_program("p", 2).ok());
  EXPECT_TRUE(table_.programs().contains("p"));
  ASSERT_TRUE(table_.remove_program("p", 2).ok());
  EXPECT_FALSE(table_.programs().contains("p"));
  add({.program = "stays", .list = {alert_at(5)}});
  EXPECT_EQ(times(), (Times{5, 1}));
  EXPECT_EQ(table_.find("north", 5).value()->alert.time, 5);
  EXPECT_EQ(table_.tenants().at("north").bytes, 2 * alert_at(1).bytes());
}

}  // namespace
}  // namespace varpulis::alerts
