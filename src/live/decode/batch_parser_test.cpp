#include "live/decode/batch_parser.h"

#include <gtest/gtest.h>

#include "live/decode/record_origins.h"
#include "live/request_batch.h"
#include "live/testing/stage_inputs.h"

namespace varpulis::live {
namespace {

class BatchParserTest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(types_.open(origins_));
    types_.configure(*plan_);
  }

  std::shared_ptr<const plan::Plan> plan_ = testing::stage_plan("");
  std::vector<InputSpec> inputs_ = input_specs(*plan_, testing::with_split_brokers(), true).value();
  IntakeOptions options_;
  SourceOffsets offsets_;
  MessageTypes types_{inputs_, options_.input, offsets_};
  RecordOrigins origins_{options_, types_};
  BatchParser parser_{inputs_, types_, offsets_};
};

TEST_F(BatchParserTest, makes_a_line_of_each_record_and_notes_the_offset) {
  RecordBatch batch =
      parser_.parse(testing::batch_of("S0", {.part = "3", .text = "17"}, {"{\"v\":\n1}", R"({"v":2})"}), {.entry = 9});
  EXPECT_EQ(batch.records_left(), 2U);
  EXPECT_EQ(batch.runs().front().type->name, "A");
  EXPECT_EQ((offsets_[{"S0", "3"}]), "17");
  batch.skip(1);
  EXPECT_EQ(batch.runs().front().text, "{\"v\":2}\n");
  batch.skip(1);
  EXPECT_TRUE(batch.empty() && batch.records_left() == 0);
}

TEST_F(BatchParserTest, counts_the_messages_of_a_removed_connector) {
  EXPECT_TRUE(parser_.parse(testing::batch_of("Gone", {}, {"{}", "{}"}), {}).empty());
  EXPECT_EQ(parser_.orphaned_messages(), 2U);
}

TEST_F(BatchParserTest, drops_a_repeated_request) {
  const std::string_view events[] = {R"({"event_type":"A"})"};
  const RequestKeys keys{.request = "key"};
  const auto parse = [&](std::uint64_t entry) {
    return parser_.parse(request_batch({.part = {}, .text = KeyWriter(keys, events).next(1)}, events),
                         {.entry = entry});
  };
  EXPECT_EQ(parse(1).records_left(), 1U);
  const RecordBatch repeated = parse(2);
  EXPECT_TRUE(repeated.empty());
  EXPECT_EQ(repeated.repeats.events, 1U);
}

}  // namespace
}  // namespace varpulis::live
