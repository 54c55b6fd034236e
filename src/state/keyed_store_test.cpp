#include "state/keyed_store.h"

#include <map>
#include <random>

#include <gtest/gtest.h>

namespace varpulis::state {
namespace {

using CounterStore = KeyedStore<std::int64_t>;

std::uint32_t add_number(CounterStore& store, std::int64_t key) {
  const data::Value value = data::Value::integer(key);
  return store.find_or_add(std::span(&value, 1)).id;
}

std::vector<std::pair<std::int64_t, std::int64_t>> stored_pairs(const CounterStore& store) {
  std::vector<std::pair<std::int64_t, std::int64_t>> pairs;
  store.for_each([&](std::uint32_t id) { pairs.emplace_back(store.key(id).front().as_integer(), store[id]); });
  return pairs;
}

TEST(KeyedStore, AReusedIdStartsWithoutStateAndDeadline) {
  CounterStore store;
  const std::uint32_t id = add_number(store, 1);
  store[id] = 7;
  store.set_deadline(id, {.time = 5});
  store.erase(id);
  EXPECT_EQ(store.budgeted_bytes(), 0U);
  EXPECT_EQ(add_number(store, 2), id);
  EXPECT_EQ(store[id], 0);
  EXPECT_EQ(store.next_due(), CounterStore::none);
}

TEST(KeyedStore, TheNextDueKeyHasTheEarliestDeadline) {
  std::mt19937_64 random(1);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  CounterStore store;
  std::map<std::int64_t, CounterStore::Deadline> model;
  for (std::uint64_t step = 0; step < 20'000; ++step) {
    const auto key = static_cast<std::int64_t>(random() % 40);
    const std::uint32_t id = add_number(store, key);
    if (const std::uint64_t action = random() % 5; action < 3) {
      model[key] = {.time = static_cast<std::int64_t>(random() % 50), .order = step};
      store.set_deadline(id, model[key]);
    } else {
      model.erase(key);
      if (action == 3) store.clear_deadline(id);
      else store.erase(id);
    }
    const auto first = std::ranges::min_element(model, {}, [](const auto& entry) { return entry.second; });
    ASSERT_EQ(store.next_due(), first == model.end() ? CounterStore::none : add_number(store, first->first)) << step;
  }
}

TEST(KeyedStore, PostponedDeadlinesTakeNoMemory) {
  CounterStore store;
  const auto postpone = [&](std::int64_t from, std::int64_t to) {
    for (std::int64_t time = from; time < to; ++time) store.set_deadline(add_number(store, time % 100), {.time = time});
  };
  postpone(0, 100);
  const std::uint64_t bytes = store.resident_bytes();
  postpone(100, 100'000);
  EXPECT_EQ(store.resident_bytes(), bytes);
}

TEST(KeyedStore, SavesItsKeysInTheOrderOfTheirLastUse) {
  CounterStore store;
  for (const std::int64_t key : {1, 2, 3, 1}) {
    const std::uint32_t id = add_number(store, key);
    ++store[id];
    store.touch(id);
  }
  SnapshotWriter to;
  store.save(to, [&](std::uint32_t id) { to.put(store[id]); });

  CounterStore loaded;
  add_number(loaded, 9);
  SnapshotReader from(to.bytes());
  ASSERT_TRUE(loaded.load(from, [&](std::uint32_t id) { return from.get(loaded[id]); }));
  const std::vector<std::pair<std::int64_t, std::int64_t>> expected = {{2, 1}, {3, 1}, {1, 2}};
  EXPECT_EQ(stored_pairs(loaded), expected);
  EXPECT_EQ(loaded.budgeted_bytes(), store.budgeted_bytes());

  SnapshotReader truncated(std::string_view(to.bytes()).substr(0, to.bytes().size() - 1));
  EXPECT_FALSE(loaded.load(truncated, [&](std::uint32_t id) { return truncated.get(loaded[id]); }));
}

}  // namespace
}  // namespace varpulis::state
