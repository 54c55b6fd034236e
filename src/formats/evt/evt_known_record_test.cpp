// Lines of `.evt` files that are laid out like earlier ones are read the same as any others: each input is read twice, once the general way only.
#include <gtest/gtest.h>

#include "codec/testing/chance.h"
#include "formats/evt/evt_record.h"
#include "formats/testing/told_of.h"

namespace varpulis::codec {
namespace {

using testing::Chance;

constexpr const char* usual_values[] = {"1",      "0",         "-7",        "42",    "139.25", "52.5200066", "-0.125", "1.2500", "0.00012", "0.00001", "12345678.123456",          "0.5",           "-0.0",
                                        "-0",     "1234567.5", "123456789", "true",  "1700000000123",   "null",          "false",
                                        R"("")",  R"("IBM")",  R"("17")",   R"("exactly 12 b")",        R"("exactly 16 bytes")",
                                        R"("a text that no view holds inline")", "\"caf\u00e9\""};
constexpr const char* unusual_values[] = {
    "nil",  "True",  "1e5",   "-1.5E-7", "12345678901234567", "0.1234567890123456789", "007",   "-",    "1.",     ".5",         "+1",         "1.2.3",  "nan",     "-inf",
    "IBM",  "a b",   "trueish", "",      "'single'",          R"("a \"quote\"")",      R"("half)", R"("a"b")", "\"\xe9\"", "\"tab\there\"", "[1, 2]", "{a: 1}", R"("a, b: c")", "1 2",
    "\x01", "[1, 2", R"("x" y)",  "9999999999999999", "99999999999999999999"};
constexpr const char* names[] = {"price", "symbol", "volume", "a", "bid", "ask_of_the_second_venue", "x y", "\"quoted\"", "caf\u00e9", "", "timestamp"};
constexpr const char* offsets[] = {"", "", "@{}ms ", "@{} ", "@{}s  ", "@{}h ", "@{}\t"};

struct Line {
  std::string offset, type = "Tick", open = " { ", colon = ": ", comma = ", ", close = " }\n";
  std::vector<std::pair<std::string, std::string>> fields;
  [[nodiscard]] std::string text(const std::string& number) const {
    std::string text = offset;
    if (const std::size_t place = text.find("{}"); place != std::string::npos) text.replace(place, 2, number);
    text += type + open;
    for (std::size_t i = 0; i < fields.size(); ++i) text += (i > 0 ? comma : "") + fields[i].first + colon + fields[i].second;
    return text + close;
  }
};

Line usual_line(Chance& chance) {
  Line line;
  line.offset = chance.of(offsets);
  if (chance.one_in(2)) line.type = "Trade";
  if (chance.one_in(3)) line.open = "{", line.colon = ":", line.comma = ",", line.close = "}\n";
  if (chance.one_in(6)) line.close = "};\r\n";
  for (std::size_t i = chance.below(7); i > 0; --i) line.fields.emplace_back(chance.of(names), chance.of(usual_values));
  return line;
}

/// The line with other values; one in `rarity` has something that is not usual.
std::string like(const Line& first, Chance& chance, std::size_t rarity) {
  static constexpr const char* closes[] = {" }\n", "}\r\n", " } \n", "}\n\n", "} # note\n", "\n", "}}\n", " } x\n", "}\n# note\n", "}\nBATCH 70\n", "}\nBATCH\n"};
  static constexpr const char* odd_numbers[] = {"1.5", "-5", "", "007", "99999999999999999999", "9999999999999", "x"};
  Line line = first;
  for (auto& [name, value] : line.fields) value = chance.one_in(rarity) ? chance.of(unusual_values) : chance.of(usual_values);
  const std::string number = chance.one_in(rarity) ? chance.of(odd_numbers) : std::to_string(chance.below(chance.one_in(2) ? 100 : 100'000'000));
  if (!chance.one_in(rarity) || line.fields.empty()) return line.text(number);
  const std::size_t which = chance.below(line.fields.size());
  switch (chance.below(7)) {
    case 0: line.fields.push_back(line.fields[which]); break;
    case 1: line.fields.erase(line.fields.begin() + static_cast<std::ptrdiff_t>(which)); break;
    case 2: line.fields[which].first = chance.of(names); break;
    case 3: line.close = chance.of(closes); break;
    case 4: line.offset = chance.of(offsets); break;
    case 5: line.open = "("; break;
    default: {
      std::string text = line.text(number);
      text[chance.below(text.size())] = "\"\\:,{}()[]@\n 0a\x01\xff"[chance.below(17)];
      return text;
    }
  }
  return line.text(number);
}

TEST(EvtKnownRecord, reads_the_same_as_the_general_way) {
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    Chance chance(seed);
    std::vector<Line> layouts;
    for (std::size_t i = 1 + chance.below(3); i > 0; --i) layouts.push_back(usual_line(chance));
    const std::size_t rarity = chance.one_in(4) ? 1'000'000 : 20 + chance.below(200);
    std::string text;
    for (std::size_t i = 20 + chance.below(150); i > 0; --i) text += like(layouts[chance.below(layouts.size())], chance, rarity);
    if (chance.one_in(4)) text.pop_back();
    ReaderOptions options;
    options.format = &evt_format();
    if (chance.one_in(8)) options.decode.time_field = "timestamp";
    ASSERT_EQ(testing::difference_of_ways(text, options, chance, 3), "") << "seed " << seed;
  }
}

TEST(EvtKnownRecord, recognises_lines_that_are_alike_and_no_others) {
  const DecodeOptions options;
  Faults faults({.source = "input"});
  EvtRecordDecoder decoder(options, faults);
  const auto padded = [](std::string_view line) { return std::string(line) + "\n" + std::string(Input::padding, '\0'); };
  const auto learn = [&](std::string_view line, std::size_t event) {
    const std::string text = padded(line);
    ASSERT_TRUE(decoder.read(text.data() + event, text.data() + line.size(), nullptr, nullptr));
    decoder.learn({text.data(), line.size() + 1});
  };
  for (int i = 0; i < 10; ++i) learn(R"(@120ms Tick { symbol: "ACME", price: 17.25, open: true })", 7);
  learn(R"(Door { name: "north" })", 0);
  ASSERT_TRUE(decoder.has_learnt());
  const auto is_recognised = [&](std::string_view line) {
    const std::string text = padded(line);
    const char* const end = decoder.recognise({text.data(), line.size() + 1}, false);
    EXPECT_TRUE(end == nullptr || end == text.data() + line.size() + 1);
    return end != nullptr;
  };
  EXPECT_TRUE(is_recognised(R"(@7ms Tick { symbol: "a text of more than 16 bytes: {1, 2}", price: -3, open: null })"));
  EXPECT_EQ(decoder.recognised_offset(), EventTime{7'000'000});
  EXPECT_TRUE(is_recognised(R"(Door { name: 5 })"));
  EXPECT_FALSE(decoder.recognised_offset());
  EXPECT_FALSE(is_recognised(R"(@7s Tick { symbol: "ACME", price: 17.25, open: true })"));
  EXPECT_FALSE(is_recognised(R"(@7ms Tick { symbol: ACME, price: 17.25, open: true })"));
  EXPECT_FALSE(is_recognised(R"(@7ms Tick { symbol: "ACME", price: 17.25 USD, open: true })"));
  EXPECT_FALSE(is_recognised(R"(@7ms Tick { symbol: "ACME", price: 1e5, open: true })"));
  EXPECT_FALSE(is_recognised(R"(Door { name: "south" } # note)"));
  EXPECT_FALSE(is_recognised(R"(Door { name: "s\"outh" })"));
}

}  // namespace
}  // namespace varpulis::codec
