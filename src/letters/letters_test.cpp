#include "letters/letters.h"

#include <fstream>
#include <thread>

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "codec/dead_letter.h"
#include "letters/replay.h"

namespace varpulis::letters {
namespace {


void refuse(codec::DeadLetterFile& file, std::string_view record, std::string_view connector = "Desk") {
  file.add_refused({.connector = connector, .target = "0123456789abcdef", .cause = "404", .record = record});
}

std::vector<std::string> records(const Letters& letters, const Filter& filter = {}) {
  const Result<Letters::Page> page = letters.read(filter, 0, 1000);
  std::vector<std::string> all;
  if (!page) return {page.error().message()};
  for (const Letter& letter : page->letters) all.push_back(letter.record);
  return all;
}

TEST(Letters, are_those_that_a_program_wrote) {
  const TestFolder folder;
  codec::DeadLetterFile file(folder / "letters.jsonl", {.date = [] { return std::int64_t{0}; }});
  file.add({.source = "T", .line = 3, .offset = 17, .cause = "no event", .raw = "\xff\x01"});
  refuse(file, "{\"v\": 1}");
  ASSERT_TRUE(file.flush(false));
  const Result<Letters::Page> page = Letters(folder / "letters.jsonl").read({}, 0, 10);
  ASSERT_TRUE(page);
  ASSERT_EQ(page->letters.size(), 2U);
  const Letter &bad = page->letters[0], &refused = page->letters[1];
  EXPECT_EQ(std::tuple(bad.source, bad.line, bad.offset, bad.cause, bad.record, bad.timestamp), std::tuple("T", 3U, 17U, "no event", "\xff\x01", "1970-01-01T00:00:00Z"));
  EXPECT_EQ(std::tuple(refused.connector, refused.target, refused.record), std::tuple("Desk", "0123456789abcdef", "{\"v\": 1}"));
  EXPECT_FALSE(bad.is_refused());
  EXPECT_TRUE(refused.is_refused());
}

TEST(Letters, of_messages_say_where_they_came_from) {
  const TestFolder folder;
  codec::DeadLetterFile file(folder / "letters.jsonl");
  file.add({.source = "Order", .cause = "no event", .raw = "{", .origin = R"("connector": "In", "topic": "orders", "_headers": {"a": 1}, "_partition": 3, "_offset": 17)"});
  ASSERT_TRUE(file.flush(false));
  const Letters letters(folder / "letters.jsonl");
  const Letters::Page page = letters.read({.ids = {}, .connector = "In", .cause = {}}, 0, 10).value();
  ASSERT_EQ(page.letters.size(), 1U);
  EXPECT_EQ(way_of(page.letters[0]), "from In, topic orders, partition 3, offset 17");
  EXPECT_NE(to_json(page.letters[0], 100).find(R"("connector": "In", "from": {)"), std::string::npos);
}

TEST(Letters, go_while_the_program_writes_others) {
  const TestFolder folder;
  const Letters letters(folder / "letters.jsonl");
  constexpr std::uint64_t count = 2'000;
  std::thread writer([&] {
    codec::DeadLetterFile file(folder / "letters.jsonl");
    for (std::uint64_t i = 0; i < count; ++i) {
      refuse(file, fmt::format("{}", i));
      EXPECT_TRUE(file.flush(false));
    }
  });
  std::uint64_t removed = 0;
  for (int i = 0; i < 100; ++i) removed += letters.remove(Filter{}).value();
  writer.join();
  EXPECT_EQ(removed + letters.remove(Filter{}).value(), count);
  EXPECT_TRUE(records(letters).empty());
}

TEST(Letters, that_are_equal_go_one_by_one) {
  const TestFolder folder;
  {
    codec::DeadLetterFile file(folder / "letters.jsonl");
    for (const std::string_view record : {"a", "b", "a"}) refuse(file, record);
  }
  const Letters letters(folder / "letters.jsonl");
  const std::string id = letters.read({}, 0, 1)->letters.front().id;
  EXPECT_EQ(records(letters, {.ids = {id}}), (std::vector<std::string>{"a", "a"}));
  EXPECT_EQ(letters.remove({id}).value(), 1U);
  EXPECT_EQ(records(letters), (std::vector<std::string>{"b", "a"}));
}

TEST(Letters, are_told_from_a_line_that_was_not_written_to_its_end) {
  const TestFolder folder;
  std::ofstream(folder / "letters.jsonl") << "{\"connector\": \"De";
  {
    codec::DeadLetterFile file(folder / "letters.jsonl");
    refuse(file, "whole");
  }
  const Letters letters(folder / "letters.jsonl");
  EXPECT_EQ(records(letters), (std::vector<std::string>{"{\"connector\": \"De", "whole"}));
  EXPECT_TRUE(letters.read({}, 0, 1)->letters.front().is_damaged);
}

TEST(Letters, have_room_again_once_some_are_gone) {
  const TestFolder folder;
  codec::DeadLetterFile file(folder / "letters.jsonl", {.bytes_max = 1'000});
  for (int i = 0; i < 100; ++i) refuse(file, "0123456789");
  const Result<void> told = file.flush(false);
  ASSERT_FALSE(told);
  EXPECT_EQ(told.error().code(), ErrorCode::limit_exceeded);
  EXPECT_TRUE(file.flush(false));  // it is told once
  const std::uint64_t kept = file.written();
  EXPECT_LT(kept, 100U);
  EXPECT_EQ(Letters(folder / "letters.jsonl").remove(Filter{}).value(), kept);
  refuse(file, "later");
  EXPECT_TRUE(file.flush(false));
  EXPECT_EQ(records(Letters(folder / "letters.jsonl")), std::vector<std::string>{"later"});
}

TEST(Replay, takes_out_what_was_accepted_and_tries_the_others_once) {
  const TestFolder folder;
  {
    codec::DeadLetterFile file(folder / "letters.jsonl");
    for (int i = 0; i < 1'200; ++i) refuse(file, fmt::format("{}", i));
  }
  const Letters letters(folder / "letters.jsonl");
  std::size_t given = 0;
  const auto give = [&](const std::vector<Letter>& some) {
    std::vector<Fate> fates;
    for (const Letter& letter : some) fates.push_back({.is_accepted = !letter.record.ends_with('7'), .cause = "seven"});
    given += some.size();
    return fates;
  };
  const Result<Replayed> done = replay(letters, {}, give, [] { return true; });
  ASSERT_TRUE(done);
  EXPECT_EQ(std::tuple(done->accepted, done->failed, done->left, given), std::tuple(1'080U, 120U, 0U, 1'200U));
  ASSERT_EQ(done->failures.size(), 100U);
  EXPECT_EQ(done->failures[0].cause, "seven");
  EXPECT_EQ(records(letters).size(), 120U);
}

}  // namespace
}  // namespace varpulis::letters
