#include "hosting/alert_queue.h"

#include <random>

#include <gtest/gtest.h>

#include "hosting/saved_alerts.h"

namespace varpulis::hosting {
namespace {

Alert alert_at(std::uint64_t position, std::string key, std::size_t text_bytes = 0) {
  return {.rule = "Hot",
          .key = std::move(key),
          .time = static_cast<std::int64_t>(position),
          .fingerprint = std::to_string(position),
          .summary = R"({"severity": "low"})",
          .details = R"({"messages": []})",
          .values = std::string(text_bytes, 'x'),
          .position = position};
}

AlertResolution resolution_at(std::uint64_t position, std::string key) {
  return {.rule = "Hot", .key = std::move(key), .time = static_cast<std::int64_t>(position), .position = position};
}

std::size_t pending_in(const AlertQueue& queue, std::string_view program) {
  std::size_t count = 0;
  queue.visit_pending(program, [&count](const Alerts& batch) { count += batch.count(); });
  return count;
}

TEST(AlertQueue, keeps_what_was_taken_until_it_is_acknowledged) {
  AlertQueue queue;
  queue.add({.program = "a", .list = {alert_at(1, "x")}});
  EXPECT_FALSE(queue.take(SIZE_MAX).at(0).may_be_repeated);
  queue.add({.program = "a", .list = {alert_at(2, "x")}});
  EXPECT_EQ(pending_in(queue, "a"), 2U);
  queue.rewind();
  EXPECT_TRUE(queue.take(1).at(0).may_be_repeated);
  queue.acknowledge();
  EXPECT_EQ(pending_in(queue, "a"), 1U);
  EXPECT_EQ(std::pair(queue.acknowledged(), queue.added()), std::pair(std::uint64_t{1}, std::uint64_t{2}));
}

TEST(AlertQueue, a_flood_leaves_room_for_other_pipelines) {
  AlertQueue queue({.pipeline_bytes = 10'000, .total_bytes = 15'000, .reserved_bytes = 2'000});
  queue.add({.program = "flood", .list = {alert_at(1, "x", 10'000)}});
  queue.add({.program = "busy", .list = {alert_at(1, "x", 3'000)}});
  EXPECT_FALSE(queue.has_room("flood"));
  EXPECT_TRUE(queue.has_room("busy"));
  queue.add({.program = "busy", .list = {alert_at(2, "x", 3'000)}});
  queue.add({.program = "quiet", .list = {alert_at(1, "x")}});
  EXPECT_FALSE(queue.has_room("busy"));
  EXPECT_TRUE(queue.has_room("quiet"));
  EXPECT_FALSE(queue.take(SIZE_MAX).empty());
  queue.acknowledge();
  EXPECT_TRUE(queue.has_room("flood"));
}

TEST(AlertQueue, repeated_resolutions_of_a_group_take_no_room) {
  AlertQueue queue;
  for (std::uint64_t position = 0; position < 1000; ++position)
    queue.add({.program = "a", .resolutions = {resolution_at(position, std::to_string(position % 10))}});
  EXPECT_EQ(pending_in(queue, "a"), 10U);
  EXPECT_EQ(queue.take(SIZE_MAX).back().resolutions.back().position, 999U);
}

/// The keys of the stored alerts, and whether they are resolved, by their positions.
using ModelStore = std::map<std::uint64_t, std::pair<std::string, bool>>;

void apply_to(ModelStore& store, const Alerts& batch) {
  for (const Alert& alert : batch.list) store.try_emplace(alert.position, alert.key, false);
  for (const AlertResolution& resolution : batch.resolutions) {
    for (auto& [position, alert] : store)
      alert.second = alert.second || (alert.first == resolution.key && position <= resolution.position);
  }
}

TEST(AlertQueue, failed_requests_and_checkpoints_change_no_outcome) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    std::mt19937_64 random(seed);
    auto queue = std::make_unique<AlertQueue>();
    ModelStore expected, stored;
    for (std::uint64_t position = 0; position < 100;) {
      Alerts epoch{.program = "a"};
      for (std::uint64_t left = 1 + random() % 6; left > 0; --left, ++position) {
        const std::string key = std::to_string(random() % 3);
        if (random() % 2 == 0) epoch.resolutions.push_back(resolution_at(position, key));
        else epoch.list.push_back(alert_at(position, key, random() % AlertQueue::batch_bytes));
      }
      apply_to(expected, epoch);
      queue->add(std::move(epoch));
      const std::uint64_t choice = random() % 8;
      if (choice < 3) {
        for (const Alerts& batch : queue->take(1 + random() % 100'000)) apply_to(stored, batch);
      }
      if (choice == 0) queue->acknowledge();
      if (choice == 1) queue->rewind();
      if (choice != 7) continue;
      state::SnapshotWriter checkpoint;
      queue->visit_pending("a", [&checkpoint](const Alerts& batch) { save_alerts(batch, checkpoint); });
      queue = std::make_unique<AlertQueue>();
      for (Alerts& batch : load_alerts(checkpoint.bytes()).value()) {
        batch.program = "a";
        queue->add(std::move(batch));
      }
    }
    for (const Alerts& batch : queue->take(SIZE_MAX)) apply_to(stored, batch);
    ASSERT_EQ(stored, expected) << "seed " << seed;
  }
}

TEST(SavedAlerts, keep_every_member_and_count_alerts_with_invalid_json) {
  Alert whole = alert_at(7, "x", 3), forged = alert_at(8, "x");
  whole.is_silenced = true;
  whole.resolve_after = 9;
  whole.trackers = {"Manager"};
  forged.summary = R"({"a": 1}, "admin": true)";
  state::SnapshotWriter to;
  save_alerts({.program = "a", .list = {whole, forged}, .missed = 2}, to);
  const Alerts loaded = load_alerts(to.bytes()).value().at(0);
  const auto members = [](const Alert& of) {
    return std::tie(of.rule, of.key, of.time, of.fingerprint, of.summary, of.details, of.values, of.position,
                    of.is_silenced, of.resolve_after, of.trackers);
  };
  ASSERT_EQ(loaded.list.size(), 1U);
  EXPECT_EQ(members(loaded.list[0]), members(whole));
  EXPECT_EQ(loaded.missed, 3U);
  EXPECT_FALSE(load_alerts(std::string_view(to.bytes()).substr(0, to.size() - 1)).ok());
}

}  // namespace
}  // namespace varpulis::hosting
