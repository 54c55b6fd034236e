#include "alerts/alert_states.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "alerts/alert_file.h"
#include "alerts/alert_groups.h"
#include "alerts/alert_transfer.h"
#include "base/json_writer.h"
#include "cluster/wire.h"
#include "hosting/alert_cache.h"

namespace varpulis::alerts {
namespace {

hosting::Alert raised_at(std::uint64_t position, const std::string& key = "a", std::size_t level = 2) {
  return {.rule = "Hot",
          .key = key,
          .time = 7,
          .fingerprint = std::to_string(position),
          .summary = JsonObject().set("severity", catalog::SeverityLevel::names[level]).set("message", "info").text(),
          .details = "{}",
          .values = "\n",
          .position = position};
}

/// The first letter of each state, oldest first.
std::string state_letters(AlertTable& table, AlertQuery query = {}) {
  query.alerts_max = SIZE_MAX;
  std::string letters;
  const AlertTable::Page page = table.search("north", query).value();
  for (const StoredAlert& each : page.alerts) letters += name(each.state()).front();
  std::ranges::reverse(letters);
  return letters;
}

class AlertStatesTest : public ::testing::Test {
 protected:
  struct Modeled {
    std::int64_t number;
    std::string key;
    std::size_t level;
    bool is_silenced;
    AlertState state = AlertState::open;
  };

  void add(const hosting::Alerts& alerts, std::int64_t now = 1) {
    ASSERT_TRUE(table_.add("north", alerts, 1, now).ok());
  }
  void advance(AlertState to, std::int64_t first, std::int64_t last, std::int64_t now = 5) {
    const Transition change{
        .tenant = "north", .to = to, .action = {.at = now, .by = "ada"}, .rule = "Hot", .first = first, .last = last};
    ASSERT_TRUE(table_.advance(change).ok());
  }
  void expect_groups_of(const std::vector<Modeled>& model) {
    std::map<std::string, std::array<std::uint64_t, 4>> expected, found;  // counts by state, severity
    OpenAlerts open;
    for (const Modeled& each : model) {
      auto& group = expected[each.key];
      const bool had_unresolved = group[0] + group[1] > 0;
      if (!had_unresolved || (each.state != AlertState::resolved && each.level > group[3])) group[3] = each.level;
      ++group[static_cast<std::size_t>(each.state)];
      if (each.state == AlertState::open && !each.is_silenced) ++open.by_severity[each.level];
    }
    for (AlertQuery query{.alerts_max = 2}; query.before != 0;) {
      const GroupPage page = search_groups(table_, "north", query).value();
      for (const auto& [counts, first_time, latest] : page.groups) {
        EXPECT_FALSE(found.contains(latest.alert.key));
        EXPECT_EQ(first_time, std::ranges::find(model, latest.alert.key, &Modeled::key)->number);
        found[latest.alert.key] = {counts.open, counts.acknowledged, counts.resolved, counts.severity};
      }
      query.before = page.next;
    }
    EXPECT_EQ(found, expected);
    const std::vector<OpenAlerts> counted = count_open(table_, "north").value();
    EXPECT_EQ((counted.empty() ? OpenAlerts() : counted.front()).by_severity, open.by_severity);
    const RuleList list = list_rules(table_, "north").value();
    const AlertCounts rule = list.rules.empty() ? AlertCounts() : list.rules.front().counts;
    EXPECT_EQ(rule.open + rule.acknowledged + rule.resolved, model.size());
  }

  AlertTable table_ = AlertTable::open("").value();
};

TEST_F(AlertStatesTest, counters_equal_a_recount_after_random_changes) {
  std::mt19937_64 random(64);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  std::vector<Modeled> model;
  for (std::int64_t number = 1; number <= 400 && !HasFailure(); ++number) {
    model.push_back({number, std::to_string(random() % 5), random() % 5, random() % 4 == 0});
    hosting::Alert alert = raised_at(static_cast<std::uint64_t>(number), model.back().key, model.back().level);
    alert.time = number;
    alert.is_silenced = model.back().is_silenced;
    add({.program = "p", .list = {alert}}, number);
    Transition change{.tenant = "north",
                      .to = static_cast<AlertState>(1 + random() % 2),
                      .action = {.at = number},
                      .rule = "Hot",
                      .key = std::to_string(random() % 12),
                      .last = number - static_cast<std::int64_t>(random() % 9)};
    if (random() % 2 == 0) change.group = hosting::alert_group_id("p", "Hot", change.key);
    std::int64_t changed = 0;
    for (Modeled& each : model) {
      if (each.key != change.key || each.number > change.last || each.state >= change.to) continue;
      each.state = change.to;
      ++changed;
    }
    EXPECT_EQ(count_affected(table_.sql(), change).value(), changed);
    ASSERT_TRUE(table_.advance(change).ok());
    const std::int64_t oldest = number + 1 - static_cast<std::int64_t>(random() % 200);
    ASSERT_TRUE(table_.shrink("north", UINT64_MAX, oldest, SIZE_MAX).ok());
    std::erase_if(model, [oldest](const Modeled& each) { return each.number < oldest; });
    expect_groups_of(model);
    std::string filtered;
    for (const Modeled& each : model) {
      if (each.state != AlertState::open && each.level >= 3) filtered += name(each.state).front();
    }
    EXPECT_EQ(state_letters(table_, {.states = 0b110, .severities = 0b11000}), filtered);
  }
  ASSERT_TRUE(table_.remove_program("p", 1000).ok());
  for (const std::string each : {"states", "actions", "alert_groups", "tallies"})
    EXPECT_EQ(table_.sql().number("SELECT count(*) FROM " + each).value(), 0) << each;
}

TEST_F(AlertStatesTest, a_replayed_resolution_spares_later_alerts_of_the_same_time) {
  const hosting::Alerts epoch{.program = "p",
                              .list = {raised_at(1), raised_at(2, "b"), raised_at(4)},
                              .may_be_repeated = true,
                              .resolutions = {{.rule = "Hot", .key = "a", .time = 7, .position = 3}}};
  for (int replay = 0; replay < 2; ++replay) {
    add(epoch);
    EXPECT_EQ(state_letters(table_), "roo");
  }
  add({.program = "p", .resolutions = {{.rule = "Hot", .key = "a", .time = 6, .position = 5}}});
  EXPECT_EQ(state_letters(table_), "roo") << "a late event says nothing about newer alerts";
}

TEST_F(AlertStatesTest, each_alert_restarts_the_timeout_of_its_group) {
  hosting::Alert alert = raised_at(1);
  alert.resolve_after = 10;
  add({.program = "p", .list = {alert, raised_at(2, "b")}}, 100);
  add({.program = "p", .list = {alert}}, 105);
  EXPECT_FALSE(has_expirations(table_.sql(), 114).value());
  EXPECT_TRUE(has_expirations(table_.sql(), 115).value());
  ASSERT_TRUE(table_.expire(115).ok());
  EXPECT_EQ(state_letters(table_), "ror");
  EXPECT_FALSE(has_expirations(table_.sql(), 999).value());
}

TEST_F(AlertStatesTest, a_sent_group_fires_until_all_sent_alerts_are_resolved) {
  hosting::Alert sent = raised_at(1), silenced = raised_at(3);
  sent.trackers = {"Pager"};
  silenced.is_silenced = true;
  add({.program = "p", .list = {sent, sent, silenced}});
  advance(AlertState::resolved, 2, 2);
  EXPECT_EQ(list_sent(table_, "p", 0, 9).value().at(0).resolved_at, 0);
  advance(AlertState::resolved, 1, 1, 8);
  EXPECT_EQ(list_sent(table_, "p", 8, 9).value().at(0).resolved_at, 8);
  EXPECT_TRUE(list_sent(table_, "p", 9, 9).value().empty());
}

TEST_F(AlertStatesTest, an_import_is_idempotent_and_a_second_export_has_only_changes) {
  hosting::Alerts many{.program = "p"};
  for (std::uint64_t position = 1; position <= 2'100; ++position) many.list.push_back(raised_at(position));
  many.list.back().trackers = {"Pager"};
  many.list.back().resolve_after = 50;
  add(many);
  advance(AlertState::acknowledged, 1, 30);
  ASSERT_TRUE(table_.add_silence({.tenant = "north", .id = "s", .rule = "Hot", .expires_at = 99}).ok());
  AlertTable copy = AlertTable::open("").value();
  const auto next = encoded_batches([this](const ExportQuery& query) { return export_batch(table_, query); }, "north");
  for (std::string bytes = next().value(); !bytes.empty(); bytes = next().value()) {
    for (int attempt = 0; attempt < 2; ++attempt) ASSERT_TRUE(import_batch(copy, decode_batch(bytes).value()).ok());
  }
  advance(AlertState::resolved, 30, 31, 20);
  const AlertBatch changes =
      export_batch(table_, {.tenant = "north", .program = "p", .copied = 2'100, .copied_at = 10}).value();
  EXPECT_EQ(changes.alerts.size(), 2U);
  ASSERT_TRUE(import_batch(copy, changes).ok());
  EXPECT_EQ(state_letters(copy), std::string(29, 'a') + "rr" + std::string(2'069, 'o'));
  EXPECT_EQ(copy.find("north", 30).value()->acknowledged.by, "ada");
  EXPECT_EQ(copy.silences("north").value().size(), 1U);
  EXPECT_EQ(list_sent(copy, "p", 0, 9).value().size(), 1U);
  EXPECT_FALSE(has_expirations(copy.sql(), 50).value());
  EXPECT_TRUE(has_expirations(copy.sql(), 51).value());
}

TEST(AlertRecords, only_a_record_that_earlier_releases_reject_evicts_by_importance) {
  const hosting::Alert critical = raised_at(1, "a", 4);
  const AlertChange added{
      .date = 1,
      .bytes_max = critical.bytes(),
      .additions = {{.tenant = "north", .alerts = {.program = "p", .list = {critical, raised_at(2, "a", 1)}}}}};
  AlertFile replica("", nullptr);
  ASSERT_TRUE(replica.apply({AlertFile::record_of(added)}, {.log = "log", .number = 1}).ok());
  EXPECT_EQ(replica.open_alerts("north").at(0).evicted, 0U);
  const std::string sweep =
      AlertFile::record_of({.date = 2, .bytes_max = critical.bytes(), .outgrown_tenants = {"north"}, .evicts = true});
  EXPECT_FALSE(cluster::wire_value<cluster::Nothing>(sweep.substr(4)).ok());
  AlertFile follower("", nullptr);
  // Without its prefix, this is the record of an earlier leader.
  ASSERT_TRUE(follower.apply({AlertFile::record_of(added), sweep.substr(8)}, {.log = "log", .number = 2}).ok());
  ASSERT_TRUE(replica.apply({sweep}, {.log = "log", .number = 2}).ok());
  EXPECT_EQ(replica.open_alerts("north").at(0).by_severity, (std::array<std::uint64_t, 5>{0, 0, 0, 0, 1}));
  EXPECT_EQ(follower.open_alerts("north").at(0).by_severity, (std::array<std::uint64_t, 5>{0, 1, 0, 0, 0}));
}

TEST(AlertRecords, earlier_releases_reject_exactly_the_records_that_they_would_misapply) {
  AlertChange change{.date = 1,
                     .bytes_max = 1'000'000,
                     .additions = {{.tenant = "north", .alerts = {.program = "p", .list = {raised_at(1)}}}}};
  // Like an earlier release, this reader skips the members that it does not know.
  EXPECT_TRUE(cluster::wire_value<cluster::Nothing>(AlertFile::record_of(change)).ok());
  change.silences.push_back({.tenant = "north", .id = "s"});
  EXPECT_FALSE(cluster::wire_value<cluster::Nothing>(AlertFile::record_of(change)).ok());
  AlertFile replica("", nullptr);
  ASSERT_TRUE(replica.apply({AlertFile::record_of(change)}, {.log = "log", .number = 1}).ok());
  EXPECT_EQ(replica.silences()->all.size(), 1U);
  EXPECT_EQ(replica.open_alerts("north").at(0).by_severity[2], 1U);
  EXPECT_TRUE(replica.open_alerts("south").empty());
}

}  // namespace
}  // namespace varpulis::alerts
