// Lines that are laid out like earlier ones are read the same as any others: each input is read twice, once the general way only.
#include <gtest/gtest.h>

#include "codec/testing/chance.h"
#include "formats/json/json_record.h"
#include "formats/testing/told_of.h"

namespace varpulis::codec {
namespace {

using testing::Chance;

constexpr const char* usual_values[] = {"1", "0", "-7", "42", "139.25", "0.5", "-0.0", "1234567.5", "52.5200066", "-0.125", "1.2500", "0.00012", "0.00001", "12345678.123456", "12345678", "123456789", "1700000000123", "9999999999999999",
                                        R"("")", R"("IBM")", R"("exactly 12 b")", R"("a text that no view holds inline")", R"("17")", R"("-3.5")"};
constexpr const char* unusual_values[] = {
    "true", "false", "null", "1e5", "-1.5E-7", "1e400", "12345678901234567", "123456789012345678901234567890", "0.1234567890123456789", "00", "01", "-", "1.", ".5", "+1",
    "1.2.3", "--1", "1-", "1a", "0x1", "nul", "tru", "NaN", "", " ", "1 2", R"("\u00e9\n")", R"("a \"quote\": 1")", R"("half)", R"(half")", R"("a":1)", R"("\x")", "\"caf\u00e9\"",
    "\"\xe9\"", "\"tab\there\"", "[]", "[1, 2]", R"([1, {"a": 2}])", "[1, 2", "{}", R"({"a": 1})", R"({"a": {"b": []}})", R"("a", "b")", R"("a"b")", "\x01", "\"\x7f\""};
constexpr const char* names[] = {"price", "symbol", "volume", "a", "bid", "ask_of_the_second_venue", "x y", "type", "timestamp", "@timestamp", "_timestamp", "event_type", "_event_type",
                                 "EventID", "Channel", "@version", "data", "UtcTime", "when", "caf\u00e9", "q\\\"", "", "declared"};
constexpr const char* times[] = {"1700000000000", "1700000001000", "1700000000.5", R"("2024-01-01T00:00:00Z")", R"("2024-01-01T00:00:01.25Z")", R"("2024-01-02 10:00:00")", "5"};
constexpr const char* odd_times[] = {R"("3/2/2026")", R"("soon")", "null", "20260302", R"("2024-01-01T00:00:00+01:00")", R"("")", "true", R"({"$date": 1700000000000})", "99999999999999999"};

struct Line {
  std::vector<std::pair<std::string, std::string>> members;
  std::string comma = ", ", colon = ": ", begin = "{", end = "}\n";
  std::size_t data_begin = 0, data_end = 0;  // members that are in an object `data`
  [[nodiscard]] std::string text() const {
    std::string text = begin;
    for (std::size_t i = 0; i < members.size(); ++i) {
      if (i > 0) text += comma;
      if (i == data_begin && i < data_end) text += "\"data\"" + colon + "{";
      text += '"' + members[i].first + '"' + colon + members[i].second;
      if (i + 1 == data_end) text += '}';
    }
    return text + end;
  }
};

Line usual_line(Chance& chance) {
  static constexpr const char* types[] = {"event_type", "event_type", "event_type", "_event_type", "type", "type", "EventID"};
  static constexpr const char* time_names[] = {"timestamp", "timestamp", "@timestamp", "_timestamp", "UtcTime", "when"};
  Line line;
  if (chance.one_in(3)) line.comma = ",", line.colon = ":";
  if (chance.one_in(6)) line.end = "}\r\n";
  if (!chance.one_in(6)) line.members.emplace_back(chance.of(types), chance.one_in(2) ? R"("Tick")" : R"("Trade")");
  if (!chance.one_in(6)) line.members.emplace_back(chance.of(time_names), chance.of(times));
  for (std::size_t i = chance.below(6); i > 0; --i) line.members.emplace_back(chance.of(names), chance.of(usual_values));
  if (chance.one_in(3) && !line.members.empty()) std::swap(line.members.front(), line.members[chance.below(line.members.size())]);
  if (chance.one_in(3)) {
    line.data_begin = chance.below(4);
    line.data_end = chance.one_in(2) ? line.members.size() : chance.below(line.members.size() + 1);
  }
  return line;
}

/// The line with other values; one in `rarity` has something that is not usual.
std::string like(const Line& first, Chance& chance, std::size_t rarity) {
  static constexpr const char* ends[] = {"}\n", "}\r\n", "} \n", "}\n\n", "},\n", "\n", "}}\n", "} x\n", "}\n# note\n", "} {\n"};
  static constexpr const char* begins[] = {"{", " {", "{ ", "@5 {", "{,", "", "data: {", "//{", "\xef\xbb\xbf{"};
  Line line = first;
  for (auto& [name, value] : line.members) {
    const bool is_time = name.find("ime") != std::string::npos || name == "when";
    const bool is_type = name.ends_with("type") || name == "EventID";
    if (is_time) value = chance.one_in(rarity) ? chance.of(odd_times) : chance.of(times);
    else if (!is_type || chance.one_in(rarity)) value = chance.one_in(rarity) ? chance.of(unusual_values) : chance.of(usual_values);
  }
  if (!chance.one_in(rarity) || line.members.empty()) return line.text();
  auto& members = line.members;
  const std::size_t which = chance.below(members.size()), other = chance.below(members.size());
  switch (chance.below(10)) {
    case 0: std::swap(members[which], members[other]); break;
    case 1: members.push_back(members[which]); break;
    case 2: members.erase(members.begin() + static_cast<std::ptrdiff_t>(which)); break;
    case 3: members[which].first = chance.of(names); break;
    case 4: members.insert(members.begin() + static_cast<std::ptrdiff_t>(which), {chance.of(names), chance.of(usual_values)}); break;
    case 5: line.end = chance.of(ends); break;
    case 6: line.begin = chance.of(begins); break;
    case 7: line.data_end = chance.below(members.size() + 1); break;
    case 8: line.colon = chance.one_in(2) ? " : " : ":  "; break;
    default: {
      std::string text = line.text();
      text[chance.below(text.size())] = "\"\\:,{}[]\n 0a\x01\xff"[chance.below(14)];
      return text;
    }
  }
  return line.text();
}

TEST(JsonKnownRecord, reads_the_same_as_the_general_way) {
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    Chance chance(seed);
    std::vector<Line> layouts;
    for (std::size_t i = 1 + chance.below(3); i > 0; --i) layouts.push_back(usual_line(chance));
    const std::size_t rarity = chance.one_in(4) ? 1'000'000 : 20 + chance.below(200);
    std::string text;
    for (std::size_t i = 20 + chance.below(150); i > 0; --i) text += like(layouts[chance.below(layouts.size())], chance, rarity);
    if (chance.one_in(4)) text.pop_back();
    ReaderOptions options;
    if (chance.one_in(4)) options.decode.event_type = "Told";
    if (chance.one_in(4)) options.decode.time_field = "when";
    if (chance.one_in(4)) options.decode.declared = {{.event = "Tick", .fields = {{"declared", DeclaredKind::integer}, {"price", DeclaredKind::real}, {"a", DeclaredKind::text}}}};
    ASSERT_EQ(testing::difference_of_ways(text, options, chance, 3), "") << "seed " << seed;
  }
}

/// An object with the same names for the same `shape`. `values` supplies its values.
std::string nested_object(Chance& shape, Chance& values, std::size_t depth) {
  std::string text = "{";
  for (std::size_t i = 1 + shape.below(3); i > 0; --i) {
    text += fmt::format(R"("{}": )", shape.of(names));
    if (depth < 5 && shape.one_in(3)) text += nested_object(shape, values, depth + 1);
    else text += values.one_in(60) ? values.of(unusual_values) : values.of(usual_values);
    text += i > 1 ? ", " : "}";
  }
  return text;
}

TEST(JsonKnownRecord, reads_nested_objects_and_many_types_the_same_as_the_general_way) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    Chance chance(seed);
    const std::size_t shapes = 1 + chance.below(seed % 10 == 0 ? 300 : 12), types = 1 + chance.below(20);
    std::string text;
    for (std::size_t i = seed % 10 == 0 ? 2000 : 150; i > 0; --i) {
      Chance shape(seed * 1000 + chance.below(shapes));
      const std::size_t type = chance.below(types);
      text += fmt::format(R"({{"event_type": "Tick{}", "timestamp": {}, )", type == 0 ? "" : std::to_string(type),
                          chance.of(times));
      text += nested_object(shape, chance, 0).substr(1) + "\n";
    }
    ASSERT_EQ(testing::difference_of_ways(text, {}, chance, 3), "") << "seed " << seed;
  }
}

TEST(JsonKnownRecord, counts_nothing_that_is_no_field_as_cut) {
  ReaderOptions options;
  options.decode.limits.text_bytes_max = 5;
  const std::string text = R"({"event_type": "Tick", "note": "longer than that", "data": {"a": "longer, too"}})" "\n";
  const std::vector<std::string> told = testing::told_of(text, options, 1, true);
  EXPECT_TRUE(std::ranges::any_of(told, [](const std::string& line) { return line.find("cut: 1 texts") != std::string::npos; })) << fmt::format("{}", fmt::join(told, "\n"));
}

TEST(JsonKnownRecord, recognises_lines_that_are_alike_and_no_others) {
  const auto line = [](std::string_view type, std::string_view time, std::string_view values) {
    return fmt::format(R"({{"event_type": "{}", "timestamp": {}, "symbol": {}}})", type, time, values) + "\n" + std::string(Input::padding, '\0');
  };
  for (const bool fast_paths : {true, false}) {
    DecodeOptions options;
    options.fast_paths = fast_paths;
    Faults faults({.source = "input"});
    JsonRecordDecoder decoder(options, faults);
    for (int i = 0; i < 20; ++i) {
      const std::string usual = line(i % 2 == 0 ? "A" : "B", "1700000000000", R"("IBM", "price": 5)");
      const std::size_t size = usual.find('\n') + 1;
      ASSERT_TRUE(decoder.read(usual.data(), usual.data() + size - 1, nullptr, nullptr));
      decoder.learn({usual.data(), size});
    }
    ASSERT_EQ(decoder.has_learnt(), fast_paths);
    if (!fast_paths) continue;
    std::uint64_t offset = 0;
    const auto is_recognised = [&](const std::string& text) { return decoder.recognise(std::string_view(text).substr(0, text.find('\n') + 1), offset += 10'000); };
    EXPECT_TRUE(is_recognised(line("A", "1700000000001", R"("GLOBEX", "price": 17.25)")));
    EXPECT_EQ(decoder.time().time, EventTime{1'700'000'000'001'000'000});
    EXPECT_TRUE(is_recognised(line("B", R"("2024-01-01T00:00:00Z")", R"(null, "price": [1, 2])")));
    const std::string danish = line("A", "1700000000000", "\"\u00d8rsted\", \"price\": 5"), broken = line("A", "1700000000000", "\"\xd8rsted\", \"price\": 5");
    EXPECT_FALSE(is_recognised(danish));
    EXPECT_TRUE(decoder.recognise(std::string_view(danish).substr(0, danish.find('\n') + 1), offset += 10'000, true));
    EXPECT_FALSE(decoder.recognise(std::string_view(broken).substr(0, broken.find('\n') + 1), offset += 10'000, true));
    EXPECT_FALSE(is_recognised(line("C", "1700000000000", R"("IBM", "price": 5)")));
    EXPECT_FALSE(is_recognised(line("A", "1700000000000", R"("IBM", "prize": 5)")));
    EXPECT_FALSE(is_recognised(line("A", "1700000000000", R"("IBM", "price": 05)")));
    EXPECT_FALSE(is_recognised(line("A", "\"soon\"", R"("IBM", "price": 5)")));

    const auto nested = [&line](std::string_view data, std::string_view rest) { return line("A", "1700000000000", fmt::format(R"("x", "data": {{"price": {}}}{})", data, rest)); };
    const std::string first = nested("5", "");
    ASSERT_TRUE(decoder.read(first.data(), first.data() + first.find('\n'), nullptr, nullptr));
    decoder.learn({first.data(), first.find('\n') + 1});
    EXPECT_TRUE(is_recognised(nested("17.5", "")));
    EXPECT_FALSE(is_recognised(nested("17.5", R"(, "more": 1)")));
    EXPECT_FALSE(is_recognised(nested(R"(5, "more": 1)", "")));
  }
}

}  // namespace
}  // namespace varpulis::codec
