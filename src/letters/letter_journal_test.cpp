#include "letters/letter_journal.h"

#include <filesystem>

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "live/receipts.h"
#include "live/testing/clock.h"
#include "os/text_file.h"

namespace varpulis::letters {
namespace {

/// A journal whose space and acknowledgements the test controls.
struct ScriptedJournal final : journal::ProgramJournal {
  using Entries = std::vector<std::pair<std::uint8_t, std::string>>;
  struct Cursor final : Reader {
    Cursor(Entries all, std::uint64_t first) : entries(std::move(all)), number(first) {}
    Result<std::optional<journal::Entry>> next() override {
      if (number > entries.size()) return std::optional<journal::Entry>();
      const auto& [kind, bytes] = entries[number - 1];
      return std::optional(journal::Entry{.number = number++, .kind = kind, .bytes = bytes});
    }
    Entries entries;
    std::uint64_t number;
  };
  Result<std::optional<std::uint64_t>> append(std::uint8_t kind, std::string_view bytes) override {
    if (is_full) return std::optional<std::uint64_t>();
    entries.emplace_back(kind, bytes);
    return std::optional<std::uint64_t>(entries.size());
  }
  [[nodiscard]] std::uint64_t next_number() const override { return entries.size() + 1; }
  std::uint64_t durable_up_to() override { return is_cut_off ? 0 : entries.size(); }
  Result<void> sync() override { return {}; }
  Result<void> sync_soon(Waiter&) override { return {}; }
  void forget(Waiter&) override {}
  Result<void> write() override { return {}; }
  [[nodiscard]] bool is_fenced() const override { return false; }
  [[nodiscard]] Result<void> check() const override { return {}; }
  Result<std::unique_ptr<Reader>> read_from(std::uint64_t number) override {
    return std::unique_ptr<Reader>(std::make_unique<Cursor>(entries, number));
  }
  Result<void> cover_up_to(std::uint64_t) override { return {}; }
  [[nodiscard]] bool needs_room() const override { return is_full; }
  [[nodiscard]] std::string where() const override { return "test"; }

  Entries entries;
  bool is_full = false, is_cut_off = false;
};

struct RejectingSink final : catalog::Sink {
  void encode(const data::Rows&, std::size_t, std::size_t, std::string&) override {}
  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& rows) override {
    for (const std::string_view line : lines_of(rows.lines))
      rejected.push_back({.record = std::string(line), .cause = "400"});
    count += rows.count;
    return catalog::SinkAnswer{};
  }
  Result<std::uint64_t> make_durable() override { return count; }
  std::vector<catalog::Refusal> take_refusals() override { return std::exchange(rejected, {}); }

  std::vector<catalog::Refusal> rejected;
  std::uint64_t count = 0;
};

class JournaledLetters : public ::testing::Test {
 public:
  void start(bool is_replicated = true) {
    store.emplace(entries, clock,
                  LetterJournal::Options{.path = path, .is_replicated = is_replicated, .first_entry = nullptr});
    ASSERT_TRUE(store->recover(1).ok());
  }
  /// Three equal records of one batch.
  void read_input() {
    for (std::uint64_t i = 0; i < 3; ++i)
      store->add_input({.source = "T", .cause = "bad", .raw = "x"}, {.entry = 1, .index = i});
    ASSERT_TRUE(store->flush(false).ok());
    clock.pass(ns_per_s);
  }
  std::vector<std::string> ids() {
    std::vector<std::string> all;
    const Letters::Page page = store->letters().read({}, 0, 100).value();
    all.reserve(page.letters.size());
    for (const Letter& letter : page.letters) all.push_back(letter.id);
    return all;
  }
  /// Sends two equal rows from the start of the journal, and returns how many were confirmed.
  std::uint64_t send_rows() {
    live::Receipts receipts(*entries, clock, &*store);
    const auto sink = receipts.kept_for(std::make_unique<RejectingSink>(), "hook");
    EXPECT_TRUE(sink->go_back("\nreceipts 1 0").ok() && sink->write({.lines = "a\na\n", .count = 2}).ok());
    const std::uint64_t confirmed = sink->make_durable().value();
    for (const catalog::Refusal& row : sink->take_refusals())
      store->add_refused({.connector = "Desk", .target = "hook", .cause = row.cause, .record = row.record});
    return confirmed;
  }

  TestFolder directory;
  std::string path = directory / "letters.jsonl";
  live::testing::TestClock clock;
  std::shared_ptr<ScriptedJournal> entries = std::make_shared<ScriptedJournal>();
  std::optional<LetterJournal> store;
};

TEST_F(JournaledLetters, recover_from_any_prefix_of_an_old_file) {
  start();
  read_input();
  const std::string old = os::read_file(path).value();
  ASSERT_EQ(store->letters().remove(std::vector{ids()[1]}).value(), 1U);
  const std::vector<std::string> expected = ids();
  for (std::size_t size = 0; size <= old.size(); ++size) {
    ASSERT_TRUE(os::write_file(path, old.substr(0, size)).ok());
    start();
    read_input();
    ASSERT_EQ(ids(), expected) << size;
  }
}

TEST_F(JournaledLetters, a_torn_line_that_the_journal_lacks_leaves_no_extra_letter) {
  ASSERT_TRUE(os::write_file(path, R"({"timestamp": "2026-)").ok());
  start();
  read_input();
  EXPECT_EQ(ids().size(), 3U);
}

TEST_F(JournaledLetters, rejected_rows_are_added_once_whichever_entries_survive) {
  for (std::size_t surviving = 0; surviving <= 2; ++surviving) {
    entries->entries.resize(surviving);
    std::filesystem::remove(path);
    start();
    EXPECT_EQ(send_rows(), 2U);
    EXPECT_EQ(ids().size(), 2U) << surviving;
  }
}

TEST_F(JournaledLetters, rows_stay_unconfirmed_while_the_journal_is_full) {
  start();
  entries->is_full = true;
  EXPECT_EQ(send_rows(), 0U);
  EXPECT_TRUE(ids().empty());
}

TEST_F(JournaledLetters, a_removal_and_its_retry_succeed_only_when_durable) {
  for (bool* const fault : {&entries->is_full, &entries->is_cut_off}) {
    entries->entries.clear();
    start();
    read_input();
    *fault = true;
    for (int attempt = 0; attempt < 2; ++attempt) EXPECT_FALSE(store->letters().remove(Filter()).ok());
    *fault = false;
    EXPECT_TRUE(store->letters().remove(Filter()).ok());
    start();
    EXPECT_TRUE(ids().empty());
  }
}

TEST_F(JournaledLetters, a_write_error_blocks_checkpoints_and_is_retried) {
  path = directory / "missing/letters.jsonl";
  start();
  read_input();
  EXPECT_FALSE(store->check().ok());
  EXPECT_EQ(ids().size(), 3U);
  std::filesystem::create_directory(directory / "missing");
  EXPECT_TRUE(store->close().ok());
  EXPECT_EQ(Letters(path).read({}, 0, 0)->total, 3U);
}

TEST_F(JournaledLetters, removals_from_the_file_of_a_stopped_local_pipeline_persist) {
  start(false);
  read_input();
  store->detach();
  EXPECT_EQ(Letters(path).remove(Filter()).value(), 3U);
  start(false);
  read_input();
  EXPECT_TRUE(ids().empty());
}

TEST_F(JournaledLetters, nothing_is_removed_after_a_handover) {
  start();
  read_input();
  store->suspend();
  EXPECT_FALSE(store->letters().remove(Filter()).ok());
  ASSERT_TRUE(store->recover(1).ok());
  EXPECT_EQ(ids().size(), 3U);
}

}  // namespace
}  // namespace varpulis::letters
