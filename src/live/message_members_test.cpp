#include "live/message_members.h"

#include <gtest/gtest.h>

#include "client/packed_members.h"

namespace varpulis::live {
namespace {

/// Of partition 3 and offset 5,000,000,000. `texts` are the key, then names and values of headers; null: none.
std::string text_of_packed(std::initializer_list<const char*> texts) {
  std::string packed, text;
  client::pack_place(packed, 3, 5'000'000'000);
  for (const char* const each : texts) client::pack_text(packed, each, each == nullptr ? 0 : std::strlen(each));
  append_members(text, packed);
  return text;
}

TEST(MessageMembers, stay_as_they_are_where_a_source_gives_text) {
  std::string text = "a, ";
  append_members(text, R"("_id": "1-0")");
  EXPECT_EQ(text, R"(a, "_id": "1-0")");
}

TEST(MessageMembers, tell_no_key_from_an_empty_one) {
  EXPECT_EQ(text_of_packed({nullptr}), R"("_partition": 3, "_offset": 5000000000)");
  EXPECT_EQ(text_of_packed({""}), R"("_key": "", "_partition": 3, "_offset": 5000000000)");
}

TEST(MessageMembers, are_json_whatever_the_key_is) {
  EXPECT_EQ(text_of_packed({"\"\n\xff"}), R"("_key": "\"\n)"
                                          "\uFFFD"
                                          R"(", "_partition": 3, "_offset": 5000000000)");
}

TEST(MessageMembers, have_a_list_for_a_header_that_comes_several_times) {
  EXPECT_EQ(text_of_packed({"k", "via", "a", "none", nullptr, "via", "b", "via", "c"}),
            R"("_key": "k", "_headers": {"via":["a","b","c"],"none":null}, "_partition": 3, "_offset": 5000000000)");
}

}  // namespace
}  // namespace varpulis::live
