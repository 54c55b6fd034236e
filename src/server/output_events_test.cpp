#include "server/output_events.h"

#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

std::string listed(std::string_view results) {
  std::string out;
  append_output_events(out, results);
  return out;
}

TEST(OutputEvents, have_their_fields_twice) {
  EXPECT_EQ(listed(""), "[]");
  EXPECT_EQ(
      listed(R"({"event_type": "A", "timestamp": "t", "_rounded": true, "data": {"a": 1, "b": {"c": "x"}}})"
             "\n"
             R"({"event_type": "B", "timestamp": "t", "data": {}})"
             "\n"),
      R"([{"event_type": "A", "timestamp": "t", "_rounded": true, "fields": {"a": 1, "b": {"c": "x"}}, "a": 1, "b": {"c": "x"}}, )"
      R"({"event_type": "B", "timestamp": "t", "fields": {}}])");
}

TEST(OutputEvents, have_each_name_once) {
  EXPECT_EQ(
      listed(
          R"({"event_type": "A", "timestamp": "t", "data": {"event_type": "B", "timestamp": 1, "fields": 2, "a": 3}})"),
      R"([{"event_type": "B", "timestamp": "t", "fields": {"event_type": "B", "timestamp": 1, "fields": 2, "a": 3}, "a": 3}])");
}

TEST(OutputEvents, take_no_text_for_a_name) {
  EXPECT_EQ(
      listed(R"({"event_type": "{, \"data\": {", "timestamp": "t", "data": {"a": {"fields": 1}}})"),
      R"([{"event_type": "{, \"data\": {", "timestamp": "t", "fields": {"a": {"fields": 1}}, "a": {"fields": 1}}])");
}

}  // namespace
}  // namespace varpulis::server
