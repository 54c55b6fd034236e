#include <gtest/gtest.h>

#include "journal/journal.h"
#include "journal/testing/memory_disk.h"

namespace varpulis::journal {
namespace {

using testing::MemoryDisk;

constexpr std::uint32_t idle = 5, busy = 6;

Options four_small_segments() {
  return {.segment_bytes = 16 << 10, .room_bytes = 64 << 10, .left_free_bytes = 0, .now = {}};
}

bool is_taken(Journal& journal, std::uint32_t program, std::string_view text) {
  const Result<std::optional<Journal::Appended>> appended = journal.append(program, 0, {&text, 1});
  return appended && appended->has_value();
}

std::string texts_from(Journal& journal, std::uint32_t program, std::uint64_t number) {
  Result<Journal::Reader> reader = journal.read(program, number);
  if (!reader) return reader.error().message();
  for (std::string all;;) {
    const Result<std::optional<Entry>> entry = reader->next();
    if (!entry) return entry.error().message();
    if (!*entry) return all;
    all += fmt::format("{}:{} ", (*entry)->number, (*entry)->bytes);
  }
}

/// The idle program has entries in each segment; the busy one has filled them, and needs none of it.
void fill(Journal& journal) {
  const std::string kilobyte(1000, 'x');
  for (int i = 0; is_taken(journal, busy, kilobyte); ++i) {
    if (i % 12 == 0 && i < 48) { ASSERT_TRUE(is_taken(journal, idle, fmt::format("i{}", i))); }
  }
  ASSERT_TRUE(journal.release(idle, 2).ok());
  ASSERT_TRUE(journal.release(busy, journal.next_number(busy)).ok());
  ASSERT_TRUE(journal.sync().ok());
}
constexpr std::string_view needed = "2:i12 3:i24 4:i36 ";

std::size_t files_aside(MemoryDisk& disk) {
  const std::vector<std::string> names = *disk.list("state");
  return static_cast<std::size_t>(
      std::ranges::count_if(names, [](const std::string& name) { return name.starts_with("aside-"); }));
}

TEST(Aside, an_idle_program_does_not_keep_what_others_wrote_after_it) {
  MemoryDisk disk(1);
  std::unique_ptr<Journal> journal = std::move(Journal::open(disk, "state", four_small_segments())).value();
  fill(*journal);
  EXPECT_FALSE(*journal->look_for_room());
  Journal::Reader begun_before = std::move(journal->read(idle, 2)).value();
  while (*journal->set_oldest_aside()) {}
  EXPECT_TRUE(*journal->look_for_room());
  EXPECT_EQ(files_aside(disk), 3U);
  for (int i = 0; i < 200; ++i) {
    ASSERT_TRUE(is_taken(*journal, busy, std::string(1000, 'y')));
    ASSERT_TRUE(journal->release(busy, journal->next_number(busy)).ok());
  }
  EXPECT_EQ((*begun_before.next())->bytes, "i12");
  EXPECT_EQ(texts_from(*journal, idle, 2), needed);

  journal.reset();
  journal = std::move(Journal::open(disk, "state", four_small_segments())).value();
  ASSERT_TRUE(is_taken(*journal, idle, "later"));
  EXPECT_EQ(texts_from(*journal, idle, 3), "3:i24 4:i36 5:later ");
  ASSERT_TRUE(journal->release(idle, 5).ok());
  EXPECT_EQ(files_aside(disk), 0U);
}

TEST(Aside, nothing_is_lost_wherever_the_power_fails) {
  for (std::uint64_t calls = 1;; ++calls) {
    MemoryDisk disk(calls);
    std::unique_ptr<Journal> journal = std::move(Journal::open(disk, "state", four_small_segments())).value();
    fill(*journal);
    disk.stop_after(calls);
    Result<bool> is_moved = true;
    while (is_moved && *is_moved) is_moved = journal->set_oldest_aside();
    const bool was_stopped = disk.has_failed();
    journal.reset();
    disk.lose_power();
    Result<std::unique_ptr<Journal>> again = Journal::open(disk, "state", four_small_segments());
    ASSERT_TRUE(again.ok()) << calls << again.error().message();
    ASSERT_EQ(texts_from(**again, idle, 2), needed) << calls;
    if (!was_stopped) break;
  }
}

TEST(Room, a_small_disk_is_shared_with_checkpoints) {
  constexpr std::uint64_t megabyte = 1 << 20;
  MemoryDisk disk(1, 40 * megabyte);
  const std::unique_ptr<Journal> journal = std::move(Journal::open(disk, "state", {})).value();
  std::uint64_t taken = 0;
  for (const std::string entry(megabyte / 8, 'x'); is_taken(*journal, busy, entry);) taken += entry.size();
  EXPECT_GT(taken, 15 * megabyte);
  EXPECT_GE(*disk.free_bytes("state"), 20 * megabyte);
  ASSERT_TRUE(journal->release(busy, journal->next_number(busy)).ok());
  EXPECT_TRUE(*journal->look_for_room());
}

}  // namespace
}  // namespace varpulis::journal
