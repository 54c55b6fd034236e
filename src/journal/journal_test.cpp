#include "journal/journal.h"

#include <filesystem>
#include <fstream>
#include <thread>

#include <gtest/gtest.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

namespace varpulis::journal {
namespace {

/// A folder on a real disk, gone when the test ends.
class JournalTest : public ::testing::Test {
 protected:
  JournalTest() : folder_((std::filesystem::temp_directory_path() / "varpulis-XXXXXX").string()) { EXPECT_NE(::mkdtemp(folder_.data()), nullptr); }
  ~JournalTest() override {
    std::error_code ignored;
    std::filesystem::remove_all(folder_, ignored);
  }

  std::unique_ptr<Journal> open(Options options = {}) {
    Result<std::unique_ptr<Journal>> journal = Journal::open(*disk_, folder_, options);
    if (journal) return std::move(journal).value();
    ADD_FAILURE() << journal.error().message();
    return nullptr;
  }
  /// A segment holds 16 KB, the whole journal 64 KB.
  static Options small() { return {.segment_bytes = 16 << 10, .room_bytes = 64 << 10, .left_free_bytes = 0, .now = {}}; }
  [[nodiscard]] std::string refusal() const {
    const Result<std::unique_ptr<Journal>> journal = Journal::open(*disk_, folder_, {});
    return journal ? "" : journal.error().message();
  }
  /// The segments that are there, the oldest first.
  [[nodiscard]] std::vector<std::string> files() const {
    std::vector<std::string> files;
    const Result<std::vector<std::string>> names = disk_->list(folder_);
    for (const std::string& name : *names) {
      if (segment_number(name)) files.push_back(folder_ + "/" + name);
    }
    return files;
  }
  static void overwrite(const std::string& path, std::streamoff offset, std::string_view bytes) {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    file.seekp(offset);
    file << bytes;
  }

  std::unique_ptr<Disk> disk_ = system_disk();
  std::string folder_;
};

std::optional<Journal::Appended> append(Journal& journal, std::uint32_t program, std::string_view text, std::uint8_t kind = 0) {
  const std::string_view parts[] = {text.substr(0, text.size() / 2), text.substr(text.size() / 2)};
  const auto appended = journal.append(program, kind, parts);
  if (appended) return *appended;
  ADD_FAILURE() << appended.error().message();
  return std::nullopt;
}

/// "number:text " of all entries; or the error.
std::string entries(Journal& journal, std::uint32_t program, std::uint64_t from) {
  Result<Journal::Reader> reader = journal.read(program, from);
  if (!reader) return reader.error().message();
  std::string text;
  for (;;) {
    const Result<std::optional<Entry>> entry = reader->next();
    if (!entry) return entry.error().message();
    if (!*entry) return text;
    EXPECT_EQ((*entry)->program, program);
    text += fmt::format("{}:{} ", (*entry)->number, (*entry)->bytes);
  }
}

TEST_F(JournalTest, gives_back_what_was_appended) {
  {
    const auto journal = open();
    EXPECT_EQ(journal->next_number(7), 1U);
    const auto first = append(*journal, 7, "one");
    const auto other = append(*journal, 8, "");
    EXPECT_EQ(first->number, 1U);
    EXPECT_EQ(other->number, 1U);
    EXPECT_LT(first->place, other->place);
    EXPECT_LE(journal->durable(), first->place);
    ASSERT_TRUE(journal->sync().ok());
    EXPECT_GT(journal->durable(), other->place);
    append(*journal, 7, "two");
    EXPECT_EQ(entries(*journal, 7, 1), "1:one 2:two ");
  }
  const auto journal = open();
  EXPECT_EQ(journal->opened().cut_bytes, 0U);
  EXPECT_EQ(journal->opened().entries, 3U);
  EXPECT_EQ(append(*journal, 7, "three")->number, 3U);
  EXPECT_EQ(entries(*journal, 7, 1), "1:one 2:two 3:three ");
  EXPECT_EQ(entries(*journal, 7, 3), "3:three ");
  EXPECT_EQ(entries(*journal, 7, 4), "");
  EXPECT_EQ(entries(*journal, 8, 1), "1: ");
  EXPECT_EQ(entries(*journal, 9, 1), "");
  EXPECT_EQ(
      entries(*journal, 7, 5),
      fmt::format("the journal in {} has entries of pipeline 7 only up to 3, but entry 5 was requested", folder_));
}

TEST_F(JournalTest, cuts_a_torn_end_and_tells_it) {
  std::uint64_t second = 0;
  {
    const auto journal = open();
    append(*journal, 1, "whole");
    second = append(*journal, 1, "torn")->place;
    ASSERT_TRUE(journal->write().ok());
    // As a power failure would leave it: the record is there, its bytes are not.
    overwrite(files().front(), static_cast<std::streamoff>(second + sizeof(RecordHeader)), "????");
    std::filesystem::copy(files().front(), folder_ + "/copy");
  }
  std::filesystem::rename(folder_ + "/copy", files().front());
  {
    const auto journal = open();
    EXPECT_EQ(journal->opened().cut_bytes, record_bytes(4));
    EXPECT_EQ(journal->next_number(1), 2U);
    // As long as the one that was cut: what lay behind it must not come back.
    EXPECT_EQ(append(*journal, 1, "next")->place, second);
  }
  const auto journal = open();
  EXPECT_EQ(journal->opened().cut_bytes, 0U);
  EXPECT_EQ(entries(*journal, 1, 1), "1:whole 2:next ");
}

TEST_F(JournalTest, refuses_what_was_damaged_after_a_sync) {
  std::uint64_t first = 0;
  {
    const auto journal = open();
    first = append(*journal, 1, "first")->place;
    append(*journal, 1, "second");
  }
  const std::string path = files().front();
  overwrite(path, static_cast<std::streamoff>(first + sizeof(RecordHeader)), "F");
  EXPECT_TRUE(refusal().starts_with(fmt::format("{} is corrupt at byte {}: ", path, first))) << refusal();
  overwrite(path, static_cast<std::streamoff>(first + sizeof(RecordHeader)), "f");
  EXPECT_EQ(refusal(), "");
  overwrite(path, 16, "x");
  EXPECT_EQ(refusal(), path + " has a corrupt header");
  overwrite(path, 8, "\x7f");
  EXPECT_EQ(refusal(), path + " was written by a newer release. Hint: use that release to resume");
}

TEST_F(JournalTest, keeps_the_version_of_an_earlier_release_until_something_is_added) {
  const auto version = [this] { return std::ifstream(files().front(), std::ios::binary).seekg(8).get(); };
  append(*open(), 1, "first");
  const int newest = version();
  overwrite(files().front(), 8, "\x01");
  EXPECT_EQ(entries(*open(), 1, 1), "1:first ");
  EXPECT_EQ(version(), 1);
  append(*open(), 1, "second");
  EXPECT_EQ(version(), newest);
  EXPECT_EQ(entries(*open(), 1, 1), "1:first 2:second ");
}

TEST_F(JournalTest, belongs_to_one_process) {
  const auto journal = open();
  EXPECT_EQ(refusal(), fmt::format("{} is in use by process {}. Hint: stop that process, or choose another directory",
                                   folder_, ::getpid()));
}

TEST_F(JournalTest, waits_for_the_lock_of_a_process_that_is_gone) {
  const pid_t gone = ::fork();
  if (gone == 0) ::_exit(0);
  ASSERT_EQ(::waitpid(gone, nullptr, 0), gone);
  const int file = ::open((folder_ + "/journal-lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
  ASSERT_EQ(::flock(file, LOCK_EX), 0);
  const std::string number = fmt::format("{}\n", gone);
  ASSERT_EQ(::write(file, number.data(), number.size()), static_cast<ssize_t>(number.size()));
  std::jthread closing([file] {
    ::poll(nullptr, 0, 50);  // the first attempt has most likely been made; whenever it is, the journal opens
    ::close(file);
  });
  EXPECT_EQ(refusal(), "");
}

TEST_F(JournalTest, gives_room_back_and_keeps_the_numbers) {
  const std::string kilobyte(1000, 'x');
  {
    const auto journal = open(small());
    append(*journal, 5, "keeps the first segment");
    int appended = 0;
    while (append(*journal, 6, kilobyte)) ++appended;
    EXPECT_GT(appended, 40);
    EXPECT_LT(appended, 64);
    EXPECT_TRUE(journal->room_needed());
    EXPECT_LE(journal->statistics().bytes, small().room_bytes);
    EXPECT_EQ(journal->statistics().segments, 4U);

    ASSERT_TRUE(journal->release(6, journal->next_number(6)).ok());
    EXPECT_EQ(journal->statistics().holds_back, 5U);
    EXPECT_FALSE(append(*journal, 6, kilobyte));
    ASSERT_TRUE(journal->release(5, 2).ok());
    EXPECT_FALSE(journal->room_needed());
    EXPECT_EQ(journal->statistics().segments, 2U);  // the last one, and the next
    EXPECT_EQ(append(*journal, 6, kilobyte)->number, static_cast<std::uint64_t>(appended) + 1);
    // Through all segments once more, so that nothing is left of program 5 but its number.
    for (int i = 0; i < 200; ++i) {
      const auto last = append(*journal, 6, kilobyte);
      ASSERT_TRUE(last);
      ASSERT_TRUE(journal->release(6, last->number).ok());
    }
  }
  const auto journal = open(small());
  EXPECT_EQ(journal->next_number(5), 2U);
  EXPECT_EQ(entries(*journal, 5, 1),
            fmt::format("the journal in {} no longer contains entry 1 of pipeline 5", folder_));
  EXPECT_EQ(append(*journal, 5, "second")->number, 2U);
  EXPECT_EQ(entries(*journal, 5, 2), "2:second ");
  ASSERT_TRUE(journal->release(5, 100).ok());
  EXPECT_EQ(append(*journal, 5, "further on")->number, 100U);
}

TEST_F(JournalTest, takes_entries_that_are_larger_than_a_segment) {
  const std::string large(40'000, 'y');
  {
    const auto journal = open(small());
    EXPECT_EQ(append(*journal, 1, "small")->number, 1U);
    EXPECT_EQ(append(*journal, 1, large)->number, 2U);
    const std::string_view too_large[] = {large, large};
    EXPECT_EQ(journal->append(1, 0, too_large).error().code(), ErrorCode::limit_exceeded);
    EXPECT_FALSE(append(*journal, 1, large));
    ASSERT_TRUE(journal->release(1, 3).ok());
    EXPECT_EQ(append(*journal, 1, large)->number, 3U);
  }
  EXPECT_EQ(entries(*open(small()), 1, 3), fmt::format("3:{} ", large));
}

TEST_F(JournalTest, a_reader_gets_all_that_it_counts_while_another_thread_appends) {
  const std::unique_ptr<Journal> journal = open();
  std::atomic<bool> has_ended = false;
  const std::jthread appending([&] {
    for (int i = 0; i < 300'000; ++i) append(*journal, 1, "entry");
    has_ended = true;
  });
  for (std::uint64_t next = 1; !has_ended;) {
    Result<Journal::Reader> reader = journal->read(1, next);
    ASSERT_TRUE(reader.ok()) << reader.error().message();
    for (;; ++next) {
      const Result<std::optional<Entry>> entry = reader->next();
      ASSERT_TRUE(entry.ok()) << entry.error().message();
      if (!*entry) break;
    }
  }
}

TEST_F(JournalTest, serves_many_threads) {
  static constexpr std::uint32_t programs = 8;
  static constexpr int each = 200;
  {
    const auto journal = open({.segment_bytes = 64 << 10, .now = {}});
    std::vector<std::thread> threads;
    for (std::uint32_t program = 1; program <= programs; ++program) {
      threads.emplace_back([&journal, program] {
        for (int i = 0; i < each; ++i) {
          const auto appended = append(*journal, program, std::string(static_cast<std::size_t>(i) * 3, 'a'));
          ASSERT_TRUE(appended);
          if (i % 20 != 0) continue;
          ASSERT_TRUE(journal->sync().ok());
          ASSERT_GT(journal->durable(), appended->place);
        }
      });
    }
    for (std::thread& thread : threads) thread.join();
    EXPECT_LE(journal->statistics().syncs, programs * each / 20);
  }
  const auto journal = open();
  for (std::uint32_t program = 1; program <= programs; ++program) {
    Result<Journal::Reader> reader = journal->read(program, 1);
    for (std::uint64_t i = 0; i < each; ++i) {
      const auto entry = reader->next();
      ASSERT_TRUE(entry.ok()) << entry.error().message();
      ASSERT_EQ((*entry)->number, i + 1);
      ASSERT_EQ((*entry)->bytes.size(), i * 3);
    }
    EXPECT_FALSE(reader->next()->has_value());
  }
}

}  // namespace
}  // namespace varpulis::journal
