#include "server/overview_json.h"

#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

const std::string hot = R"({"stream": "Hot", "timestamp": "2026-03-02T10:00:00Z", "message": "a, \"timestamp\": b"})";
const std::string hot_row = R"({"event_type": "Hot", "timestamp": "2026-03-02T10:00:00Z", "_inferred": true, "data": {"celsius": 91}})";

TEST(OverviewJson, has_the_fields_that_an_alert_tells_of) {
  const std::string with_fields = "[" + hot.substr(0, hot.size() - 1) + R"(, "fields": {"celsius": 91}}])";
  EXPECT_EQ(alerts_json({hot}, {hot_row}, {}), with_fields);
  // Whose fields they are is in doubt, or they are no longer known.
  EXPECT_EQ(alerts_json({hot}, {hot_row, hot_row}, {}), "[" + hot + "]");
  EXPECT_EQ(alerts_json({hot}, {}, {}), "[" + hot + "]");
}

TEST(OverviewJson, shows_the_latest_as_far_as_there_is_room) {
  EXPECT_EQ(results_json({"{1}", "{2}", "{3}"}, {.lines_max = 2}), "[{3}, {2}]");
  EXPECT_EQ(results_json({"{1}", "{2}", "{3}"}, {.lines_max = 5, .bytes_max = 7}), "[{3}, {2}]");
}

}  // namespace
}  // namespace varpulis::server
