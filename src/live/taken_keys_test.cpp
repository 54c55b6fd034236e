#include "live/taken_keys.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "journal/testing/memory_disk.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

using ::testing::ElementsAre;

/// Each event is its own id.
std::string entry_with_ids(const std::vector<std::string>& ids) {
  const std::vector<std::string_view> events(ids.begin(), ids.end());
  RequestKeys keys;
  for (const std::string_view id : events) keys.events.push_back({.event = keys.events.size(), .id = id});
  return KeyWriter(keys, events).next(events.size());
}

std::string entry_with_key(const std::string& key) {
  const std::vector<std::string_view> events{"a"};
  const RequestKeys keys{.request = key};
  return KeyWriter(keys, events).next(1);
}

std::string entry_with_internal_key(int number) {
  return entry_with_key(std::string(RequestKeys::internal_prefix) + std::to_string(number));
}

TEST(TakenKeys, keep_the_keys_of_clients_apart_from_internal_ones) {
  TakenKeys running(3), recovered(3);
  EXPECT_FALSE(running.take(entry_with_key("client"), 1).is_repeated);
  for (int number = 2; number < 10; ++number)
    EXPECT_FALSE(running.take(entry_with_internal_key(number), number).is_repeated);
  running.forget_old();
  ASSERT_TRUE(recovered.load(running.save(10)));
  for (TakenKeys* const taken : {&running, &recovered}) {
    EXPECT_TRUE(taken->take(entry_with_key("client"), 10).is_repeated);
    for (const char* key : {"a", "b", "c"}) EXPECT_FALSE(taken->take(entry_with_key(key), 11).is_repeated);
    EXPECT_TRUE(taken->take(entry_with_internal_key(7), 12).is_repeated);
    EXPECT_FALSE(taken->take(entry_with_internal_key(6), 13).is_repeated);
  }
}

TEST(TakenKeys, find_an_internal_key_that_an_earlier_release_has_stored) {
  const std::string entry = entry_with_internal_key(1);
  TakenKeys from_journal, from_checkpoint;
  EXPECT_FALSE(from_journal.take(entry.substr(0, 32), 1).is_repeated);
  state::SnapshotWriter checkpoint;
  checkpoint.put(entry.substr(0, 24));  // the hashes of the key and of the events
  checkpoint.put(std::string());
  ASSERT_TRUE(from_checkpoint.load(checkpoint.bytes()));
  EXPECT_TRUE(from_journal.take(entry, 2).is_repeated);
  EXPECT_TRUE(from_checkpoint.take(entry, 2).is_repeated);
}

TEST(TakenKeys, take_the_rest_of_a_request_of_which_a_crash_has_left_the_beginning) {
  const std::vector<std::string_view> events{"a", "b", "c"}, others{"a", "b", "c", "d"};
  const RequestKeys keys{.request = "key"};
  TakenKeys taken;
  EXPECT_FALSE(taken.take(KeyWriter(keys, events).next(2), 1).is_repeated);
  KeyWriter again(keys, events);
  EXPECT_TRUE(taken.take(again.next(2), 2).is_repeated);
  EXPECT_FALSE(taken.take(again.next(1), 3).is_repeated);
  KeyWriter longer(keys, others);
  for (const std::size_t count : {2U, 1U, 1U}) EXPECT_TRUE(taken.take(longer.next(count), 4).is_conflict);
}

TEST(TakenKeys, ignore_the_members_beside_the_fields_of_an_event) {
  const auto entry = [](std::string_view event) {
    return KeyWriter({.request = "key", .events = {{.event = 0, .id = "7"}}}, {&event, 1}).next(1);
  };
  EXPECT_EQ(entry("{\"data\": {\"a\": 1}\n,\"attempt\":2}"), entry(R"({"data": {"a": 1}})"));
  EXPECT_NE(entry("{\"data\": {\"a\": 2}\n,\"attempt\":2}"), entry(R"({"data": {"a": 1}})"));
}

TEST(TakenKeys, remember_the_newest_ones) {
  TakenKeys taken(3);
  EXPECT_THAT(taken.take(entry_with_ids({"a", "b", "a", "c", "d"}), 1).repeated, ElementsAre(2));
  EXPECT_THAT(taken.take(entry_with_ids({"b", "a", "b"}), 2).repeated, ElementsAre(0));
  const std::uint64_t before = taken.bytes();
  taken.forget_old();
  EXPECT_EQ(taken.bytes(), before / 2);
}

TEST(TakenKeys, judge_alike_from_a_checkpoint_among_the_entries_that_were_opened_together) {
  journal::testing::Random random(1);
  constexpr std::size_t remembered = 6;
  TakenKeys running(remembered);
  for (std::uint64_t first = 1; first < 3000; first += 3) {
    running.forget_old();
    std::vector<std::string> entries;
    std::vector<std::vector<std::uint64_t>> verdicts;
    for (std::uint64_t i = 0; i < 3; ++i) {
      std::vector<std::string> ids(random.below(6));
      for (std::string& id : ids) id = std::to_string(random.below(12));
      verdicts.push_back(running.take(entries.emplace_back(entry_with_ids(ids)), first + i).repeated);
    }
    const std::uint64_t from = random.below(3);
    TakenKeys recovered(remembered);
    if (const std::string saved = running.save(first + from); !saved.empty()) { ASSERT_TRUE(recovered.load(saved)); }
    for (std::uint64_t i = from; i < 3; ++i)
      ASSERT_EQ(recovered.take(entries[i], first + i).repeated, verdicts[i]) << first;
  }
}

}  // namespace
}  // namespace varpulis::live
