// Lines that are taken apart many at once are read the same as each by itself, the general way.
#include "formats/json/json_run.h"

#include <gtest/gtest.h>

#include "formats/shared/text/line_marks.h"
#include "formats/testing/told_of.h"

namespace varpulis::codec {
namespace {

using testing::Chance;

constexpr const char* run_integers[] = {"0", "-0", "7", "-42", "12345678", "123456789", "9999999999999999"};
constexpr const char* run_decimals[] = {"0.5",    "-0.0",    "40.0",   "139.25",          "52.5200066",
                                        "1.2500", "0.00001", "-0.125", "12345678.123456", "1234567.12345678"};
constexpr const char* run_texts[] = {R"("")",
                                     R"("IBM")",
                                     R"("17")",
                                     R"("-3.5")",
                                     R"(" 5")",
                                     R"("exactly 12 b")",
                                     R"("exactly 16 bytes")",
                                     R"(":, }")",
                                     R"("a text that is longer than two blocks are")"};
constexpr const char* run_words[] = {"true", "false", "null"};
constexpr const char* run_enders[] = {"01",
                                      "-",
                                      "1.",
                                      ".5",
                                      "1.2.3",
                                      "1e5",
                                      "+1",
                                      "--1",
                                      "12345678901234567",
                                      "1234567890123456.5",
                                      "0.1234567890123456789",
                                      "",
                                      "1 ",
                                      "nul",
                                      "truer",
                                      "fals",
                                      "[1]",
                                      R"({"a": 1})",
                                      R"("a\"b")",
                                      R"("a"b")",
                                      R"("a\\")",
                                      R"("half)",
                                      "\"caf\u00e9\"",
                                      "\"\xe9\"",
                                      "\"a\tb\"",
                                      "\"a\nb\"",
                                      "5",
                                      "2.5",
                                      R"("x")",
                                      "null"};
constexpr const char* run_names[] = {
    "price", "symbol", "a", "volume", "declared", "timestamp", "a_name_that_is_longer_than_one_step_takes"};

std::string run_value(std::size_t sort, Chance& chance) {
  switch (sort) {
    case 0: return chance.of(run_integers);
    case 1: return chance.of(run_decimals);
    case 2: return chance.one_in(2) ? chance.of(run_integers) : chance.of(run_decimals);
    case 3: return chance.of(run_words);
    default: return chance.of(run_texts);
  }
}

std::string run_time(std::size_t sort, std::int64_t ms, Chance& chance) {
  static constexpr const char* ends[] = {"Z", ".5Z", ".250Z", ".123456Z", ".12345678Z", ".123456789Z"};
  static constexpr const char* odd_ends[] = {"",       ".Z", ".1234567891Z", ".12aZ", ".12345678:Z",
                                             "+01:00", "z",  ",5Z",          "0Z"};
  static constexpr const char* minutes[] = {"2024-02-29T23:59", "2024-02-29 23:59", "2024-02-29T24:00",
                                            "2262-04-11T23:47", "1677-09-21T00:12", "Feb 29 23:59"};
  if (sort == 0) return std::to_string(ms);
  if (sort == 1) return fmt::format("{}.{}", ms / 1000, ms % 1000);
  const std::string end = chance.one_in(100) ? chance.of(odd_ends) : chance.of(ends);
  const std::string minute = chance.one_in(100) ? chance.of(minutes) : minutes[sort - 2];
  return fmt::format(R"("{}:{:02}{}")", minute, chance.below(chance.one_in(20) ? 70 : 60), end);
}

/// Lines of one layout; one value in `rarity` is of another sort, and one line has a wrong byte.
std::string run_lines(Chance& chance, std::size_t rarity) {
  const std::string type =
      fmt::format(R"("{}": "{}")", chance.one_in(4) ? "type" : "event_type", chance.one_in(4) ? "Trade" : "Tick");
  const bool is_nested = chance.one_in(2), has_type_last = chance.one_in(5), has_time = !chance.one_in(4);
  const std::size_t time_sort = chance.one_in(2) ? chance.below(3) : chance.below(8);
  const std::string line_end = chance.one_in(5) ? "}\r\n" : "}\n";
  std::vector<std::pair<std::string, std::size_t>> fields;
  for (const char* const name : run_names) {
    if (fields.empty() || chance.one_in(2)) fields.emplace_back(name, chance.below(6));
  }
  std::swap(fields.front(), fields[chance.below(fields.size())]);
  std::string text;
  std::int64_t ms = 1'700'000'090'000;
  for (std::size_t i = 10 + chance.below(300); i > 0; --i) {
    std::vector<std::string> members;
    members.reserve(fields.size());
    for (const auto& [name, sort] : fields) {
      members.push_back(
          fmt::format(R"("{}": {})", name, chance.one_in(rarity) ? chance.of(run_enders) : run_value(sort, chance)));
    }
    std::string line = fmt::format(fmt::runtime(is_nested ? R"("data": {{{}}})" : "{}"), fmt::join(members, ", "));
    ms += static_cast<std::int64_t>(chance.below(300)) - 20;
    if (has_time) line = fmt::format(R"("timestamp":{},{})", run_time(time_sort, ms, chance), line);
    line = fmt::format("{{{}, {}{}", has_type_last ? line : type, has_type_last ? type : line, line_end);
    if (chance.one_in(rarity)) line[chance.below(line.size())] = "\"\\:,{}\n 0a.-\x01\xff"[chance.below(14)];
    text += line;
  }
  return text;
}

TEST(JsonRun, reads_the_same_as_the_general_way) {
  for (std::uint64_t seed = 0; seed < 500; ++seed) {
    Chance chance(seed);
    const std::size_t rarity = chance.one_in(4) ? 1'000'000 : 50 + chance.below(500);
    std::string text;
    for (std::size_t i = 1 + chance.below(3); i > 0; --i) text += run_lines(chance, rarity);
    if (chance.one_in(4)) text.pop_back();
    ReaderOptions options;
    options.now = parse_time("2024-08-01T00:00:00Z");
    if (chance.one_in(8)) options.decode.time_field = "timestamp";
    if (chance.one_in(8)) options.times.push_back({.event = {}, .field = {}, .format = {}, .zone = "+02:00"});
    if (chance.one_in(4)) {
      options.decode.declared = {
          {.event = "Tick",
           .fields = {{"declared", DeclaredKind::integer}, {"price", DeclaredKind::real}, {"a", DeclaredKind::text}}}};
    }
    if (chance.one_in(8)) options.decode.limits.text_bytes_max = 30 + chance.below(300);
    if (chance.one_in(4)) options.chunk_bytes = 300 + chance.below(5000);
    options.strict = chance.one_in(12);
    const std::size_t positions_max = 1 + chance.below(400);
    ASSERT_EQ(testing::difference_of_ways(text, options, positions_max, chance.one_in(2)), "") << "seed " << seed;
  }
}

TEST(JsonRun, takes_lines_up_to_the_first_of_another_sort) {
  const std::string first = R"({"s": "a", "n": 1, "w": true})"
                            "\n";
  const std::string alike = R"({"s": "", "n": -2.5, "w": null})"
                            "\n"
                            R"({"s": "more than one block", "n": 30, "w": false})"
                            "\n";
  const std::string text = first + alike +
                           R"({"s": 5, "n": 1, "w": true})"
                           "\n" +
                           first;
  const std::string padded = text + std::string(Input::padding, '\n');
  JsonLayout layout;
  LineValues values;
  ASSERT_TRUE(layout.learn({padded.data(), first.size()}, false, values));
  JsonRun run;
#if !VARPULIS_HAS_BLOCKS
  GTEST_SKIP() << "without vectors there are no runs";
#endif
  ASSERT_TRUE(run.expect(layout, values, padded.data() + first.size()));
  ASSERT_EQ(run.take_apart({padded.data() + first.size(), text.size() - first.size()}, 100), 2U);
  EXPECT_TRUE(run.has_ended());
  EXPECT_EQ(run.bytes(2), alike.size());
  EXPECT_EQ(run.values(0).view(0), "");
  EXPECT_EQ(run.values(0).view(1), "more than one block");
  EXPECT_EQ(run.values(1).view(0), "-2.5");
  EXPECT_EQ(run.values(1).number(0).shape, ValueSpan::Shape::decimal);
  EXPECT_EQ(run.values(1).number(1).shape, ValueSpan::Shape::integer);
  EXPECT_EQ(run.values(2).view(1), "false");
}

TEST(JsonRun, finds_where_lines_begin) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    Chance chance(seed);
    const std::size_t size = chance.below(400), rarity = 1 + chance.below(80), wanted = 1 + chance.below(20);
    std::string text;
    std::vector<std::uint32_t> expected = {0};
    for (std::uint32_t i = 0; i < size + Input::padding; ++i) {
      text += chance.one_in(rarity) ? '\n' : 'x';
      if (text.back() == '\n' && i < size && expected.size() <= wanted) expected.push_back(i + 1);
    }
    std::vector<std::uint32_t> starts(line_starts_max(wanted));
    starts.resize(find_line_starts({text.data(), size}, wanted, starts.data()) + 1);
    ASSERT_EQ(starts, expected) << "seed " << seed;
  }
}

}  // namespace
}  // namespace varpulis::codec
