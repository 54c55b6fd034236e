#include "formats/json/json_document.h"

#include <gtest/gtest.h>

#include "formats/testing/read_all.h"
#include "input/ordering.h"

namespace varpulis::codec {
namespace {

using testing::BadRecordLog;
using testing::read_events;
using testing::text_options;
using Lines = std::vector<std::string>;

TEST(JsonDocument, reads_arrays_and_objects_over_several_lines) {
  const Lines expected{R"(T @1000000 {"a": Int(1), "s": Str("x, ] } \"")})",
                       R"(U @2000000 {"m": {"l": [Int(1), Int(2)]}})"};
  for (
      const char* const text :
      {R"([{"event_type": "T", "timestamp": 1, "a": 1, "s": "x, ] } \""},{"event_type": "U", "timestamp": 2, "m": {"l": [1, 2]}}])",
       "\xef\xbb\xbf\n [\n  {\n    \"event_type\": \"T\",\r\n    \"timestamp\": 1, \"a\": 1,\n \"s\": \"x, ] } "
       "\\\"\"\n  },\n"
       "  {\"event_type\": \"U\", \"timestamp\": 2, \"m\": {\n\"l\": [1,\n2]}}\n]\n",
       "{\n\"event_type\": \"T\", \"timestamp\": 1, \"a\": 1, \"s\": \"x, ] } \\\"\"}\n{\"event_type\": \"U\", "
       "\"timestamp\": 2,\n"
       "\"m\": {\"l\": [1, 2]}\n}"}) {
    for (const std::size_t chunk_bytes : {1U << 20U, 1U, 7U, 60U}) {
      ReaderOptions options = text_options(text);
      options.chunk_bytes = chunk_bytes;
      EXPECT_EQ(read_events(options, 1), expected) << text;
      EXPECT_EQ(read_events(**open_ordered_reader(options), 10), expected) << text;
    }
  }
}

TEST(JsonDocument, tells_where_bad_elements_are) {
  BadRecordLog log;
  ReaderOptions options = text_options(
      "[\n{\"event_type\": \"T\"},\n7, {\n\"a\": },\n{\"event_type\": \"T\", \"a\": \"x},\n{\"event_type\": \"T\"}\n");
  options.bad_records = &log;
  EXPECT_EQ(read_events(options), (Lines{"T @0 {}", "T @0 {}"}));
  EXPECT_EQ(log.lines, (Lines{"3:23 not a JSON object | 7", "3:26 invalid JSON: expected a value | {\n\"a\": }",
                              "5:36 invalid JSON: control character in a string, or no closing quote | "
                              "{\"event_type\": \"T\", \"a\": \"x},",
                              "7:86 the event array is missing its closing ']' | "}));
}

TEST(JsonDocument, is_told_by_its_beginning) {
  for (const char* const text : {"[", " \n[{", "{\n", "{ \r\n\"a\"", "\xef\xbb\xbf["})
    EXPECT_TRUE(JsonDocumentDecoder::is_document(text)) << text;
  for (const char* const text : {"", "{}", "{\"a\": 1}\n", "T {\n", "{"})
    EXPECT_FALSE(JsonDocumentDecoder::is_document(text)) << text;
}

}  // namespace
}  // namespace varpulis::codec
