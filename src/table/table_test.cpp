#include "table/table.h"

#include <array>
#include <random>

#include <gtest/gtest.h>

namespace varpulis::table {
namespace {

struct Change {
  std::int64_t key = 0;
  std::optional<std::int64_t> value;  // none: a delete
  Point point;
};

Point point_at(std::uint64_t position, std::int64_t time) {
  return {.position = position,
          .due = Instant::last(),
          .as_of = {.time = time, .sequence = Instant::events_begin + position}};
}

void apply_change(Table& table, const Change& change) {
  const std::uint32_t id = table.find_or_add(data::Value::integer(change.key));
  const std::array<std::string_view, 2> names = {"k", "v"};
  std::array values = {data::Value::integer(change.key), data::Value::integer(change.value.value_or(0))};
  const std::int64_t time = change.point.as_of.time;
  table.advance(time);
  table.put(id, change.value ? table.make_row(id, names, values, time) : Row{.time = time}, change.point);
}

std::optional<std::int64_t> looked_up(const Table& table, std::int64_t key, const Reading& reading) {
  const data::Value value = data::Value::integer(key);
  const std::uint32_t id = table.keys().find(std::span(&value, 1));
  const Row row = id == Table::none ? Row() : table.select(id, reading);
  return row.exists() ? std::optional(table.value(id, row, 1).as_integer()) : std::nullopt;
}

/// The value of the last change before the reading, found in the list of all changes.
std::optional<std::int64_t> expected_value(const std::vector<Change>& changes, std::int64_t key,
                                           const Reading& reading) {
  const Change* last = nullptr;
  for (const Change& change : changes) {
    const bool is_visible =
        reading.is_by_time ? change.point.as_of < reading.point.as_of : change.point.position < reading.point.position;
    if (change.key != key || !is_visible) continue;
    if (last == nullptr || !reading.is_by_time || last->point.as_of < change.point.as_of) last = &change;
  }
  return last == nullptr ? std::nullopt : last->value;
}

TEST(Table, LookupsByArrivalAndByTimeAgreeWithTheListOfChanges) {
  constexpr std::int64_t disorder = 8, batch = 10;
  const Settings settings = {.has_lookups = true, .disorder = disorder};
  std::mt19937_64 random(1);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  const auto below = [&](std::int64_t end) { return static_cast<std::int64_t>(random() % std::uint64_t(end)); };
  Table table(settings);
  std::vector<Change> changes;
  for (std::int64_t begin = 0; begin < 1000; begin += batch) {
    const std::int64_t keys = 6 + begin / 20;  // so that new ones appear throughout
    // A change has an even position, and the lookup after it the next one.
    for (std::int64_t now = begin; now < begin + batch; ++now) {
      changes.push_back({.key = keys - below(6),
                         .value = below(4) == 0 ? std::nullopt : std::optional(now),
                         .point = point_at(2 * std::uint64_t(now), now - below(disorder))});
      apply_change(table, changes.back());
    }
    for (std::int64_t now = begin; now < begin + batch; ++now) {
      for (const bool is_by_time : {false, true}) {
        const Reading reading = {.point = point_at(2 * std::uint64_t(now) + 1, now - disorder),
                                 .is_by_time = is_by_time};
        const std::int64_t key = keys - below(6);
        ASSERT_EQ(looked_up(table, key, reading), expected_value(changes, key, reading)) << now << " " << is_by_time;
      }
    }
    table.settle({.horizon = begin + batch - disorder, .hold_rows = below(2) == 0});
    if (below(3) > 0) continue;
    state::SnapshotWriter to;
    table.save(to);
    table = Table(settings);
    state::SnapshotReader from(to.bytes());
    ASSERT_TRUE(table.load(from));
  }
}

TEST(Table, FindsRowsByTheirMessageKeyAfterARestart) {
  using data::Value;
  Table saved;
  const std::vector<std::pair<Value, std::string_view>> rows = {{Value::integer(7), "7"}, {Value::text("7"), "7"},
                                                                {Value::text("a"), "7"},  {Value::integer(8), "08"},
                                                                {Value::integer(9), "9"}, {Value::integer(9), "nine"}};
  for (const auto& [key, message_key] : rows) {
    const std::uint32_t id = saved.find_or_add(key);
    saved.put(id, saved.make_row(id, {}, {}, 0), {}, Value::text(message_key));
  }
  state::SnapshotWriter to;
  saved.save(to);
  Table table;
  state::SnapshotReader from(to.bytes());
  ASSERT_TRUE(table.load(from));
  const std::vector<std::pair<std::string_view, std::size_t>> counts = {{"7", 3}, {"07", 0}, {"a", 0},   {"08", 1},
                                                                        {"8", 0}, {"9", 0},  {"nine", 1}};
  for (const auto& [message_key, count] : counts)
    EXPECT_EQ(table.written_under(Value::text(message_key)).size(), count) << message_key;
}

TEST(Table, RowsThatPrecedeAllReadersNeedNoHistory) {
  Table by_time({.has_lookups = true, .disorder = 50}), plain;
  for (std::int64_t now = 0; now < 20'000; ++now) {
    for (Table* table : {&by_time, &plain}) {
      apply_change(*table, {.key = now, .value = now, .point = point_at(std::uint64_t(now), now)});
      if (now % 100 == 99) table->settle({.horizon = INT64_MIN, .hold_rows = false});
    }
  }
  EXPECT_LE(by_time.resident_bytes(), plain.resident_bytes() + plain.resident_bytes() / 10);
  EXPECT_EQ(looked_up(by_time, 7, {.point = point_at(20'000, 6), .is_by_time = true}), std::nullopt);
  EXPECT_EQ(looked_up(by_time, 7, {.point = point_at(20'000, 7), .is_by_time = true}), 7);
}

TEST(Table, MemoryDependsOnTheKeysAndNotOnTheChanges) {
  Table table({.has_lookups = true, .disorder = 50});
  const auto change = [&](std::int64_t from, std::int64_t to) {
    for (std::int64_t now = from; now < to; ++now) {
      // Keys come and go, and about 500 exist at a time.
      apply_change(table, {.key = now, .value = now, .point = point_at(2 * std::uint64_t(now), now)});
      apply_change(table, {.key = now - 500, .value = {}, .point = point_at(2 * std::uint64_t(now) + 1, now)});
      if (now % 100 == 99) table.settle({.horizon = now});
    }
  };
  change(0, 5000);
  const std::uint64_t bytes = table.resident_bytes();
  change(5000, 50'000);
  EXPECT_EQ(table.size(), 500U);
  EXPECT_LE(table.resident_bytes(), bytes + bytes / 10);
}

}  // namespace
}  // namespace varpulis::table
