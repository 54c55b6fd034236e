#include "live/recorded_checkpoints.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "live/message_batch.h"
#include "os/text_file.h"

namespace varpulis::live {
namespace {

struct SingleCheckpointStore final : CheckpointStore {
  Result<void> save(const Checkpoint& checkpoint) override {
    saved = checkpoint;
    return {};
  }
  Result<std::optional<Checkpoint>> latest(std::vector<std::string>& /*damaged*/) override { return saved; }
  std::optional<Checkpoint> saved;
};

struct SavedRecording : ::testing::Test {
  using Numbers = std::vector<std::uint64_t>;
  static constexpr std::size_t limit = 4 * RecentInput::block_bytes;

  SavedRecording() {
    std::filesystem::create_directories(directory);
    restart();
  }
  ~SavedRecording() override { std::filesystem::remove_all(directory); }

  Numbers restart() {
    input = std::make_unique<RecentInput>(limit, used);
    RecordedCheckpoints::Options options{.path = path,
                                         .has_space = [this](std::uint64_t) { return has_space; },
                                         .warn = [this](std::string_view) { ++warnings; }};
    store = std::make_unique<RecordedCheckpoints>(inner, *input, std::move(options));
    std::vector<std::string> damaged;
    EXPECT_TRUE(store->latest(damaged).ok());
    Numbers numbers;
    for (const journal::Entry& entry : input->snapshot().entries) numbers.push_back(entry.number);
    return numbers;
  }
  void record(std::uint64_t first, std::uint64_t last, std::size_t size = 3) const {
    for (std::uint64_t number = first; number <= last; ++number)
      EXPECT_TRUE(input->append_copy({.number = number, .kind = lost_entry, .bytes = std::string(size, 'x')}).ok());
  }
  void checkpoint(std::uint64_t entry, std::uint64_t records_left = 0) const {
    Checkpoint made;
    made.inputs.push_back({.front = "journal", .events = entry, .bytes = records_left, .verdict = {}});
    EXPECT_TRUE(store->save(made).ok());
  }

  std::string directory =
      ::testing::TempDir() + "recording-" + ::testing::UnitTest::GetInstance()->current_test_info()->name();
  std::string path = directory + "/recording";
  std::atomic<std::size_t> used = 0;
  SingleCheckpointStore inner;
  std::unique_ptr<RecentInput> input;
  std::unique_ptr<RecordedCheckpoints> store;
  bool has_space = true;
  int warnings = 0;
};

TEST_F(SavedRecording, omits_what_the_journal_replays) {
  record(1, 4);
  checkpoint(3, 1);
  EXPECT_EQ(restart(), (Numbers{1, 2}));
  record(3, 4);
  checkpoint(3);
  EXPECT_EQ(restart(), (Numbers{1, 2, 3}));
}

TEST_F(SavedRecording, survives_a_crash_at_each_byte_of_an_append) {
  record(1, 2);
  checkpoint(1);
  const std::optional<Checkpoint> older = inner.saved;
  const std::size_t committed = std::filesystem::file_size(path);
  checkpoint(2);
  const std::string whole = os::read_file(path).value();
  for (std::size_t size = committed; size <= whole.size(); ++size) {
    ASSERT_TRUE(os::write_file(path, whole.substr(0, size)).ok());
    inner.saved = older;
    ASSERT_EQ(restart(), Numbers{1});
    record(2, 3);
    checkpoint(3);
    ASSERT_EQ(restart(), (Numbers{1, 2, 3}));
  }
  EXPECT_EQ(warnings, 0);
}

TEST_F(SavedRecording, stays_bounded_and_without_gaps) {
  std::uint64_t last = 0;
  for (const std::uint64_t count : Numbers{5, 100, 10, 10, 10, 10, 10, 10, 1}) {
    record(last + 1, last + count, 10'000);
    checkpoint(last += count);
    EXPECT_LE(std::filesystem::file_size(path), 2 * limit + RecentInput::block_bytes);
    const Numbers numbers = restart();
    ASSERT_GE(numbers.size(), std::min<std::uint64_t>(last, 19));
    EXPECT_EQ(numbers.back(), last);
    EXPECT_EQ(numbers.front() + numbers.size() - 1, last);
  }
}

TEST_F(SavedRecording, is_discarded_with_a_warning_if_it_is_older_than_the_checkpoint) {
  record(1, 2);
  checkpoint(2);
  inner.saved->inputs.front().events = 9;
  EXPECT_EQ(restart(), Numbers{});
  EXPECT_EQ(warnings, 1);
}

TEST_F(SavedRecording, releases_its_disk_space_without_failing_checkpoints) {
  record(1, 4);
  checkpoint(1);
  has_space = false;
  checkpoint(2);
  checkpoint(3);
  EXPECT_FALSE(std::filesystem::exists(path));
  EXPECT_EQ(warnings, 1);
  has_space = true;
  checkpoint(4);
  EXPECT_EQ(restart(), (Numbers{1, 2, 3, 4}));
}

}  // namespace
}  // namespace varpulis::live
