// Records of CSV that are taken apart without a look at each byte are read the same as any others: each input is read twice, once the general way only.
#include <gtest/gtest.h>

#include "codec/testing/chance.h"
#include "formats/testing/told_of.h"

namespace varpulis::codec {
namespace {

using testing::Chance;

constexpr const char* numbers[] = {"1", "0", "-7", "42", "139.25", "0.5", "-0.0", "1234567.5", "52.5200066", "-0.125", "1.2500", "0.00012", "0.00001", "12345678.123456", "1700000000123", "9999999999999999", "17", "1000", "-3"};
constexpr const char* texts[] = {"IBM", "\"IBM\"", "a b", " x ", "\" y \"", "exactly 12 b", "a text that no view holds inline", "", "\"\"", "caf\u00e9", "5\" pipe"};
constexpr const char* times[] = {"2026-03-02T09:00:00Z", "2026-03-02 09:00:01", "1700000000", "1700000000123"};
constexpr const char* odd_cells[] = {"NA",    "-",     "null",  "NaN",   "1e5",  "007",  "1,5",   "1.234,5", "\"1,5\"", "\"a, b\"", "\"a \"\"quote\"\"\"", "\"half",  "half\"", "\"a\" b", "=\"007\"",
                                     "=1+2", "true", "12345678901234567", "99999999999999999999", "+5", ".5", "5.", "\xe9", "\"two\nlines\"", "\x01", "#", "a\tb", ";", "Trade"};
constexpr const char* names[] = {"price", "symbol", "volume", "a", "timestamp", "event_type", "", "note", "caf\u00e9"};

std::string record(Chance& chance, const std::vector<int>& kinds, std::string_view delimiter, std::size_t rarity) {
  std::string text;
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (i > 0) text += delimiter;
    if (chance.one_in(rarity)) text += chance.of(odd_cells);
    else text += kinds[i] == 0 ? chance.of(numbers) : kinds[i] == 1 ? chance.of(texts) : kinds[i] == 2 ? chance.of(times) : chance.one_in(2) ? "Tick" : "Trade";
  }
  return text;
}

TEST(CsvPlainRecord, reads_the_same_as_the_general_way) {
  static constexpr const char* delimiters[] = {",", ",", ";", "\t", "|"};
  static constexpr const char* odd_lines[] = {"", "  ", ",,,,", "# note", "x", ";;", "\t"};
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    Chance chance(seed);
    const std::string delimiter = chance.of(delimiters);
    const std::string line_end = chance.one_in(4) ? "\r\n" : "\n";
    const std::size_t rarity = chance.one_in(4) ? 1'000'000 : 20 + chance.below(300);
    std::vector<int> kinds;
    std::string header;
    for (std::size_t i = 0, count = 1 + chance.below(6); i < count; ++i) {
      const std::string name = chance.of(names);
      kinds.push_back(name == "event_type" ? 3 : name == "timestamp" ? 2 : chance.one_in(2) ? 0 : 1);
      header += (i > 0 ? delimiter : "") + name;
    }
    std::string text = header + line_end;
    for (std::size_t i = 20 + chance.below(200); i > 0; --i) {
      text += chance.one_in(4 * rarity) ? header : chance.one_in(4 * rarity) ? chance.of(odd_lines) : record(chance, kinds, delimiter, rarity);
      text += line_end;
    }
    if (chance.one_in(4)) text.pop_back();
    ReaderOptions options;
    options.format = &csv_format();
    options.decode.event_type = "Tick";
    if (chance.one_in(6)) options.csv.column_types = {{"price", "float"}, {"volume", "int"}, {"symbol", "str"}, {"a", "int"}};
    ASSERT_EQ(testing::difference_of_ways(text, options, chance, 8), "") << "seed " << seed;
  }
}

}  // namespace
}  // namespace varpulis::codec
