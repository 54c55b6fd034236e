#include "formats/csv/csv_decoder.h"

#include <gtest/gtest.h>

#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

using testing::BadRecordLog;
using testing::read_events;
using Lines = std::vector<std::string>;

ReaderOptions csv_options(std::string text) {
  ReaderOptions options = testing::text_options(std::move(text));
  options.format = &csv_format();
  options.decode.event_type = "T";
  return options;
}

TEST(CsvDecoder, infers_a_type_for_each_column) {
  EXPECT_EQ(
      read_events(csv_options("i,f,b,s,mixed,zip,none\n1,1,true,x,1,007,\n-2,2.5,False,\"y, \"\"z\"\"\",a,010,\n")),
      (Lines{
          R"(T @0 {"i": Int(1), "f": Float(1.0), "b": Bool(true), "s": Str("x"), "mixed": Str("1"), "zip": Str("007"), "none": Null})",
          R"(T @0 {"i": Int(-2), "f": Float(2.5), "b": Bool(false), "s": Str("y, \"z\""), "mixed": Str("a"), "zip": Str("010"), "none": Null})"}));
}

TEST(CsvDecoder, tells_empty_cells_from_empty_texts) {
  EXPECT_EQ(read_events(csv_options("a,b\n,\"\"\n x ,\" y \"\n")),
            (Lines{R"(T @0 {"a": Null, "b": Str("")})", R"(T @0 {"a": Str("x"), "b": Str(" y ")})"}));
}

TEST(CsvDecoder, takes_the_time_from_a_column_and_keeps_it) {
  EXPECT_EQ(
      read_events(csv_options("timestamp,value\n2014-07-01 00:00:00,10844\n2014-07-01T00:30:00.5+01:00,1\nsoon,2\n2014-07-01 00:01:00,3\n")),
      (Lines{R"(T @1404172800000000000 {"timestamp": Str("2014-07-01 00:00:00"), "value": Int(10844)})",
             R"(T @1404171000500000000 {"timestamp": Str("2014-07-01T00:30:00.5+01:00"), "value": Int(1)})",
             R"(T @1404172860000000000 {"timestamp": Str("2014-07-01 00:01:00"), "value": Int(3)})"}));
  ReaderOptions options = csv_options("when;timestamp\n1700000000.25;5\n");
  options.decode.time_field = "when";
  EXPECT_EQ(read_events(options),
            Lines{R"(T @1700000000250000000 {"when": Float(1700000000.25), "timestamp": Int(5)})"});
}

TEST(CsvDecoder, keeps_what_does_not_fit_its_column_and_counts_it) {
  std::string text = "i,f,s\n";
  for (int i = 0; i < 1000; ++i) text += fmt::format("{},{}.5,x\n", i, i);
  text += "7.5,8,9\nabc,true,\n,,x\n";
  auto reader = open_reader(csv_options(text));
  ASSERT_TRUE(reader.ok());
  const Lines events = read_events(**reader, 64);
  ASSERT_EQ(events.size(), 1003U);
  EXPECT_EQ(events[1000], R"(T @0 {"i": Float(7.5), "f": Float(8.0), "s": Str("9")})");
  EXPECT_EQ(events[1001], R"(T @0 {"i": Str("abc"), "f": Bool(true), "s": Null})");
  EXPECT_EQ(events[1002], R"(T @0 {"i": Null, "f": Null, "s": Str("x")})");
  EXPECT_EQ((*reader)->counts().cells_unfit, 3U);
}

TEST(CsvDecoder, tells_why_a_column_of_numbers_is_text) {
  const std::string text = "a,b,c\n5,x,\nabout 6,12,true\n7,y,maybe\n";
  const auto reader = open_reader(csv_options(text)).value();
  EXPECT_EQ(read_events(*reader, 10).size(), 3U);
  const std::vector<Finding> findings = reader->findings();
  ASSERT_EQ(findings.size(), 2U);
  EXPECT_TRUE(findings[0].text.starts_with("<text>, line 3: the value `about 6` makes `a` a string column"))
      << findings[0].text;
  EXPECT_NE(findings[0].text.find("--columns a:float"), std::string::npos);
  EXPECT_TRUE(findings[1].text.starts_with("<text>, line 4: the value `maybe` makes `c` a string column"))
      << findings[1].text;
  // NullSink reads it.
  data::Projection projection;
  projection.add_field("T", "b");
  data::EpochBuilder builder(projection);
  const auto silent = open_reader(csv_options(text)).value();
  EXPECT_TRUE(silent->read(builder, 10).ok());
  EXPECT_TRUE(silent->findings().empty());
}

TEST(CsvDecoder, tells_of_times_that_cannot_be_read) {
  struct Times {
    const char* text;
    const char* time_field;
    std::uint64_t unread;
    const char* finding;
  };
  for (const Times& entry :
       {Times{"timestamp,v\n01/03/24 08:00,1\n2024-02-30,2\n,3\n", "", 3,
              "<text>, line 2: cannot parse timestamp `01/03/24 08:00` in `timestamp`"},
        Times{"timestamp,v\n2024-01-01,1\n", "when", 1, "<text>, line 2: missing field `when`"},
        Times{"timestamp,when\n2024-01-01,\n", "when", 1, "<text>, line 2: the timestamp in `when` is empty"},
        Times{"Due,v\n01/03/2024,1\n", "", 0,
              "<text>: no event has a timestamp, so all are dated 1970-01-01; if the timestamp is in `Due`"},
        Times{"UtcTime,timestamp\n?,2024-01-01\n", "", 0, ""}, Times{"v\n1\n", "", 0, ""}}) {
    ReaderOptions options = csv_options(entry.text);
    options.decode.time_field = entry.time_field;
    const auto reader = open_reader(options).value();
    read_events(*reader, 10);
    EXPECT_EQ(reader->counts().times_unread, entry.unread) << entry.text;
    const std::vector<Finding> findings = reader->findings();
    EXPECT_EQ(findings.size(), *entry.finding == '\0' ? 0U : 1U) << entry.text;
    for (const Finding& finding : findings) EXPECT_TRUE(finding.text.starts_with(entry.finding)) << finding.text;
    options.strict = true;
    std::string error;
    read_events(**open_reader(options), 10, &error);
    EXPECT_EQ(error.empty(), entry.unread == 0) << error;
  }
}

TEST(CsvDecoder, takes_types_from_the_column_event_type) {
  EXPECT_EQ(read_events(csv_options("event_type,a\nA,1\nB,2\n,3\n")),
            (Lines{R"(A @0 {"a": Int(1)})", R"(B @0 {"a": Int(2)})", R"(T @0 {"a": Int(3)})"}));
  ReaderOptions options = csv_options("a,event_type\n1,A\n2,\n");
  options.decode.event_type.clear();
  BadRecordLog log;
  options.bad_records = &log;
  EXPECT_EQ(read_events(options), Lines{R"(A @0 {"a": Int(1)})"});
  EXPECT_EQ(log.lines, Lines{"3:17 the event_type column is empty and --event-type is not set | 2,"});
}

TEST(CsvDecoder, follows_given_types) {
  ReaderOptions options = csv_options("id,at,x\n1,2024-01-01,2\n2,1704067200,y\n");
  options.csv.column_types = {{"id", "str"}, {"at", "timestamp"}, {"x", "float"}};
  auto reader = open_reader(options);
  ASSERT_TRUE(reader.ok());
  EXPECT_EQ(read_events(**reader, 10),
            (Lines{R"(T @0 {"id": Str("1"), "at": Timestamp(1704067200000000000), "x": Float(2.0)})",
                   R"(T @0 {"id": Str("2"), "at": Timestamp(1704067200000000000), "x": Str("y")})"}));
  EXPECT_EQ((*reader)->counts().cells_unfit, 1U);
}

TEST(CsvDecoder, follows_declared_events_where_no_type_is_given) {
  ReaderOptions options = csv_options("id,zip,x,y\n1,10700,2,3\n");
  options.csv.column_types = {{"id", "float"}};
  options.csv.declared = {{"Other", {{"x", "str"}}}, {"T", {{"id", "str"}, {"zip", "str"}, {"y", "[int]"}, {"none", "int"}}}};
  EXPECT_EQ(read_events(options), Lines{R"(T @0 {"id": Float(1.0), "zip": Str("10700"), "x": Int(2), "y": Int(3)})"});
}

TEST(CsvDecoder, guesses_the_delimiter_and_reads_quotes_only_at_the_beginning_of_cells) {
  EXPECT_EQ(read_events(csv_options("a;b\n1,5;2\n")), Lines{R"(T @0 {"a": Float(1.5), "b": Int(2)})"});
  EXPECT_EQ(read_events(csv_options("a\tb\n\t2\n")), Lines{R"(T @0 {"a": Null, "b": Int(2)})"});
  EXPECT_EQ(read_events(csv_options("a|b\r\n5\" pipe|\"two\nlines\"\r\n")),
            Lines{R"(T @0 {"a": Str("5\" pipe"), "b": Str("two\nlines")})"});
  ReaderOptions options = csv_options("a,b;c\n1,2;3\n");
  options.csv.delimiter = ';';
  EXPECT_EQ(read_events(options), Lines{R"(T @0 {"a,b": Float(1.2), "c": Int(3)})"});
}

TEST(CsvDecoder, reports_bad_records_with_their_lines) {
  BadRecordLog log;
  ReaderOptions options = csv_options(
      "\xef\xbb\xbf"
      "a,b\n1,\"x\ny\"\n\n1\n1,2,3\n\"p\"q,2\n\xff,1\n4,5\n6,\"open\n7,8\n");
  options.bad_records = &log;
  EXPECT_EQ(read_events(options),
            (Lines{R"(T @0 {"a": Int(1), "b": Str("x\ny")})", R"(T @0 {"a": Int(4), "b": Str("5")})",
                   R"(T @0 {"a": Int(7), "b": Str("8")})"}));
  const std::string hint = ". Hint: write one cell for each column, and quote cells that contain the separator";
  EXPECT_EQ(log.lines, (Lines{"5:16 the record has 1 cells, but the header has 2" + hint + " | 1",
                              "6:18 the record has 3 cells, but the header has 2" + hint + " | 1,2,3",
                              "7:24 unexpected text after a closing quote | \"p\"q,2", "8:31 not valid UTF-8 | \xff,1",
                              "10:39 missing closing quote | 6,\"open"}));
}

TEST(CsvDecoder, refuses_what_it_cannot_read_at_all) {
  ReaderOptions options = csv_options("a\n1\n");
  options.csv.column_types = {{"a", "number"}};
  EXPECT_FALSE(open_reader(options).ok());
  for (const char* const text : {"a,a\n1,2\n", "\"a\"x\n1\n"}) {
    auto reader = open_reader(csv_options(text));
    ASSERT_TRUE(reader.ok());
    std::string error;
    EXPECT_TRUE(read_events(**reader, 10, &error).empty());
    EXPECT_FALSE(error.empty());
  }
  options = csv_options("a\n1\n");
  options.decode.event_type.clear();
  std::string no_type;
  EXPECT_TRUE(read_events(**open_reader(options), 10, &no_type).empty());
  EXPECT_EQ(no_type,
            "<text>: cannot infer the event type of CSV input without a file name. Hint: specify --event-type, or add "
            "an event_type column");
  options = csv_options("a\n1\n");
  options.csv.column_types = {{"b", "int"}};
  auto reader = open_reader(options);
  ASSERT_TRUE(reader.ok());
  std::string error;
  EXPECT_TRUE(read_events(**reader, 10, &error).empty());
  EXPECT_EQ(error, "<text>: the CSV has no column `b`. Hint: check the name against the header line");
}

TEST(CsvDecoder, takes_the_event_type_from_the_name_of_the_file) {
  ReaderOptions options = csv_options("a\n1\n");
  options.decode.event_type.clear();
  options.path = "/data/nyc.taxi.csv.gz";
  EXPECT_EQ(read_events(options), Lines{R"(nyc.taxi @0 {"a": Int(1)})"});
}

TEST(CsvDecoder, reads_the_same_in_chunks_and_epochs_of_any_size) {
  std::string text = "timestamp,name,value,note\r\n";
  for (int i = 0; i < 150; ++i) {
    text += fmt::format("{},\"name \"\"{}\"\"\nof two lines\",{},{}\r\n", 1700000000 + i, i, i % 7 == 0 ? "x" : "1",
                        "some longer text for a view");
    if (i % 40 == 3) text += "short\n";
    if (i % 40 == 7) text += "\"" + std::string(300, 'y') + "\n";
  }
  Lines expected, expected_bad;
  for (const std::size_t chunk_bytes : {100'000U, 1U, 2U, 3U, 17U, 64U, 1000U}) {
    for (const std::size_t positions_max : {1024U, 1U, 7U}) {
      ReaderOptions options = csv_options(text);
      options.decode.limits.line_bytes_max = 250;
      options.chunk_bytes = chunk_bytes;
      BadRecordLog log;
      options.bad_records = &log;
      const Lines events = read_events(options, positions_max);
      if (expected.empty()) {
        expected = events;
        expected_bad = log.lines;
        EXPECT_EQ(expected.size(), 150U);
        EXPECT_EQ(expected_bad.size(), 8U);
      }
      ASSERT_EQ(events, expected) << chunk_bytes << " " << positions_max;
      ASSERT_EQ(log.lines, expected_bad) << chunk_bytes << " " << positions_max;
    }
  }
}

}  // namespace
}  // namespace varpulis::codec
