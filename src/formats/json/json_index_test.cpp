#include "formats/json/json_index.h"

#include <gtest/gtest.h>

#include "codec/testing/check_index.h"
#include "data/member_paths.h"
#include "data/members.h"
#include "formats/testing/told_of.h"

namespace varpulis::codec {
namespace {

class NestedJsonGenerator {
 public:
  explicit NestedJsonGenerator(testing::Chance& chance) : chance_(chance) {}

  std::string object(std::size_t members, std::size_t depth) {
    std::string text = "{" + space();
    for (std::size_t i = 0; i < members; ++i) {
      text += i == 0 ? "" : ",";
      text += space();
      text += member(depth);
      text += space();
    }
    return text + "}";
  }
  void mutate(std::string& text) {
    static constexpr const char* pieces[] = {"",    "\"",      "\\",      ",",    ":",      "{", "}", "[",
                                             "]",   " ",       "\t",      "\x01", "0",      "-", ".", "e",
                                             "NaN", "\\ud800", "\\u0061", "\xff", "\"x\":", "}{"};
    const std::size_t at = chance_.below(text.size()), erased = chance_.below(3);
    text.replace(at, erased, chance_.of(pieces));
  }

 private:
  std::string space() { return chance_.one_in(6) ? chance_.of({" ", "\t", " \r   "}) : ""; }
  std::string member(std::size_t depth) {
    if (chance_.one_in(8)) {
      return chance_.of({R"("event_type":"Tick")", R"("type":"Tick")", R"("_event_type":"Trade")", R"("EventID":3)",
                         R"("timestamp":1700000000000)", R"("at":"2024-01-01T00:00:00Z")"});
    }
    std::string text = "\"";
    text += chance_.of({"a", "price", "symbol", "data", "b", "c", "d", "e", "", "né", "{:,[", "prices",
                        "a_name_of_exactly_thirty_2_bytes", "a_name_of_more_than_thirty_two_bytes"});
    text += "\"" + space() + ":";
    text += space();
    return text + value(depth);
  }
  std::string value(std::size_t depth) {
    if (depth > 0 && chance_.one_in(4)) return object(chance_.below(5), depth - 1);
    if (depth > 0 && chance_.one_in(6)) {
      std::string text = "[" + space();
      for (std::size_t left = chance_.below(4); left > 0; --left) text += value(depth - 1) + (left > 1 ? "," : "");
      return text + "]";
    }
    if (chance_.one_in(20)) return "\"" + std::string(2 * chance_.below(80), chance_.one_in(2) ? '\\' : ' ') + "\"";
    return chance_.of({"0", "-12", "1.5", "-0.25E+3", "12345678901234567890123", "true", "false", "null", R"("")",
                       R"("17")", R"("東京")", R"("{\"a\": [1]}\\")", R"("\ud83d\ude00\u00e9\n\/")",
                       R"("longer than an inline string")"});
  }

  testing::Chance& chance_;
};

TEST(JsonIndex, agrees_with_the_scanner_on_valid_and_mutated_records) {
  for (std::uint64_t seed = 0; seed < 1500; ++seed) {
    testing::Chance chance(seed);
    NestedJsonGenerator generator(chance);
    const std::string valid = generator.object(1 + chance.below(seed % 50 == 0 ? 200 : 8), 3);
    const testing::IndexCheck check = testing::check_index(valid);
    ASSERT_TRUE(check.is_indexed && check.agrees) << valid;
    for (int i = 0; i < 10; ++i) {
      std::string mutated = valid;
      generator.mutate(mutated);
      ASSERT_TRUE(testing::check_index(mutated).agrees) << mutated;
    }
  }
}

TEST(JsonIndex, accepts_exactly_the_valid_token_sequences) {
  static constexpr const char* tokens[] = {"{", "}", "[", "]", ":", ",", "\"a\"", "1", " ", ""};
  for (std::size_t code = 0; code < 100'000; ++code) {
    std::string text = "{" + std::string(48 + code % 13, ' ') + "\"k\":";  // crosses a block boundary
    for (std::size_t digit = 1; digit < 100'000; digit *= 10) text += tokens[code / digit % 10];
    const testing::IndexCheck check = testing::check_index(text + "}");
    ASSERT_TRUE(check.agrees && check.is_indexed == check.is_valid) << text;
  }
}

TEST(JsonIndex, carries_state_across_blocks_and_segments) {
  const std::string gap(130, ' ');
  for (std::size_t size = 4020; size < 4100; ++size) {
    const std::string front = R"({"p":")" + std::string(size, 'x') + "\"";
    const testing::IndexCheck check = testing::check_index(front + R"( , "name" : [ 12.5 , {"q":"\\\""} ] })");
    EXPECT_TRUE(check.is_indexed && check.agrees) << size;
    for (const std::string& rest : {gap + "1}", "," + gap + "}", ",\"" + gap + "\"}", ",\"a\"" + gap + "}"}) {
      EXPECT_FALSE(testing::check_index(front + rest).is_indexed) << size << rest;
    }
  }
}

TEST(JsonIndex, refuses_records_beyond_a_limit) {
  for (std::size_t depth = 1; depth < 140; ++depth) {
    const std::string text = "{\"a\":" + std::string(depth, '[') + std::string(depth, ']') + "}";
    EXPECT_EQ(testing::check_index(text).is_indexed, depth <= EventLimits().depth_max) << depth;
  }
  EXPECT_FALSE(testing::check_index(R"({"a":[1,2,3]})", {.array_elements_max = 2}).is_indexed);
  EXPECT_FALSE(testing::check_index(R"({"a":{"b":1,"c":2,"d":3}})", {.fields_max = 2}).is_indexed);
  EXPECT_FALSE(testing::check_index(R"({"a":"abc"})", {.text_bytes_max = 2}).is_indexed);
}

TEST(JsonIndex, changes_no_event_counter_or_message) {
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    testing::Chance chance(seed);
    NestedJsonGenerator generator(chance);
    std::string text;
    for (int i = 0; i < 30; ++i) {
      std::string line = generator.object(4 + chance.below(10), 2);
      if (i > 0 && chance.one_in(5)) generator.mutate(line);
      text += line + "\n";
    }
    ReaderOptions options;
    options.decode.event_type = chance.of({"", "Tick", "Tick"});
    options.decode.time_field = chance.of({"", "", "at", "b.at"});
    options.decode.ignores_type_members = chance.one_in(5);
    options.decode.limits.depth_max = 1 + chance.below(4);
    ASSERT_EQ(testing::difference_of_ways(text, options, chance, 8), "") << seed;
  }
}

TEST(JsonIndex, builds_only_the_projected_members) {
  data::Projection projection;
  for (const std::string& name :
       {std::string("u"), data::member_path("u", "id"), data::member_path(data::member_path("u", "geo"), "x")}) {
    projection.add_field("E", name);
  }
  const auto decode = [&](std::string_view members) {
    ReaderOptions options = testing::text_options(fmt::format(R"({{"type":"E","pad":"{:128}",{}}})", "", members));
    options.format = &json_lines_format();
    const auto source = RecordSource::open(options);
    data::EpochBuilder builder(projection);
    EXPECT_TRUE((*source)->decode(builder, 10).ok());
    std::string json = data::json_text_of(builder.finish().types.at(0).batch->find("u")->value(0));
    std::erase(json, ' ');
    return json;
  };
  EXPECT_EQ(decode(R"("u":{"i":0,"id":{"a":1},"ids":2,"geo":{"y":3,"x":4}})"), R"({"id":{"a":1},"geo":{"x":4}})");
  EXPECT_EQ(decode(R"("u":{"id":1,"other":{"id":2},"id":3})"), R"({"id":3})");
  EXPECT_EQ(decode(R"("u":{"id":1},"u":{"other":2})"), "{}");
  EXPECT_EQ(decode(R"("u":{"geo":[{"y":1}]})"), R"({"geo":[{"y":1}]})");
  EXPECT_EQ(decode(R"("u":{"\u0069d":1})"), R"({"id":1})");

  data::Projection other;
  other.add_field("E", "u");
  data::Projection partial = other;
  partial.add_field("E", data::member_path("u", "b"));
  projection.add(partial);
  EXPECT_EQ(decode(R"("u":{"id":1,"b":2,"c":3})"), R"({"id":1,"b":2})");
  projection.add(other);
  projection.add(partial);
  EXPECT_EQ(decode(R"("u":{"id":1,"b":2,"c":3})"), R"({"id":1,"b":2,"c":3})");
}

}  // namespace
}  // namespace varpulis::codec
