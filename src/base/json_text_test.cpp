#include "base/json_text.h"

#include <gtest/gtest.h>

namespace varpulis {
namespace {

template <typename... Escapes>
std::string as_json(std::string_view text, const Escapes&... escapes) {
  std::string out;
  append_json_text(out, text, escapes...);
  return out;
}

TEST(JsonText, escapes_what_json_demands_and_no_more) {
  EXPECT_EQ(as_json(""), R"("")");
  EXPECT_EQ(as_json("a\"b\\c\n\r\t\b\x1f/<é"), R"("a\"b\\c\n\r\t\u0008\u001f/<é")");
  EXPECT_EQ(as_json(std::string_view("\0", 1)), R"("\u0000")");
  EXPECT_EQ(as_json("\x7f\xff"), "\"\x7f\xff\"");
}

TEST(JsonText, is_the_same_with_escapes_that_ask_for_nothing) {
  for (int first = 0; first < 256; ++first) {
    for (int second = 0; second < 256; ++second) {
      const std::string text = {static_cast<char>(first), static_cast<char>(second), '\x80', '"'};
      ASSERT_EQ(as_json(text, JsonEscapes{}), as_json(text));
    }
  }
}

TEST(JsonText, escapes_the_characters_that_the_caller_names) {
  const JsonEscapes escapes = {.is_escaped = [](char32_t c) { return c == '<' || c >= 0x2028; }};
  EXPECT_EQ(as_json("<é\n\xe2\x80\xa8\xff😀", escapes), R"("\u003cé\n\u2028\ufffd😀")");
}

TEST(JsonText, replaces_each_byte_of_malformed_text) {
  const JsonEscapes escapes = {.replaces_malformed = true};
  for (const std::string_view text : {"\x80", "\xc0\x80", "\xe2\x82", "\xe0\x9f\xbf", "\xed\xa0\x80",
                                      "\xf0\x8f\xbf\xbf", "\xf4\x90\x80\x80", "\xf8\x90\x80\x80"}) {
    std::string replaced;
    for (std::size_t i = 0; i < text.size(); ++i) replaced += "\xef\xbf\xbd";
    EXPECT_EQ(as_json(text, escapes), as_json(replaced));
  }
  constexpr std::string_view bounds = "\xc2\x80\xe0\xa0\x80\xed\x9f\xbf\xee\x80\x80\xf0\x90\x80\x80\xf4\x8f\xbf\xbf";
  EXPECT_EQ(as_json(bounds, escapes), as_json(bounds));
}

TEST(JsonText, can_do_without_short_forms) {
  EXPECT_EQ(as_json("\n\r\t\"\\", JsonEscapes{.has_short_forms = false}), R"("\u000a\u000d\u0009\"\\")");
}

}  // namespace
}  // namespace varpulis
