#include <gtest/gtest.h>

#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

/// The events after a place, which then moves to the end.
std::vector<std::string> events_after_place(std::string_view file, InputPlace& place) {
  ReaderOptions options;
  options.path = fmt::format("src/input/testing/{}", file);
  options.formats = &testing::all_formats();
  const auto opened = open_reader(options);
  EventReader* const reader = opened->get();
  Resumption resumption;
  EXPECT_TRUE(*reader->resume({place}, resumption));
  EXPECT_EQ(resumption.passed_over, place.events);
  std::vector<std::string> events = testing::read_events(*reader, 1024);
  place = reader->places().front();
  return events;
}

// The fronts are the text to which release 0.3 converts the files.
TEST(Conversion, a_workbook_continues_by_the_rules_of_the_release_that_began_it) {
  // The versions are text cells, and the last row is a totals row.
  InputPlace legacy{.front = "2026 report,\n\nversion,n\n1.1,1\n1.10,2\n2.0,3\n", .events = 1, .verdict = "5 \n\n"};
  EXPECT_EQ(events_after_place("T.xlsx", legacy).size(), 2U);
  EXPECT_TRUE(events_after_place("T.xlsx", legacy).empty());

  InputPlace other{.front = "another file"};
  EXPECT_EQ(events_after_place("T.xlsx", other).back(), R"(T @0 {"version": Str("1.10"), "n": Int(2)})");
  EXPECT_TRUE(events_after_place("T.xlsx", other).empty());
}

TEST(Conversion, an_avro_file_with_floats_is_recognized) {
  InputPlace legacy{.front = "{\"x\": 0.699999988079071}\n{\"x\": 0.5}\n", .events = 2, .verdict = "5 \n\n"};
  EXPECT_EQ(events_after_place("T.avro", legacy), std::vector<std::string>{R"(T @0 {"x": Float(1.5)})"});
}

}  // namespace
}  // namespace varpulis::codec
