#include "net/nats_protocol.h"

#include <gtest/gtest.h>

namespace varpulis::net {
namespace {

TEST(NatsProtocol, ParsesAMessageOnceItIsComplete) {
  const std::string_view bytes = "MSG a.b 7 reply 4\r\nx\r\ny\r\nPING\r\n";
  EXPECT_EQ(parse_nats_frame(bytes.substr(0, 18)).kind, NatsFrame::Kind::partial_line);
  EXPECT_EQ(parse_nats_frame(bytes.substr(0, 24)).kind, NatsFrame::Kind::partial_message);
  const NatsFrame frame = parse_nats_frame(bytes);
  EXPECT_EQ(frame.text, "a.b");
  EXPECT_EQ(frame.subscription, 7U);
  EXPECT_EQ(frame.message.body, "x\r\ny");
  EXPECT_EQ(parse_nats_frame(bytes.substr(frame.size)).kind, NatsFrame::Kind::ping);
}

TEST(NatsProtocol, ParsesHeadersAfterAnEmptyReplySubject) {
  const NatsMessage message = parse_nats_frame("HMSG a 1  22 24\r\nNATS/1.0 503\r\nK: v\r\n\r\nhi\r\n").message;
  EXPECT_EQ(message.status, 503);
  EXPECT_EQ(message.header("K"), "v");
  EXPECT_EQ(message.header("Other"), "");
  EXPECT_EQ(message.body, "hi");
}

TEST(NatsProtocol, RejectsMalformedMessages) {
  for (const std::string_view bytes :
       {"MSG \r\n", "MSG a 0\r\n", "MSG a 1 x\r\n", "MSG a 1 1x\r\n", "MSG a 1 -1\r\n", "MSG a 1 134217729\r\n",
        "MSG a 1 18446744073709551616\r\n", "HMSG a 1 3 2\r\n", "MSG a 1 1\r\nabc\r\n"})
    EXPECT_EQ(parse_nats_frame(bytes).kind, NatsFrame::Kind::invalid) << bytes;
}

TEST(NatsProtocol, LineLimitDoesNotDependOnChunks) {
  const std::string longest(nats_line_bytes_max, 'x');
  EXPECT_EQ(parse_nats_frame(longest + "\r").kind, NatsFrame::Kind::partial_line);
  EXPECT_EQ(parse_nats_frame(longest + "\r\n").kind, NatsFrame::Kind::other);
  EXPECT_EQ(parse_nats_frame(longest + "x\r").kind, NatsFrame::Kind::invalid);
  EXPECT_EQ(parse_nats_frame(longest + "x\r\n").kind, NatsFrame::Kind::invalid);
}

TEST(NatsProtocol, ParsesInfo) {
  const NatsInfo info = parse_nats_info(R"({"version":"2.11.4","max_payload":1024,"tls_required":true})");
  EXPECT_EQ(info.major_minor, std::pair(2U, 11U));
  EXPECT_EQ(info.payload_bytes_max, 1024U);
  EXPECT_TRUE(info.requires_tls);
  for (const std::string_view json : {"{", "[]", R"({"version":2,"max_payload":-1})"}) {
    EXPECT_EQ(parse_nats_info(json).version, "unknown");
    EXPECT_FALSE(parse_nats_info(json).payload_bytes_max);
  }
}

}  // namespace
}  // namespace varpulis::net
