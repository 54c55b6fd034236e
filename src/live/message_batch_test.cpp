#include "live/message_batch.h"

#include <gtest/gtest.h>

#include "live/message_lines.h"
#include "live/request_batch.h"

namespace varpulis::live {
namespace {

/// "payload/topic/time/members " of each message.
std::string messages_in(std::uint8_t kind, std::string_view bytes) {
  std::string text;
  MessageBatchView batch = MessageBatchView::of(kind, bytes);
  for (catalog::SourceMessage each; batch.next(each);) {
    const std::string time = each.time == catalog::SourceMessage::no_time ? "" : std::to_string(each.time);
    text += fmt::format("{}/{}/{}/{} ", each.payload, each.topic, time, each.members);
  }
  return text;
}

TEST(MessageBatch, gives_back_what_stays_changes_and_goes) {
  const std::vector<catalog::SourceMessage> messages = {{.payload = "1", .topic = {}},
                                                        {.payload = "2", .topic = "a", .time = 5, .members = "m"},
                                                        {.payload = "", .topic = "a", .time = 5, .members = "m"},
                                                        {.payload = "4", .topic = "b", .time = 5, .members = "n"},
                                                        {.payload = "5", .topic = {}}};
  MessageBatch batch;
  batch.encode("Bus", 7, {.part = "part", .text = "place"}, messages);
  const MessageBatchView view = MessageBatchView::of(batch.kind, batch.bytes);
  EXPECT_EQ(fmt::format("{} {} {} {}", view.connector, view.arrival, view.part, view.place), "Bus 7 part place");
  EXPECT_EQ(messages_in(batch.kind, batch.bytes), "1/// 2/a/5/m /a/5/m 4/b/5/n 5/// ");
}

TEST(MessageBatch, of_release_0_4_accepts_rows_without_their_time_column) {
  const std::string_view events[] = {"{}"};
  MessageBatch batch = request_batch({}, events);
  EXPECT_FALSE(batch.view().accepts_untimed_rows || batch.view().breaks_ties);
  constexpr char flags_of_0_4 = 24;
  batch.bytes[batch.bytes.size() - batch.view().messages.size()] = flags_of_0_4;
  EXPECT_TRUE(batch.view().accepts_untimed_rows && batch.view().is_guarded);
}

TEST(MessageBatch, of_a_request_has_the_bytes_and_lines_of_the_general_path) {
  for (std::size_t size = 0; size < 70; ++size) {
    std::string event = "{";
    for (std::size_t i = 0; i < size; ++i) event += "ab\ncd\r\t\xc3\xa9xy"[(i + size) % 11];
    event += '}';
    const std::vector<std::string_view> events = {event, "{}", event};
    const catalog::SourcePlace place{.part = {}, .text = std::string(size % 3, 'k')};
    std::vector<catalog::SourceMessage> messages;
    std::string lines;
    for (const std::string_view each : events) {
      messages.push_back({.payload = each, .topic = {}});
      append_message(lines, each, {});
    }
    MessageBatch general, batch = request_batch(place, events);
    general.encode({}, 0, place, messages);
    ASSERT_EQ(batch.bytes, general.bytes);
    ASSERT_TRUE(convert_to_lines(batch.kind, batch.bytes));
    EXPECT_EQ(batch.bytes, lines);
  }
}

TEST(MessageBatch, is_not_converted_unless_all_messages_are_bare_objects) {
  const std::vector<catalog::SourceMessage> others = {{.payload = "[{}]", .topic = {}},
                                                      {.payload = "", .topic = {}},
                                                      {.payload = "{} ", .topic = {}},
                                                      {.payload = "{}", .topic = "a"}};
  for (const catalog::SourceMessage& other : others) {
    const std::vector<catalog::SourceMessage> messages = {{.payload = "{}", .topic = {}}, other};
    MessageBatch batch;
    batch.encode({}, 0, {}, messages);
    std::string bytes = batch.bytes;
    EXPECT_FALSE(convert_to_lines(batch.kind, bytes));
    EXPECT_EQ(bytes, batch.bytes);
  }
}

TEST(MessageBatch, from_outside_is_well_formed_only_where_it_ends_behind_a_message) {
  const std::vector<catalog::SourceMessage> messages = {{.payload = "12", .topic = "a", .time = 5, .members = "m"}};
  MessageBatch none, one;
  none.encode("Bus", 7, {.part = "part", .text = "place"}, {});
  one.encode("Bus", 7, {.part = "part", .text = "place"}, messages);
  for (std::size_t size = 0; size <= one.bytes.size(); ++size)
    EXPECT_EQ(is_well_formed(one.kind, one.bytes.substr(0, size)),
              size == none.bytes.size() || size == one.bytes.size())
        << size;
  EXPECT_FALSE(is_well_formed(tick_entry, "1234567"));
  EXPECT_FALSE(is_well_formed(messages_entry + 1, {}));
}

TEST(MessageBatch, takes_five_bytes_beside_the_payload_where_nothing_changes) {
  const std::vector<catalog::SourceMessage> messages(2, {.payload = "123", .topic = "a/long/topic", .time = 5});
  MessageBatch one, two;
  one.encode("Bus", 0, {}, std::span(messages).first(1));
  two.encode("Bus", 0, {}, messages);
  EXPECT_EQ(two.bytes.size() - one.bytes.size(), 5U + 3U);
}

TEST(MessageBatch, reads_the_entries_of_earlier_releases) {
  using namespace std::string_literals;
  const std::string plain = std::string(8 + 3 * 4, '\0') + "\1\0\0\0t\2\0\0\0{}"s;
  EXPECT_EQ(messages_in(plain_messages_entry, plain), "{}/t// ");
  EXPECT_EQ(messages_in(described_messages_entry, plain + "\5\0\0\0\0\0\0\0\1\0\0\0m"s), "{}/t/5/m ");
}

}  // namespace
}  // namespace varpulis::live
