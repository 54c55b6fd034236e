#include "input/sql_input.h"

#include <gtest/gtest.h>

#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

TEST(SqlInput, reads_the_time_column_in_its_format) {
  const std::tuple<std::string, std::string, std::int64_t> cases[] = {
      {"unix_ms", "1772442000", 1'772'442'000 * ns_per_ms},
      {"unix_s", "20260302", 20'260'302 * ns_per_s},
      {"unix_s", "5", 5 * ns_per_s},
      {"%Y%d%m", "19700201", ns_per_day}};
  for (const auto& [format, value, ns] : cases) {
    for (const std::string& text : {fmt::format("n,ts\n1,{}\n", value), fmt::format("{{\"ts\": {}}}\n", value)}) {
      for (const bool is_whole_table : {false, true}) {
        ReaderOptions options = testing::text_options(text);
        options.path = text.starts_with('{') ? "t.jsonl" : "t.csv";
        options.only_table = "t";
        options.decode.ignores_type_members = is_whole_table;
        options.times = {{.event = "t", .field = "ts", .format = format, .zone = {}, .is_sql_column = true}};
        const std::vector<std::string> events = testing::read_events(options);
        ASSERT_EQ(events.size(), 1U);
        EXPECT_TRUE(events[0].starts_with(fmt::format("t @{} ", ns))) << format << ": " << events[0];
      }
    }
  }
}

}  // namespace
}  // namespace varpulis::codec
