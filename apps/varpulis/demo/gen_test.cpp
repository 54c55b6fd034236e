#include <gtest/gtest.h>

#include "apps/varpulis/cli/testing_session.h"

namespace varpulis::app {
namespace {

TEST(Gen, spaces_events_by_the_rate_and_counts) {
  TestingSession test;
  EXPECT_EQ(test.run({"gen", "--workload", "W1", "--rate", "4", "--duration", "1s", "--format", "evt", "--anomaly-rate",
                      "0"}),
            exit_fine);
  EXPECT_EQ(test.out.text(),
            "@0ms StockTick { symbol: \"AAPL\", price: 40.0, volume: 100 }\n@250ms StockTick { symbol: \"GOOG\", "
            "price: 41.0, volume: 101 }\n"
            "@500ms StockTick { symbol: \"MSFT\", price: 42.0, volume: 102 }\n@750ms StockTick { symbol: \"AAPL\", "
            "price: 43.0, volume: 103 }\n");
  EXPECT_EQ(test.error.text(), "Generating 4 events at 4 per second ...\nGenerated 4 events, 0 of them anomalies.\n");
}

TEST(Gen, refuses_two_sources_of_events) {
  TestingSession test;
  EXPECT_EQ(test.run({"gen", "--schema", "iot", "--workload", "W1"}), exit_usage);
}

}  // namespace
}  // namespace varpulis::app
