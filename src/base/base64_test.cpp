#include "base/base64.h"

#include <gtest/gtest.h>

namespace varpulis {
namespace {

/// RFC 4648, section 10.
TEST(Base64, knows_the_vectors_of_its_standard) {
  for (const auto& [bytes, text] : std::initializer_list<std::pair<std::string, std::string>>{
           {"", ""}, {"f", "Zg=="}, {"fo", "Zm8="}, {"foo", "Zm9v"}, {"foob", "Zm9vYg=="}, {"fooba", "Zm9vYmE="}, {"foobar", "Zm9vYmFy"}, {"\xff\xfe\xfd", "//79"}}) {
    std::string written;
    append_base64(written, bytes);
    EXPECT_EQ(written, text);
    EXPECT_EQ(from_base64(text), bytes);
  }
}

TEST(Base64, refuses_what_is_none) {
  for (const std::string_view text : {"Z", "Zg!=", "Zg==Zg==", "a b c d"}) EXPECT_EQ(from_base64(text), std::nullopt) << text;
}

TEST(Base64, writes_both_alphabets_with_and_without_padding) {
  EXPECT_EQ(to_base64("\xfb\xff"), "+/8=");
  EXPECT_EQ(to_base64("\xfb\xff", {.is_padded = false}), "+/8");
  EXPECT_EQ(to_base64("\xfb\xff", {.alphabet = Base64Form::Alphabet::url}), "-_8=");
  EXPECT_EQ(to_base64("\xfb\xff", base64_url), "-_8");
  EXPECT_EQ(from_base64("-_8"), std::nullopt);
  EXPECT_EQ(from_base64("+/8", base64_url), std::nullopt);
  std::string text = "before ";
  append_base64(text, "f");
  EXPECT_EQ(text, "before Zg==");
}

TEST(Base64, reads_what_it_writes_in_every_length) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) {
    for (const Base64Form form : {Base64Form{}, base64_url, {.strictness = Base64Form::Strictness::exact}}) {
      EXPECT_EQ(from_base64(to_base64(bytes, form), form), bytes);
    }
    bytes += static_cast<char>(255 - byte);
  }
}

TEST(Base64, is_as_strict_as_its_form) {
  using enum Base64Form::Strictness;
  const auto accepted = [](Base64Form form) {
    std::string all;
    for (const std::string_view text :
         {"Zg==", "Zg", "Zg=", "Zg===", "Zh==", "Zh", "Zm9v=", "Zm9v====", "Z===", "Z=g=", "Zg==\n"}) {
      if (from_base64(text, form)) all += std::string(text) + " ";
    }
    return all;
  };
  EXPECT_EQ(accepted({.strictness = lenient}), "Zg== Zg Zg= Zg=== Zh== Zh Zm9v= Zm9v==== ");
  EXPECT_EQ(accepted({.strictness = whole_groups}), "Zg== Zh== ");
  EXPECT_EQ(accepted({.strictness = exact}), "Zg== ");
  EXPECT_EQ(accepted(base64_url), "Zg ");
}

TEST(Base64, reads_no_other_text_of_a_token) {
  for (const std::string_view text : {"Zm9", "Z", "Zm9vY", "Zm 9v", "Zm9v\n"}) {
    EXPECT_EQ(from_base64(text, base64_url), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace varpulis
