#include "live/journaling/input_journal.h"

#include <gtest/gtest.h>

#include "live/testing/stage_inputs.h"

namespace varpulis::live {
namespace {

class InputJournalTest : public ::testing::Test {
 protected:
  void write_offsets(std::initializer_list<const char*> offsets) {
    InputJournal stage(options_, isolation_, [] {});
    for (const char* offset : offsets)
      stage.unwritten().push_back(testing::batch_of("S0", {.part = "0", .text = offset}, {"{}"}));
    ASSERT_TRUE(stage.write() && stage.sync());
  }

  journal::testing::MemoryDisk disk_{1};
  std::unique_ptr<journal::Journal> journal_ = journal::Journal::open(disk_, "state", {}).value();
  std::unique_ptr<journal::ProgramJournal> entries_ = journal::SharedJournal(*journal_).take(1);
  IntakeOptions options_{.input = {}, .journal = entries_.get()};
  RecordIsolation isolation_{options_};
  InputJournal stage_{options_, isolation_, [] {}};
};

TEST_F(InputJournalTest, hands_on_batches_and_ticks_in_order) {
  stage_.unwritten().push_back(testing::batch_of("S0", {}, {"{}"}));
  ASSERT_TRUE(stage_.write());
  EXPECT_FALSE(stage_.write_tick({42}).value());
  ASSERT_TRUE(stage_.sync() && stage_.has_durable());
  EXPECT_EQ(stage_.take()->batch.view().connector, "S0");
  EXPECT_EQ(tick_time(stage_.take()->batch.bytes), EventTime{42});
  EXPECT_EQ(stage_.last_number(), 2U);
  EXPECT_TRUE(stage_.empty() && stage_.written_bytes() == 0);
}

TEST_F(InputJournalTest, recovers_from_the_record_of_the_checkpoint) {
  write_offsets({"10", "20", "30"});
  stage_.seek({.entry = 2, .left = 1}, 0);
  ASSERT_TRUE(stage_.open());
  SourceOffsets offsets;
  std::int64_t arrival = 0;
  ASSERT_TRUE(stage_.look_ahead(offsets, arrival));
  EXPECT_EQ((offsets[{"S0", "0"}]), "30");
  EXPECT_EQ(stage_.recover().value()->left, 1U);
  EXPECT_EQ(stage_.recover().value()->left, std::nullopt);
  EXPECT_FALSE(stage_.recover().value().has_value());
}

TEST_F(InputJournalTest, rejects_a_checkpoint_that_is_ahead_of_the_journal) {
  write_offsets({"10"});
  stage_.seek({.entry = 5, .left = 0}, 0);
  EXPECT_FALSE(stage_.open());
  EXPECT_TRUE(stage_.has_missing_entries());
}

}  // namespace
}  // namespace varpulis::live
