#include <gtest/gtest.h>

#include "formats/shared/table/row_filters.h"
#include "formats/testing/check_csv_index.h"
#include "formats/testing/check_late_conversion.h"
#include "formats/testing/told_of.h"

namespace varpulis::codec {
namespace {

TEST(CsvIndex, all_kernels_agree_with_the_scalar_parser) {
  static constexpr const char* cells[] = {"",        "12.5",     "plain text", "\"a,b;c\"", "\"x\"\"y\"",  "\"\"",
                                          " \"z\" ", "5\" pipe", "\"1\n2\"",   "=\"007\"",  "\u6771\u00e9"};
  static constexpr const char* noise[] = {"\"", "\"\"", " ", "\t", "\r", "\n", ",", "=", "\xe9", "\x80", "x"};
  for (std::uint64_t seed = 0; seed < 1500; ++seed) {
    testing::Chance chance(seed);
    const char delimiter = ",,;\t "[chance.below(5)];
    const bool is_long = chance.one_in(100);
    const std::size_t rarity = 1 + chance.below(40), width = 1 + chance.below(is_long ? 5000 : 12);
    const std::size_t kinds = 1 + chance.below(std::size(cells));
    std::string text;
    for (std::size_t i = chance.below(is_long ? 20'000 : 300); i > 0; --i) {
      text += cells[chance.below(kinds)];
      for (int k = 0; k < 4 && !is_long && chance.one_in(rarity); ++k) text += chance.of(noise);
      text += chance.one_in(width) ? '\n' : delimiter;
    }
    ASSERT_EQ(testing::csv_index_difference(text, delimiter), "") << "seed " << seed;
  }
}

TEST(CsvRowFilter, changes_only_rejected_rows_and_no_counter) {
  static constexpr const char* odd[] = {"", "NA", "x", "1.5", " 7 ", "\"8\"", "007"};
  testing::Chance chance(1);
  std::string text = "key,level,a,b,c,d\n";
  std::vector<bool> passes;
  for (int i = 0; i < 3000; ++i) {
    const bool is_hit = chance.one_in(8);
    const std::size_t level = chance.below(10);
    passes.push_back(is_hit && level >= 5);
    text += fmt::format("{},{},{},{}.5,t{},\"u,\"\n", is_hit ? "\"hit\"" : "miss", level,
                        i > 1000 && chance.one_in(5) ? chance.of(odd) : "3", i, i);
  }
  const auto read = [&text](bool converts_late) {
    RowFilters filters;
    filters.first_filters[converts_late ? "T" : "Other"].alternatives.push_back(
        {{.bound = {"key", data::Value::text("hit"), false, true, false}},
         {.bound = {"level", data::Value::integer(5), false, true, true}}});
    ReaderOptions options = testing::text_options(text);
    options.format = &csv_format();
    options.decode.event_type = "T";
    options.table.filters = std::make_shared<RowFilters>(filters);
    const auto reader = open_reader(options).value();
    std::vector<std::string> events = testing::read_events(*reader, 100);
    return std::pair(std::move(events), reader->counts().cells_unfit);
  };
  const auto [full, full_unfit] = read(false);
  const auto [late, late_unfit] = read(true);
  ASSERT_EQ(full.size(), passes.size());
  ASSERT_EQ(late.size(), passes.size());
  EXPECT_NE(late, full);
  EXPECT_GT(full_unfit, 0U);
  EXPECT_EQ(late_unfit, full_unfit);
  for (std::size_t i = 0; i < passes.size(); ++i) EXPECT_TRUE(!passes[i] || late[i] == full[i]) << late[i];
}

TEST(CsvRowFilter, preserves_filter_columns_and_messages) {
  const std::string records = "miss,7,3,2.5,t,u\nhit,4.5,4,2,t,u\nhit,5,4,2,t,u\nmiss,1,x,NA,,\nhit,,1,2,t,u\nmiss,1\n";
  for (const bool has_given_types : {false, true}) {
    const testing::FilteredCsv late = testing::read_filtered_csv(records, has_given_types, true);
    const testing::FilteredCsv full = testing::read_filtered_csv(records, has_given_types, false);
    EXPECT_EQ(late.visible, full.visible);
    EXPECT_NE(late.hidden, full.hidden);
  }
}

}  // namespace
}  // namespace varpulis::codec
