#include "identity/untrusted_json.h"

namespace varpulis::identity {
namespace {

std::string refusal(std::string_view text) {
  const Result<UntrustedJson> object = UntrustedJson::parse(text);
  return object ? "" : object.error().message();
}

TEST(UntrustedJson, ReadsOnlyWhatAllReadersUnderstandAlike) {
  EXPECT_EQ(refusal(R"({"a": 1, "b": {"a": 2}, "c": [{"a": 3}, {"a": 4}]})"), "");
  EXPECT_EQ(refusal(R"({"a": 1, "b": 2, "a": 1})"), "field `a` appears twice");
  EXPECT_EQ(refusal(R"({"a": 1, "b": {"c": 2, "c": 3}})"), "field `c` appears twice");
  EXPECT_EQ(refusal(R"({"a": 1} {})"), "not valid JSON");
  EXPECT_EQ(refusal("{\"a\": \"\xff\"}"), "not valid JSON");
  EXPECT_EQ(refusal(R"({"a": 1e999})"), "not valid JSON");
  EXPECT_EQ(refusal("[1]"), "not a JSON object");
  EXPECT_EQ(refusal(R"({"a": )" + std::string(100'000, '[') + std::string(100'000, ']') + "}"),
            "the JSON is nested more than 16 levels deep");
}

TEST(UntrustedJson, NamesTheMemberThatIsWrong) {
  const UntrustedJson object =
      UntrustedJson::parse(
          R"({"text": "x", "line": "x\ny", "number": 12.5, "late": 1e300, "many": ["a", "b"], "odd": ["a", 1], "null": null, "yes": true, "word": "true"})")
          .value();
  EXPECT_EQ(object.text("text").value(), "x");
  EXPECT_EQ(object.text("none").error().message(), "field `none` is missing");
  EXPECT_EQ(object.text("null").error().message(), "field `null` is missing");
  EXPECT_EQ(object.text("number").error().message(), "field `number` must be a string, got number");
  EXPECT_EQ(object.text("line").error().message(), "field `line` contains a control character");
  EXPECT_EQ(object.date("number").value().time_since_epoch().count(), 12);
  EXPECT_EQ(object.date("late").error().message(), "field `late` is not a valid Unix timestamp in seconds");
  EXPECT_EQ(object.whole_number("number").error().message(), "field `number` is not a 64-bit integer");
  EXPECT_EQ(object.texts("text").value(), std::vector<std::string>{"x"});
  EXPECT_EQ(object.texts("many").value(), (std::vector<std::string>{"a", "b"}));
  EXPECT_FALSE(object.texts("odd"));
  EXPECT_FALSE(object.objects("many"));
  EXPECT_TRUE(object.is_true("yes") && object.is_true("word"));
  EXPECT_FALSE(object.is_true("text") || object.is_true("none"));
}

TEST(UntrustedJson, WritesMembersInTheirOrder) {
  EXPECT_EQ(json_text({{"b", "\"\n"}, {"a", std::int64_t{3}}}), R"({"b":"\"\n","a":3})");
}

}  // namespace
}  // namespace varpulis::identity
