#include "regex/named_groups.h"

#include <gtest/gtest.h>

namespace varpulis::regex {
namespace {

using Texts = std::vector<std::string_view>;

Texts match(std::string_view pattern, std::string_view text) {
  const NamedGroups groups(pattern);
  EXPECT_EQ(groups.error(), "") << pattern;
  Texts found(groups.names().size());
  return groups.match(text, found) ? found : Texts{"no match"};
}

TEST(NamedGroups, match_with_both_spellings) {
  for (const char* const pattern : {"for (?<user>\\S+) from (?<ip>\\S+)", "for (?P<user>\\S+) from (?P<ip>\\S+)"}) {
    EXPECT_EQ(NamedGroups(pattern).names(), (std::vector<std::string>{"user", "ip"}));
    EXPECT_EQ(match(pattern, "Failed password for root from 1.2.3.4 port 22"), (Texts{"root", "1.2.3.4"}));
    EXPECT_EQ(match(pattern, "session opened"), Texts{"no match"});
  }
}

TEST(NamedGroups, leave_characters_alone_that_only_look_like_names) {
  EXPECT_EQ(match("[(?<]+(?<a>x)", "(?<x"), Texts{"x"});
  EXPECT_EQ(match("[]?<(]+(?<a>x)", "(?<]x"), Texts{"x"});
  EXPECT_EQ(match("\\(?<(?<a>x)", "(<x"), Texts{"x"});
}

TEST(NamedGroups, that_took_no_part_have_no_data) {
  const Texts found = match("(?<a>x)|(?<b>y)", "y");
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].data(), nullptr);
  EXPECT_EQ(found[1], "y");
  EXPECT_NE(match("(?<a>x*)y", "y")[0].data(), nullptr);
}

TEST(NamedGroups, say_why_a_pattern_cannot_be_used) {
  EXPECT_TRUE(NamedGroups("(").error().starts_with("invalid regular expression: "));
  EXPECT_TRUE(NamedGroups("(a)").error().starts_with("the regular expression has no named group"));
}

}  // namespace
}  // namespace varpulis::regex
