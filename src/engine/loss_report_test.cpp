#include "engine/loss_report.h"

#include <gtest/gtest.h>

#include "engine/testing/program_run.h"

namespace varpulis::engine {
namespace {

TEST(LossReport, more_results_than_can_be_counted_are_at_least_so_many) {
  // 60 events A give 2^60 - 1 combinations for each B, which are told as at least 2^53, of which one comes out; together they are more than 2^64.
  const std::string program = "stream R = all A as a -> B as b .within(1h) .selection(any) .emit(n: count(a))\n";
  const Compilation compilation = compile("main.vpl", program, testing::every_extension(), {});
  ASSERT_NE(compilation.plan, nullptr);
  testing::Record record;
  EngineOptions options;
  options.matches_max = 1;
  Engine engine(compilation.plan, options, record);
  data::EpochBuilder builder(engine.projection());
  const auto feed = [&](std::string_view type, int count) {
    for (int i = 0; i < count; ++i) builder.end_event(builder.type(type), EventTime{0});
    engine.feed(builder.finish());
  };
  feed("A", 60);
  feed("B", 1);
  EXPECT_EQ(loss_report(engine.statistics()).front(),
            "R: at least 9007199254740991 matches omitted above the limit per event");
  feed("B", 2047);
  EXPECT_EQ(loss_report(engine.statistics()).front(),
            "R: at least 18446744073709549568 matches omitted above the limit per event");
  feed("B", 2);
  EXPECT_EQ(loss_report(engine.statistics()).front(),
            "R: at least 18446744073709551615 matches omitted above the limit per event");
}

}  // namespace
}  // namespace varpulis::engine
