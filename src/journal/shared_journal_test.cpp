#include "journal/shared_journal.h"

#include <gtest/gtest.h>

#include "journal/testing/memory_disk.h"

namespace varpulis::journal {
namespace {

class Parts : public ::testing::Test {
 public:
  testing::MemoryDisk disk{1};
  std::unique_ptr<Journal> journal = Journal::open(disk, "journal", {}).value();
  SharedJournal shared{*journal};
};

std::string entries_from(ProgramJournal& part, std::uint64_t number) {
  std::string all;
  const std::unique_ptr<ProgramJournal::Reader> reader = part.read_from(number).value();
  while (const std::optional<Entry> entry = reader->next().value())
    all += fmt::format("{}:{} ", entry->number, entry->bytes);
  return all;
}

TEST_F(Parts, count_their_own_entries_and_say_which_are_durable) {
  const std::unique_ptr<ProgramJournal> one = shared.take(1), other = shared.take(2);
  EXPECT_EQ(one->append(1, "a").value(), 1U);
  EXPECT_EQ(other->append(1, "x").value(), 1U);
  EXPECT_EQ(one->append(1, "b").value(), 2U);
  EXPECT_EQ(one->durable_up_to(), 0U);
  ASSERT_TRUE(other->sync());
  EXPECT_EQ(one->append(1, "c").value(), 3U);
  EXPECT_EQ(one->durable_up_to(), 2U);
  EXPECT_EQ(entries_from(*one, 2), "2:b 3:c ");
  EXPECT_EQ(entries_from(*other, 1), "1:x ");
}

TEST_F(Parts, keep_what_is_covered_while_a_copy_holds_it) {
  const std::unique_ptr<ProgramJournal> part = shared.take(1);
  ASSERT_TRUE(part->append(1, "a") && part->append(1, "b"));
  std::shared_ptr<const void> hold = journal->hold(1);
  ASSERT_TRUE(part->cover_up_to(2));
  EXPECT_EQ(journal->statistics().holds_back, 1U);
  const std::string filler(std::size_t{1} << 20U, 'x');
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(part->append(1, filler));
  ASSERT_TRUE(part->cover_up_to(10));
  EXPECT_TRUE(part->read_from(1));
  hold.reset();
  ASSERT_TRUE(part->cover_up_to(10));
  EXPECT_FALSE(part->read_from(1));
}

TEST_F(Parts, are_fenced_by_their_successor) {
  const std::unique_ptr<ProgramJournal> first = shared.take(1), other = shared.take(2);
  ASSERT_TRUE(first->append(1, "a"));
  const std::unique_ptr<ProgramJournal> second = shared.take(1);
  EXPECT_TRUE(first->is_fenced());
  EXPECT_FALSE(first->append(1, "stale"));
  EXPECT_FALSE(first->cover_up_to(2));
  EXPECT_FALSE(first->check());
  EXPECT_TRUE(other->check());
  EXPECT_EQ(second->append(1, "b").value(), 2U);
  EXPECT_EQ(entries_from(*second, 1), "1:a 2:b ");
}

}  // namespace
}  // namespace varpulis::journal
