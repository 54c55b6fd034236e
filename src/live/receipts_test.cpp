#include "live/receipts.h"

#include <gtest/gtest.h>

#include "journal/shared_journal.h"
#include "journal/testing/memory_disk.h"
#include "live/testing/clock.h"

namespace varpulis::live {
namespace {

/// What a sink was given, and has delivered.
struct Other {
  std::string got;
  std::uint64_t before = 0, delivered = 0;
  std::vector<catalog::Refusal> refusals = {};
  int confirmations = 0;
};

class Numbering final : public catalog::Sink {
 public:
  explicit Numbering(Other& other) : other_(other) {}
  void encode(const data::Rows&, std::size_t, std::size_t, std::string&) override {}
  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    other_.got += records.lines;
    return catalog::SinkAnswer{};
  }
  Result<std::uint64_t> make_durable() override { return other_.delivered; }
  std::vector<catalog::Refusal> take_refusals() override { return std::exchange(other_.refusals, {}); }
  void confirm_refusals() override { ++other_.confirmations; }
  Result<std::string> place() override { return std::to_string(other_.before + other_.delivered); }
  Result<void> go_back(std::string_view place) override {
    other_.before = std::stoull(std::string(place));
    return {};
  }

 private:
  Other& other_;
};

class KeptReceipts : public ::testing::Test {
 public:
  /// Another life of the sink, from that place.
  void open(std::string_view place, std::string mark = "hook") {
    sink.reset();
    other = {};
    sink = is_exactly_once ? receipts.rejections_for(std::make_unique<Numbering>(other), std::move(mark))
                           : receipts.kept_for(std::make_unique<Numbering>(other), std::move(mark));
    ASSERT_TRUE(sink->go_back(place).ok());
  }
  void write(std::string_view lines) {
    ASSERT_TRUE(sink->write({.lines = lines, .count = static_cast<std::size_t>(std::ranges::count(lines, '\n'))}).ok());
  }
  std::uint64_t deliver(std::uint64_t count) {
    other.delivered += count;
    return *sink->make_durable();
  }
  /// Three of four rows arrive. Gives the place of the checkpoint before them.
  std::string first_life() {
    open("10");
    const std::string place = *sink->place();
    write("a\nb\nc\nd\n");
    EXPECT_EQ(deliver(2), 2U);
    other.refusals.push_back({.record = "c", .cause = "too long"});
    EXPECT_EQ(deliver(1), 3U);
    return place;
  }

  journal::testing::MemoryDisk disk{1};
  std::unique_ptr<journal::Journal> journal = journal::Journal::open(disk, "journal", {}).value();
  testing::TestClock clock;
  std::unique_ptr<journal::ProgramJournal> entries = journal::SharedJournal(*journal).take(1);
  Receipts receipts{*entries, clock};
  bool is_exactly_once = false;
  Other other;
  std::unique_ptr<catalog::Sink> sink;
};

TEST_F(KeptReceipts, rows_that_had_arrived_are_passed_over_and_the_others_keep_their_numbers) {
  const std::uint64_t syncs = journal->statistics().syncs;
  const std::string place = first_life();
  EXPECT_EQ(journal->statistics().syncs, syncs);
  open(place);
  write("a\nb\nc\nd\n");
  EXPECT_EQ(other.got, "d\n");
  EXPECT_EQ(other.before, 13U);
  EXPECT_EQ(deliver(1), 4U);
  EXPECT_FALSE(receipts.awaits_letters());
  EXPECT_EQ(sink->take_refusals().size(), 1U);
  ASSERT_TRUE(receipts.awaits_letters());
  receipts.note_letters_kept();
  open(place);
  EXPECT_TRUE(sink->take_refusals().empty());
  write("a\nb\nc\nd\na\n");
  EXPECT_EQ(other.got, "a\n");
}

TEST_F(KeptReceipts, a_checkpoint_in_the_middle_of_them_knows_which_are_left) {
  open(first_life());
  write("a\n");
  open(*sink->place());
  write("b\nc\nd\n");
  EXPECT_EQ(other.got, "d\n");
  EXPECT_EQ(other.before, 13U);
}

TEST_F(KeptReceipts, from_the_first_row_that_is_another_all_are_sent) {
  open(first_life());
  write("a\nx\nc\n");
  EXPECT_EQ(other.got, "x\nc\n");
}

TEST_F(KeptReceipts, those_of_another_sink_or_before_the_checkpoint_do_not_count) {
  const std::string before = first_life(), after = *sink->place();
  for (const auto& [place, mark] :
       {std::pair(before, "other"), std::pair(after, "hook"), std::pair(std::string("10"), "hook")}) {
    open(place, mark);
    write("a\n");
    EXPECT_EQ(other.got, "a\n");
  }
}

TEST_F(KeptReceipts, sinks_are_asked_often_only_while_rows_arrive) {
  open("0");
  EXPECT_FALSE(receipts.looks_at());
  write("a\n");
  EXPECT_EQ(receipts.looks_at(), clock.now() + 1'000'000);
  clock.pass(60'000'000'000);
  EXPECT_EQ(receipts.looks_at(), clock.now() + 50'000'000);
  EXPECT_EQ(deliver(1), 1U);
  EXPECT_FALSE(receipts.looks_at());
}

class KeptRejections : public KeptReceipts {
 public:
  KeptRejections() { is_exactly_once = true; }
};

TEST_F(KeptRejections, only_a_rejection_is_journaled_and_it_is_durable_when_confirmed) {
  first_life();
  EXPECT_EQ(entries->next_number(), 2U);
  EXPECT_EQ(entries->durable_up_to(), 1U);
  EXPECT_EQ(other.confirmations, 1);
}

TEST_F(KeptRejections, recovery_repeats_the_refusal_and_continues_after_the_row) {
  open(first_life());
  EXPECT_EQ(sink->take_refusals().size(), 1U);
  write("a\nb\nc\nd\n");
  EXPECT_EQ(other.got, "d\n");
  EXPECT_EQ(other.before, 13U);
  EXPECT_EQ(deliver(1), 4U);
}

TEST_F(KeptRejections, a_checkpoint_during_recovery_covers_only_the_refusals_that_were_taken) {
  open(first_life());
  write("a\n");
  open(*sink->place());
  EXPECT_EQ(sink->take_refusals().size(), 1U);
  write("b\n");
  open(*sink->place());
  EXPECT_TRUE(sink->take_refusals().empty());
  write("c\nd\n");
  EXPECT_EQ(other.got, "d\n");
  EXPECT_EQ(other.before, 13U);
}

TEST_F(KeptRejections, those_of_another_series_skip_no_rows) {
  open("20");
  const std::string place = *sink->place();
  first_life();
  open(place);
  write("a\n");
  EXPECT_EQ(other.got, "a\n");
  EXPECT_EQ(other.before, 20U);
}

TEST_F(KeptRejections, nothing_is_confirmed_after_the_journal_is_lost) {
  journal::SharedJournal shared(*journal);
  const std::unique_ptr<journal::ProgramJournal> fenced = shared.take(2), successor = shared.take(2);
  Receipts outdated(*fenced, clock);
  const std::unique_ptr<catalog::Sink> stale = outdated.rejections_for(std::make_unique<Numbering>(other), "table");
  ASSERT_TRUE(stale->write({.lines = "a\n", .count = 1}).ok());
  other.refusals.push_back({.record = "a", .cause = "too long"});
  other.delivered = 1;
  EXPECT_FALSE(stale->make_durable().ok());
  EXPECT_TRUE(stale->take_refusals().empty());
  EXPECT_EQ(other.confirmations, 0);
}

}  // namespace
}  // namespace varpulis::live
