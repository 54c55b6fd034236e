// Spools and summaries: what runs leave behind.
#include <gtest/gtest.h>

#include "apps/options/run_summary.h"
#include "apps/varpulis/run/event_loop.h"
#include "apps/varpulis/text/listing.h"
#include "apps/varpulis/text/text_spool.h"
#include "base/digits.h"

namespace varpulis::app {
namespace {

TEST(TextSpool, is_the_same_in_memory_and_in_a_file) {
  for (const std::size_t memory_bytes_max : {std::size_t{10}, std::size_t{1} << 20}) {
    TextSpool spool(memory_bytes_max);
    EXPECT_TRUE(spool.empty());
    std::string expected, found;
    for (int i = 0; i < 1000; ++i) {
      const std::string line = fmt::format("line {}\n", i);
      spool.add(line);
      expected += line;
    }
    ASSERT_TRUE(spool.read([&](std::string_view piece) { found += piece; }).ok());
    EXPECT_EQ(found, expected);
  }
}

TEST(RunSummary, says_what_was_lost) {
  RunSummary summary;
  summary.events = 1'000'000;
  summary.outputs = 1;
  EXPECT_EQ(summary_text(summary), "1,000,000 events · 1 output · 0 dropped\n");
  summary.seconds = 3.14;
  summary.read.bad_records = 1200;
  summary.read.texts_cut = 2;
  summary.dead_letter_file = "dead.jsonl";
  summary.losses = {"S: 3 rows dropped because a condition had no value"};
  EXPECT_EQ(summary_text(summary),
            "1,000,000 events · 1 output · 3.1 s · 1,200 dropped\n"
            "  bad records, saved in dead.jsonl: 1,200\n"
            "  strings truncated to the length limit: 2\n"
            "  S: 3 rows dropped because a condition had no value\n");
}

TEST(Progress, shows_a_bar_where_the_share_is_known) {
  EXPECT_EQ(progress_text(1'234'567, 2, std::nullopt), "1,234,567 events, 617,283 per second");
  EXPECT_EQ(progress_text(10, 1, 0.5), "[###############               ] 50 %  10 events, 10 per second");
  EXPECT_EQ(progress_text(10, 1, 1.0), "[##############################] 100 %  10 events, 10 per second");
}

TEST(Listing, numbers_for_people) {
  EXPECT_EQ(grouped(0), "0");
  EXPECT_EQ(grouped(999), "999");
  EXPECT_EQ(grouped(1000), "1,000");
  EXPECT_EQ(grouped(12'345'678), "12,345,678");
  EXPECT_EQ(human_duration(1.234), "1.23s");
  EXPECT_EQ(human_duration(0.0456), "45.60ms");
  EXPECT_EQ(human_duration(0.00078), "780us");
}

}  // namespace
}  // namespace varpulis::app
