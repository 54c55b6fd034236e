#include "server/socket_event.h"

#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

TEST(SocketEvent, is_the_same_with_and_without_a_document) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {R"({"type": "inject_event", "event_type": "T"})", R"({"event_type": "T", "data": {}})"},
      {R"({"data": {"b": "x y", "a": -1.5, "B": null, "ab": true}, "id": 7, "event_type": "T", "type": "inject_event"})",
       R"({"event_type": "T", "data": {"B":null,"a":-1.5,"ab":true,"b":"x y"}})"},
      {"{\"type\":\"inject_event\",\"event_type\":\"\u00e9\",\"data\":{\"a\":1},\"data\":{\"\u00e9\":1,\"z\":2}}",
       "{\"event_type\": \"\u00e9\", \"data\": {\"z\":2,\"\u00e9\":1}}"}};
  for (const auto& [message, expected] : cases) {
    EXPECT_EQ(socket_event_of(Body::parse(message).value()).value().text, expected);
    EXPECT_EQ(plain_socket_event(message).value_or(SocketEvent()).text, expected);
  }
}

TEST(SocketEvent, passes_bare_nan_on_to_the_decoder) {
  for (const std::string_view fields : {R"({"a":NaN})", R"({"a":[-Infinity]})", R"({"a":inf,"b":"\n"})"}) {
    EXPECT_EQ(plain_socket_event(fmt::format(R"({{"type": "inject_event", "event_type": "T", "data": {}}})", fields))
                  .value_or(SocketEvent())
                  .text,
              fmt::format(R"({{"event_type": "T", "data": {}}})", fields));
  }
}

TEST(SocketEvent, needs_a_document_for_all_that_is_not_plain) {
  for (const std::string_view fields :
       {R"({"a": {"c": 1, "b": 2}})", R"({"a": 1, "a": 2})", R"({"\u0061": 1})", R"({"a": -0})", R"({"a": 1e999})",
        R"({"a": [1]})", "5", "null", R"({"a": })", "{\n}", "{}} x"}) {
    EXPECT_FALSE(
        plain_socket_event(fmt::format(R"({{"type": "inject_event", "event_type": "T", "data": {}}})", fields)))
        << fields;
  }
  EXPECT_FALSE(plain_socket_event(R"({"type": "get_metrics", "event_type": "T"})"));
  EXPECT_FALSE(plain_socket_event(R"({"type": "inject_event", "event_type": 5})"));
}

}  // namespace
}  // namespace varpulis::server
