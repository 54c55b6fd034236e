#include "mqtt/packet.h"

namespace varpulis::mqtt {
namespace {

using namespace std::literals;

Frame frame_of(const std::string& bytes) {
  const Result<std::optional<Frame>> frame = first_frame(bytes);
  EXPECT_TRUE(frame.ok() && *frame && (*frame)->bytes == bytes.size());
  return frame.ok() && *frame ? **frame : Frame{PacketType::pingreq};
}

TEST(Packet, LengthsTakeOneToFourBytes) {
  for (const auto& [length, bytes] : std::map<std::size_t, std::string>{{0, "\0"s},
                                                                        {127, "\x7f"},
                                                                        {128, "\x80\1"},
                                                                        {16'383, "\xff\x7f"},
                                                                        {16'384, "\x80\x80\1"},
                                                                        {2'097'152, "\x80\x80\x80\1"}}) {
    std::string packet = "\x30" + bytes;
    EXPECT_EQ(header_bytes(length), packet.size());
    packet.resize(packet.size() + length);
    EXPECT_EQ(frame_of(packet).body.size(), length);
    packet.pop_back();
    const Result<std::optional<Frame>> cut = first_frame(packet);
    EXPECT_TRUE(cut.ok() && !*cut);
  }
  EXPECT_FALSE(first_frame("\x30\xff\xff\xff\xff\x7f").ok());
}

// The examples of MQTT 3.1.1: figures 3.6, 3.11 and 3.23.
TEST(Packet, WritesTheExamplesOfTheStandard) {
  std::string connect;
  write(connect,
        Connect{.clean_start = true,
                .keep_alive = 10,
                .client_id = "c",
                .username = "u",
                .password = "p",
                .will = Connect::Will{"t", "w", 1, false, {}}},
        4);
  EXPECT_EQ(connect, "\x10\x19\0\4MQTT\4\xce\0\x0a\0\1c\0\1t\0\1w\0\1u\0\1p"s);
  std::string publish;
  write(publish, Publish{.topic = "a/b", .payload = "", .qos = 1, .id = 10}, 4);
  EXPECT_EQ(publish, "\x32\7\0\3a/b\0\x0a"s);
  std::string subscribe;
  write(subscribe, Subscribe{.id = 10, .filters = {{"a/b", 1}, {"c/d", 2}}, .properties = {}}, 4);
  EXPECT_EQ(subscribe, "\x82\x0e\0\x0a\0\3a/b\1\0\3c/d\2"s);
}

TEST(Packet, ReadsWhatItWrites) {
  for (const int version : {4, 5}) {
    std::string properties;
    if (version >= 5) {
      add_property(properties, PropertyId::message_expiry, std::uint32_t{70'000});
      add_property(properties, PropertyId::response_topic, "back"sv);
    }
    std::string bytes;
    write(bytes,
          Publish{.topic = "a",
                  .payload = "b\0c"sv,
                  .qos = 2,
                  .retain = true,
                  .repeated = true,
                  .id = 0x1234,
                  .properties = Properties(properties)},
          version);
    const Result<Publish> publish = read_publish(frame_of(bytes), version);
    ASSERT_TRUE(publish.ok());
    EXPECT_EQ(publish->topic, "a");
    EXPECT_EQ(publish->payload, "b\0c"sv);
    EXPECT_EQ(publish->qos, 2);
    EXPECT_TRUE(publish->retain && publish->repeated);
    EXPECT_EQ(publish->id, 0x1234);
    EXPECT_EQ(publish->properties.number(PropertyId::message_expiry),
              version >= 5 ? std::optional(70'000U) : std::nullopt);
    EXPECT_EQ(publish->properties.text(PropertyId::response_topic),
              version >= 5 ? std::optional("back"sv) : std::nullopt);
    EXPECT_EQ(publish->properties.text(PropertyId::content_type), std::nullopt);
  }
}

TEST(Packet, RefusesWhatBreaksTheProtocol) {
  const auto fault = [](const std::string& bytes) {
    const Result<Publish> packet = read_publish(frame_of(bytes), 5);
    return packet.ok() ? "" : packet.error().message();
  };
  EXPECT_EQ(fault("\x30\4\0\1a\0"s), "");
  EXPECT_EQ(fault("\x30\2\0\1"s), "PUBLISH is truncated");
  EXPECT_EQ(fault("\x36\6\0\1a\0\1\0"s), "PUBLISH has the invalid QoS 3");
  EXPECT_EQ(fault("\x32\6\0\1a\0\0\0"s), "PUBLISH has the invalid packet identifier 0");
  EXPECT_EQ(fault("\x30\4\0\1#\0"s), "PUBLISH has a topic with a wildcard");
  EXPECT_EQ(fault("\x30\4\0\1\xff\0"s), "PUBLISH has a string that is not valid UTF-8");
  EXPECT_EQ(fault("\x30\x06\0\1a\2\x7f\0"s), "PUBLISH has an unknown property");
  EXPECT_EQ(fault("\x30\x07\0\1a\3\x21\0\1"s), "PUBLISH has a property that is not allowed in this packet type");
  EXPECT_EQ(fault("\x30\x08\0\1a\4\1\1\1\1"s), "PUBLISH has a duplicate property");
  EXPECT_EQ(fault("\x30\x05\0\1a\2\1"s), "PUBLISH is truncated");
  EXPECT_FALSE(first_frame("\0\0"s).ok());
  EXPECT_FALSE(first_frame("\x41\2\0\1"s).ok());  // flags of PUBACK
}

}  // namespace
}  // namespace varpulis::mqtt
