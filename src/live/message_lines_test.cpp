#include "live/message_lines.h"

#include <gtest/gtest.h>

namespace varpulis::live {
namespace {

std::string lines_of(std::string_view payload, std::string_view members = {}) {
  std::string lines;
  append_message(lines, payload, members);
  return lines;
}

TEST(append_message, takes_objects_as_they_are) {
  EXPECT_EQ(lines_of("{\"v\": 1}"), "{\"v\": 1}\n");
  EXPECT_EQ(lines_of(" {\r\n  \"v\": \"a\\nb\"\n}\n"), "{    \"v\": \"a\\nb\" }\n");
  EXPECT_EQ(lines_of("{\"v\": "), "{\"v\":\n") << "what is no JSON is left to the decoder";
}

TEST(has_plain_type_member, finds_only_members_of_the_object_itself) {
  EXPECT_TRUE(has_plain_type_member(R"( {"a": [1, {"b": "},"}], "c": "\"", "type" : "A"})", true));
  EXPECT_TRUE(has_plain_type_member(R"({"type": "A", "event_type": "B"})", false));
  EXPECT_TRUE(has_plain_type_member(R"({"_event_type": "B"})", false));
  EXPECT_FALSE(has_plain_type_member(R"({"type": "A"})", false));
  for (const std::string_view payload : {R"({"a": {"type": "A"}})", R"({"a": "type", "b": "\", \"type\": 1"})",
                                         R"([{"type": "A"}])", R"({"a": 1} "type")", R"({"a": 1,)", R"({")", "{}", ""})
    EXPECT_FALSE(has_plain_type_member(payload, true)) << payload;
}

TEST(append_message, takes_each_object_of_a_list) {
  EXPECT_EQ(lines_of("[{\"v\": [1, 2]}, {\"w\": \"],\"} ]"), "{\"v\": [1, 2]}\n{\"w\": \"],\"}\n");
  EXPECT_EQ(lines_of("[{\"v\": 1}, 2]"), "{\"value\": [{\"v\": 1}, 2]}\n") << "a list of something else is a value";
  EXPECT_EQ(lines_of("[]"), "{\"value\": []}\n");
}

TEST(append_message, puts_plain_values_into_a_field) {
  EXPECT_EQ(lines_of("21.5"), "{\"value\": 21.5}\n");
  EXPECT_EQ(lines_of("-3e2"), "{\"value\": -3e2}\n");
  EXPECT_EQ(lines_of("true"), "{\"value\": true}\n");
  EXPECT_EQ(lines_of("\"ON\""), "{\"value\": \"ON\"}\n");
  for (const std::string_view text : {"ON", "007", "1.", "21.5 C", "0x1F", "-", "\""}) {
    std::string expected = "{\"value\": \"";
    expected += text == "\"" ? "\\\"" : text;
    EXPECT_EQ(lines_of(text), expected + "\"}\n");
  }
  EXPECT_EQ(lines_of(""), "{\"value\": \"\"}\n");
}

TEST(append_message, puts_members_in_front) {
  EXPECT_EQ(lines_of("{\"v\": 1}", "\"_topic\": \"a\", \"_key\": 1"), "{\"_topic\": \"a\", \"_key\": 1, \"v\": 1}\n");
  EXPECT_EQ(lines_of("{ }", "\"_topic\": \"t\""), "{\"_topic\": \"t\" }\n");
  EXPECT_EQ(lines_of("5", "\"_topic\": \"t\""), "{\"_topic\": \"t\", \"value\": 5}\n");
  EXPECT_EQ(lines_of("[{\"v\": 1}, {}]", "\"_topic\": \"t\""), "{\"_topic\": \"t\", \"v\": 1}\n{\"_topic\": \"t\"}\n");
}

std::string nested_lines_of(std::string_view payload, std::string_view members = {}) {
  std::string lines;
  append_nested_message(lines, payload, "T", members);
  return lines;
}

TEST(append_nested_message, takes_the_fields_out_of_data) {
  EXPECT_EQ(nested_lines_of(R"({"timestamp": "x", "data": {"v": [1, {"data": 2}]}})"), "{\"event_type\": \"T\", \"timestamp\": \"x\", \"data\": {\"v\": [1, {\"data\": 2}]}}\n");
  EXPECT_EQ(nested_lines_of(R"({"type": "U", "data": {}})", "\"_topic\": 1"), "{\"event_type\": \"U\", \"data\": {\"_topic\": 1}}\n");
  EXPECT_EQ(nested_lines_of(R"([{"data": {"v": 1}}, {"w": 2}])"), "{\"event_type\": \"T\", \"data\": {\"v\": 1}}\n{\"w\": 2}\n");
}

TEST(append_nested_message, leaves_anything_else_as_it_is) {
  EXPECT_EQ(nested_lines_of(R"({"data": 5})"), "{\"data\": 5}\n");
  EXPECT_EQ(nested_lines_of(R"({"data": {"v": 1})"), "{\"data\": {\"v\": 1}\n") << "what is no JSON is left to the decoder";
  EXPECT_EQ(nested_lines_of("21.5"), "{\"value\": 21.5}\n");
}

}  // namespace
}  // namespace varpulis::live
