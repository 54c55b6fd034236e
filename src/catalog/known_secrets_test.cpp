#include "catalog/known_secrets.h"

#include <gtest/gtest.h>

namespace varpulis::catalog {
namespace {

TEST(KnownSecrets, hides_them_as_they_are_and_in_base64) {
  KnownSecrets secrets;
  EXPECT_TRUE(secrets.empty());
  secrets.add("geheim");
  secrets.add("abc");  // too short
  EXPECT_EQ(secrets.hidden("geheim, geheim and abc"), "***, *** and abc");
  EXPECT_EQ(secrets.hidden("is Z2VoZWlt wrong?"), "is *** wrong?");
  // a:geheim, me:geheim, rules:geheim!
  for (const char* text : {"YTpnZWhlaW0=", "bWU6Z2VoZWlt", "cnVsZXM6Z2VoZWltIQ=="})
    EXPECT_EQ(secrets.hidden(fmt::format("Basic {}, refused", text)), "Basic ***, refused") << text;
  EXPECT_EQ(secrets.hidden("aGFybWxlc3M= stays"), "aGFybWxlc3M= stays");
}

TEST(KnownSecrets, hides_base64_of_addresses) {
  KnownSecrets secrets;
  secrets.add("?\?>>?\?");
  EXPECT_EQ(secrets.hidden("t=Pz8-Pj8_&n=1"), "t=***&n=1");
  EXPECT_EQ(secrets.hidden("t: Pz8+Pj8/"), "t: ***");
}

TEST(KnownSecrets, hides_what_an_excerpt_has_left_of_them) {
  KnownSecrets secrets;
  secrets.add("geheim.wort");
  EXPECT_EQ(secrets.hidden("not gehei...; again"), "not ***...; again");
  EXPECT_EQ(secrets.hidden("not geheim..."), "not ***...");
  EXPECT_EQ(secrets.hidden("not geheim...."), "not ***...");
  EXPECT_EQ(secrets.hidden("Basic bWU6Z2VoZW..."), "Basic ***...");  // me:gehe
  EXPECT_EQ(secrets.hidden("so... gehen, geh..."), "so... gehen, geh...");
}

TEST(KnownSecrets, hides_a_short_token_together_with_its_scheme) {
  KnownSecrets secrets;
  secrets.add("Bearer abc");
  EXPECT_EQ(secrets.hidden("Bearer abc, abc"), "***, abc");
}

TEST(KnownSecrets, finds_them_in_settings) {
  KnownSecrets secrets;
  secrets.add(nullptr, {.connector = "Far",
                        .type = "http",
                        .parameters = {{"url", data::Value::text("http://rules:first@plant/")},
                                       {"port", data::Value::integer(1234)},
                                       {"headers", data::Value::text("Authorization: Bearer second")}}});
  EXPECT_EQ(secrets.hidden("rules, first, second, plant:1234"), "rules, ***, ***, plant:1234");
}

}  // namespace
}  // namespace varpulis::catalog
