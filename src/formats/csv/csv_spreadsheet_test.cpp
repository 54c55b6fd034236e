// CSV as people, spreadsheets and other programs save it.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "formats/csv/csv_decoder.h"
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

struct Read {
  Lines events, bad, findings;
  std::string error;
};

Read read(const ReaderOptions& given) {
  ReaderOptions options = given;
  Read result;
  BadRecordLog log;
  options.bad_records = &log;
  const auto reader = open_reader(options);
  if (!reader) {
    result.error = reader.error().message();
    return result;
  }
  result.events = read_events(**reader, 7, &result.error);
  result.bad = log.lines;
  for (const Finding& finding : (*reader)->findings()) result.findings.push_back(finding.text);
  return result;
}

/// The values of the column `v`, one an event.
Lines values(const ReaderOptions& options) {
  Lines found;
  for (const std::string& event : read(options).events) {
    const std::size_t begin = event.find("\"v\": ") + 5;
    found.push_back(event.substr(begin, event.size() - begin - 1));
  }
  return found;
}

TEST(CsvSpreadsheet, takes_words_for_no_value_in_columns_of_numbers_alone) {
  for (const char* const word : {"", "NA", "N/A", "n/a", "null", "NULL", "NaN", "-", "\u2013", "\"\""}) {
    const std::string cell = word;
    EXPECT_EQ(values(csv_options("w,v\nx,1.5\nx," + cell + "\nx,2\n")), (Lines{"Float(1.5)", "Null", "Float(2.0)"})) << word;
    EXPECT_EQ(values(csv_options("w,v\nx,true\nx," + cell + "\n")), (Lines{"Bool(true)", "Null"})) << word;
  }
  EXPECT_EQ(values(csv_options("w,v\nx,DE\nx,NA\nx,-\nx,\n")), (Lines{"Str(\"DE\")", "Str(\"NA\")", "Str(\"-\")", "Null"}));
  EXPECT_EQ(values(csv_options("w,v\nx,NA\n")), Lines{"Str(\"NA\")"});
}

TEST(CsvSpreadsheet, leaves_names_that_look_like_numbers) {
  EXPECT_EQ(values(csv_options("w,v\nx,12345678901234567890\nx,12345678901234567891\n")),
            (Lines{"Str(\"12345678901234567890\")", "Str(\"12345678901234567891\")"}));
  EXPECT_EQ(values(csv_options("w,v\nx,007\nx,8\n")), (Lines{"Str(\"007\")", "Str(\"8\")"}));
  EXPECT_EQ(values(csv_options("w,v\nx,12e4\nx,77e2\n")), (Lines{"Str(\"12e4\")", "Str(\"77e2\")"}));
  EXPECT_EQ(values(csv_options("w,v\nx,1e4\nx,2.5\nx,1e-3\n")), (Lines{"Float(10000.0)", "Float(2.5)", "Float(0.001)"}));
  EXPECT_EQ(values(csv_options("w;v\nx;192.168.100.200\n")), Lines{"Str(\"192.168.100.200\")"});
  EXPECT_EQ(values(csv_options("w;v\nx;555 123 456\n")), Lines{"Str(\"555 123 456\")"});
}

TEST(CsvSpreadsheet, reads_numbers_as_they_are_written_elsewhere) {
  EXPECT_EQ(values(csv_options("w;v\nx;71,5\nx;-3,25\nx;1250\nx;95,125\n")),
            (Lines{"Float(71.5)", "Float(-3.25)", "Float(1250.0)", "Float(95.125)"}));
  EXPECT_EQ(values(csv_options("w;v\nx;1.234,5\nx;\u22121.234.567\n")), (Lines{"Float(1234.5)", "Float(-1234567.0)"}));
  EXPECT_EQ(values(csv_options("w;v\nx;1\u00a0234,5\nx;12 345,75\n")), (Lines{"Float(1234.5)", "Float(12345.75)"}));
  EXPECT_EQ(values(csv_options("w,v\nx,\"1,234.5\"\nx,7\nx,\"1,234\"\n")), (Lines{"Float(1234.5)", "Float(7.0)", "Float(1234.0)"}));
  EXPECT_EQ(values(csv_options("w,v\nx,\"71,5\"\n")), Lines{"Float(71.5)"});
  ReaderOptions options = csv_options("w,v\nx,\"71,5\"\n");
  options.csv.decimal = DecimalMark::comma;
  EXPECT_EQ(values(options), Lines{"Float(71.5)"});
}

TEST(CsvSpreadsheet, says_where_it_cannot_tell_what_a_comma_is) {
  ReaderOptions options = csv_options("w;v\nx;1,234\nx;5,678\n");
  EXPECT_EQ(values(options), (Lines{"Float(1.234)", "Float(5.678)"}));
  const Lines findings = read(options).findings;
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_TRUE(findings[0].starts_with("<text>, line 2: `1,234` in column `v` could mean 1234 or 1.234; assuming 1.234"))
      << findings[0];
  EXPECT_NE(findings[0].find("--decimal comma or --decimal point"), std::string::npos);
  options.csv.decimal = DecimalMark::point;
  EXPECT_EQ(values(options), (Lines{"Int(1234)", "Int(5678)"}));
  EXPECT_TRUE(read(options).findings.empty());
  options.csv.decimal = DecimalMark::comma;
  EXPECT_EQ(values(options), (Lines{"Float(1.234)", "Float(5.678)"}));
  EXPECT_TRUE(read(options).findings.empty());
  // The rest of the column tells.
  EXPECT_EQ(values(csv_options("w;v\nx;1,234\nx;0,5\n")), (Lines{"Float(1.234)", "Float(0.5)"}));
  EXPECT_TRUE(read(csv_options("w;v\nx;1,234\nx;0,5\n")).findings.empty());
  // What programs write is taken as they mean it, without a question where no comma is near.
  for (const char* const text : {"w,v\nx,1.234\n", "w\tv\nx\t1.234\n", "w;v\n0.5;1.234\n", "w;v\nx;1.234\nx;1.5\n"}) {
    EXPECT_EQ(values(csv_options(text))[0], "Float(1.234)") << text;
    EXPECT_TRUE(read(csv_options(text)).findings.empty()) << text;
  }
  EXPECT_EQ(values(csv_options("w;v\nx;1.234\n")), Lines{"Float(1.234)"});
  EXPECT_EQ(read(csv_options("w;v\nx;1.234\n")).findings.size(), 1U);
  EXPECT_EQ(values(csv_options("w;v\n0,5;1.234\n")), Lines{"Int(1234)"});
  EXPECT_EQ(read(csv_options("w;v\n0,5;1.234\n")).findings.size(), 1U);
}

TEST(CsvSpreadsheet, lets_the_first_value_decide_where_the_sample_has_none) {
  std::string text = "w,v\n";
  for (int i = 0; i < 1000; ++i) text += "x,\n";
  text += "x,2\nx,3.5\nx,NA\nx,about 4\n";
  const auto reader = open_reader(csv_options(text)).value();
  const Lines events = read_events(*reader, 100);
  ASSERT_EQ(events.size(), 1004U);
  EXPECT_EQ(events[1000], R"(T @0 {"w": Str("x"), "v": Int(2)})");
  EXPECT_EQ(events[1001], R"(T @0 {"w": Str("x"), "v": Float(3.5)})");
  EXPECT_EQ(events[1002], R"(T @0 {"w": Str("x"), "v": Null})");
  EXPECT_EQ(events[1003], R"(T @0 {"w": Str("x"), "v": Str("about 4")})");
  EXPECT_EQ(reader->counts().cells_unfit, 2U);
}

TEST(CsvSpreadsheet, passes_over_what_stands_above_the_table) {
  const Lines expected{R"(T @0 {"a": Int(1), "b": Str("x")})", R"(T @0 {"a": Int(2), "b": Str("y")})"};
  struct Above {
    const char* text;
    int header_line;
    char delimiter;
  };
  for (const Above& above : {Above{"", 1, ','}, Above{"sep=;\n", 2, ';'}, Above{"\"sep=,\"\n", 2, ','}, Above{"Report,\n,\n", 3, ','},
                             Above{"Report of March\n\n", 3, ';'}, Above{"# Exported: 2026\n# Source: us, them\n", 3, '\t'},
                             Above{"\n\n", 3, '|'}, Above{"```csv\n", 2, ','}}) {
    std::string table = "a,b\n1,x\n2,y\n";
    std::ranges::replace(table, ',', above.delimiter);
    const Read found = read(csv_options(above.text + table));
    EXPECT_EQ(found.events, expected) << above.text;
    EXPECT_TRUE(found.bad.empty()) << above.text;
    const bool is_told = std::string_view(above.text).find_first_not_of('\n') != std::string_view::npos;
    ASSERT_EQ(found.findings.size(), is_told ? 1U : 0U) << above.text;
    if (is_told) {
      EXPECT_TRUE(
          found.findings[0].starts_with(fmt::format("<text>: using line {} as the header and", above.header_line)))
          << found.findings[0];
    }
  }
}

TEST(CsvSpreadsheet, passes_over_a_header_over_the_header) {
  const Read of = read(csv_options("Place,,Values\nw,x,v\na,b,1\na,b,2\n"));
  EXPECT_EQ(of.events.size(), 2U);
  ASSERT_EQ(of.findings.size(), 1U);
  EXPECT_NE(of.findings[0].find("using line 2 as the header"), std::string::npos) << of.findings[0];
  EXPECT_EQ(values(csv_options("Place,,Values\nw,x,v\na,b,1\na,b,2\n")), (Lines{"Int(1)", "Int(2)"}));
  EXPECT_EQ(values(csv_options("Place,Values\ntime,v\n2026-03-02T09:00:00Z,1\n2026-03-02T09:01:00Z,2\n")), (Lines{"Int(1)", "Int(2)"}));
  // Without values below, the first line may as well be the header.
  EXPECT_EQ(read(csv_options("w,,v\na,b,c\nd,e,f\n")).events.size(), 2U);
}

TEST(CsvSpreadsheet, takes_units_for_no_event) {
  const std::string with_units = "timestamp,w,v\n,,\u00b0C\n2026-03-02T09:00:00Z,a,1.5\n2026-03-02T09:01:00Z,b,2.5\n";
  EXPECT_EQ(values(csv_options(with_units)), (Lines{"Float(1.5)", "Float(2.5)"}));
  const Read of = read(csv_options(with_units));
  ASSERT_EQ(of.findings.size(), 1U);
  EXPECT_NE(of.findings[0].find("skipping line 2, which contains column units"), std::string::npos) << of.findings[0];
  // A reading that is not known is an event, and so is a row with a word where the others have words.
  EXPECT_EQ(read(csv_options("v,u\nNA,NA\n1,2\n3,4\n")).events.size(), 3U);
  EXPECT_EQ(read(csv_options("w,v\na,\nb,2\nc,3\n")).events.size(), 3U);
}

TEST(CsvSpreadsheet, takes_the_line_of_the_header_from_the_user) {
  ReaderOptions options = csv_options("x,y,z\nold,names,\na,b,c\n1,2,3\n");
  options.csv.header_line = 3;
  const Read found = read(options);
  EXPECT_EQ(found.events, Lines{R"(T @0 {"a": Int(1), "b": Int(2), "c": Int(3)})"});
  EXPECT_TRUE(found.findings.empty());
}

TEST(CsvSpreadsheet, keeps_the_first_line_as_header_where_it_may_be_one) {
  EXPECT_EQ(read(csv_options("#id,name\n1,x\n")).events, Lines{R"(T @0 {"#id": Int(1), "name": Str("x")})"});
  EXPECT_EQ(read(csv_options("name\nx\ny\n")).events, (Lines{R"(T @0 {"name": Str("x")})", R"(T @0 {"name": Str("y")})"}));
  EXPECT_EQ(read(csv_options("name\nDoe, Jane\nRoe, Max\n")).bad.size(), 2U);
  EXPECT_EQ(read(csv_options("a,b,c\nshort\n1,2,3\n4,5,6\n")).events.size(), 2U);
}

TEST(CsvSpreadsheet, reads_annotated_tables_of_databases) {
  const std::string influx =
      "#group,false,false,true,true\n#datatype,string,long,double,string\n#default,_result,,,\n"
      ",result,table,_value,host\n,,0,42.5,007\n,,0,97,8\n";
  const Lines expected{R"(T @0 {"result": Null, "table": Int(0), "_value": Float(42.5), "host": Str("007")})",
                       R"(T @0 {"result": Null, "table": Int(0), "_value": Float(97.0), "host": Str("8")})"};
  EXPECT_EQ(read(csv_options(influx)).events, expected);
  const Read twice = read(csv_options(influx + "\n" + influx));
  EXPECT_EQ(twice.events.size(), 4U);
  EXPECT_TRUE(twice.bad.empty());
  const Read other = read(csv_options(influx + "\n#group,false\n,other,names,_value,host\n,,0,1,2\n"));
  EXPECT_EQ(other.events.size(), 2U);
  EXPECT_EQ(other.error,
            "<text>, line 9: a second table with different columns starts here. Hint: move it to a separate file");
}

TEST(CsvSpreadsheet, reads_logs_of_zeek) {
  ReaderOptions options = csv_options(
      "#separator \\x09\n#set_separator\t,\n#empty_field\t(empty)\n#unset_field\t-\n#path\tconn\n#fields\tid\thost\tn\n"
      "#types\tstring\taddr\tcount\n1\t10.0.0.1\t5\n2\t-\t-\n#close\t2026-03-02-09-00-00\n");
  options.format = nullptr;
  const Read found = read(options);
  EXPECT_EQ(found.events, (Lines{R"(T @0 {"id": Str("1"), "host": Str("10.0.0.1"), "n": Int(5)})",
                                 R"(T @0 {"id": Str("2"), "host": Null, "n": Null})"}));
  EXPECT_TRUE(found.bad.empty());
}

TEST(CsvSpreadsheet, passes_over_headers_and_delimiters_between_records) {
  const Read found = read(csv_options("a,b\n1,2\na,b\n,\n , \n3,4\n,,\n"));
  EXPECT_EQ(found.events, (Lines{R"(T @0 {"a": Int(1), "b": Int(2)})", R"(T @0 {"a": Int(3), "b": Int(4)})"}));
  EXPECT_TRUE(found.bad.empty());
}

TEST(CsvSpreadsheet, takes_delimiters_at_the_ends_of_lines) {
  const Lines expected{R"(T @0 {"a": Int(1), "b": Int(2)})"};
  for (const char* const text : {"a,b,\n1,2,\n", "a,b\n1,2,\n", "a,b,\n1,2\n", "a,b,,\n1,2,,\n"})
    EXPECT_EQ(read(csv_options(text)).events, expected) << text;
  EXPECT_EQ(read(csv_options("a,b,\n1,2,3\n")).events, Lines{R"(T @0 {"a": Int(1), "b": Int(2), "column_3": Int(3)})"});
}

TEST(CsvSpreadsheet, takes_a_record_for_bad_that_has_a_word_for_its_time) {
  const std::string rows = "timestamp,v\n2026-03-02,1\nTotal,1\n";
  for (const bool is_declared : {false, true}) {
    ReaderOptions options = csv_options(rows);
    if (is_declared) options.csv.column_types = {{"timestamp", "str"}, {"v", "int"}};
    const Read found = read(options);
    EXPECT_EQ(found.events.size(), 1U);
    EXPECT_EQ(found.bad, Lines{"3:25 invalid timestamp `Total` in column `timestamp` | Total,1"});
  }
  // Where the times cannot be read, all events stay.
  EXPECT_EQ(read(csv_options("timestamp,v\nmorning,1\nevening,1\n")).events.size(), 2U);
}

TEST(CsvSpreadsheet, reads_windows_1252_and_says_so) {
  const Read found = read(csv_options("place,v\nplain,1\nZ\xfcrich \x80,2\n"));
  EXPECT_EQ(found.events, (Lines{R"(T @0 {"place": Str("plain"), "v": Int(1)})",
                                 "T @0 {\"place\": Str(\"Z\u00fcrich \u20ac\"), \"v\": Int(2)}"}));
  ASSERT_EQ(found.findings.size(), 1U);
  EXPECT_TRUE(
      found.findings[0].starts_with("<text>, line 3: `Z\u00fcrich` is not valid UTF-8 and is read as Windows-1252"))
      << found.findings[0];
  // Programs that write to one file may not agree.
  EXPECT_EQ(read(csv_options("place,v\nZ\xfcrich \u00fc,2\n")).events,
            Lines{"T @0 {\"place\": Str(\"Z\u00fcrich \u00fc\"), \"v\": Int(2)}"});
  // A stray byte in a text that is UTF-8 is damage.
  EXPECT_EQ(read(csv_options("place,v\n\u00fc,1\nZ\xfcrich,2\n")).bad, Lines{"3:13 not valid UTF-8 | Z\xfcrich,2"});
}

TEST(CsvSpreadsheet, takes_the_encoding_from_the_user) {
  ReaderOptions options = csv_options("p,v\n\x83\x65\x83\x58,1\n");
  options.encoding = "shift_jis";
  EXPECT_EQ(read(options).events, Lines{"T @0 {\"p\": Str(\"\u30c6\u30b9\"), \"v\": Int(1)}"});
  options = csv_options("p,v\n\xc3\xbc,1\n");
  options.encoding = "Windows-1252";
  EXPECT_EQ(read(options).events, Lines{"T @0 {\"p\": Str(\"\u00c3\u00bc\"), \"v\": Int(1)}"});
  options = csv_options("p,v\n\xfc,1\n");
  options.encoding = "utf-8";
  EXPECT_EQ(read(options).bad, Lines{"2:4 not valid UTF-8 | \xfc,1"});
  options.encoding = "klingon";
  EXPECT_TRUE(read(options).error.starts_with("unknown encoding `klingon`")) << read(options).error;
}

TEST(CsvSpreadsheet, takes_texts_out_of_formulas) {
  EXPECT_EQ(values(csv_options("w,v\nx,=\"007\"\nx,\"=\"\"01\"\"\"\nx,=\"\"\nx,=1+1\n")),
            (Lines{"Str(\"007\")", "Str(\"01\")", "Str(\"\")", "Str(\"=1+1\")"}));
}

TEST(CsvSpreadsheet, says_when_there_are_no_names) {
  const auto finding = [](const char* text) {
    ReaderOptions options = csv_options(text);
    options.csv.header_line = 1;  // else a first row of values is data (csv_header_test.cpp)
    const Lines findings = read(options).findings;
    return findings.empty() ? std::string() : findings[0];
  };
  EXPECT_TRUE(
      finding("T-01,1.5\nT-02,2.5\n").starts_with("<text>, line 1: `1.5` looks like data but is used as a column name"))
      << finding("T-01,1.5\nT-02,2.5\n");
  EXPECT_TRUE(finding("2026-03-02T09:00:00Z,5\n2026-03-02T09:01:00Z,5\n")
                  .starts_with("<text>, line 1: `2026-03-02T09:00:00Z` looks like data"));
  EXPECT_TRUE(finding("\"a,b\"\n\"1,2\"\n").starts_with("<text>, line 1: the CSV has only one column, `a,b`"));
  EXPECT_EQ(finding("country,2024,2025\nDE,1,2\n"), "");
}

TEST(CsvSpreadsheet, says_what_to_do_with_files_that_are_no_texts) {
  EXPECT_EQ(read(csv_options(std::string("PK\x03\x04\x14\0\0\0\0\0[Content_Types].xml ... xl/workbook.xml", 50))).error,
            "an Excel workbook cannot be read as text while reading <text>. Hint: use the format xlsx");
}

TEST(CsvSpreadsheet, judges_by_what_is_there_when_the_input_pauses) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  ReaderOptions options;
  options.path = fmt::format("/proc/self/fd/{}", ends[0]);
  options.format = &csv_format();
  options.decode.event_type = "T";
  options.idle_wait_ms = 0;
  const auto send = [&ends](std::string_view text) {
    ASSERT_EQ(::write(ends[1], text.data(), text.size()), static_cast<ssize_t>(text.size()));
  };
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  const auto read_some = [&](EventReader& reader) {
    EXPECT_TRUE(reader.read(builder, 100).ok());
    Lines events;
    testing::append_events(builder.finish(), events);
    return events;
  };
  send("v,w\n");
  const auto reader = open_reader(options).value();
  EXPECT_EQ(read_some(*reader), Lines{});
  send("1,x\n");
  EXPECT_EQ(read_some(*reader), Lines{R"(T @0 {"v": Int(1), "w": Str("x")})"});
  send("a,2\n");
  EXPECT_EQ(read_some(*reader), Lines{R"(T @0 {"v": Str("a"), "w": Str("2")})"});
  EXPECT_EQ(reader->counts().cells_unfit, 1U);
  // A later run that gets all at once goes by the same verdict.
  ReaderOptions again = csv_options("v,w\n1,x\na,2\n3,4\n");
  const auto resumed = open_reader(again).value();
  Resumption resumption;
  EXPECT_TRUE(*resumed->resume(reader->places(), resumption));
  EXPECT_EQ(resumption.passed_over, 2U);
  EXPECT_EQ(read_events(*resumed, 100), Lines{R"(T @0 {"v": Int(3), "w": Str("4")})"});
  ::close(ends[0]);
  ::close(ends[1]);
}

TEST(CsvSpreadsheet, counts_on_as_release_0_1_did_where_that_began) {
  // It took the second header and the total for events, and the line in Windows-1252 for none.
  const std::string text = "timestamp,v\n2026-03-02,1\ntimestamp,v\nTotal,1\n2026-03-03,\xfc\n2026-03-04,5\n";
  const auto rest = [&text](InputPlace place) {
    const auto reader = open_reader(csv_options(text)).value();
    place.front = text.substr(0, 30);
    Resumption resumption;
    EXPECT_TRUE(*reader->resume({place}, resumption));
    EXPECT_EQ(resumption.passed_over, place.events);
    const std::size_t events = read_events(*reader, 100).size();
    return std::pair(events, reader->places().front());
  };
  const auto [events, place] = rest({.events = 3});
  EXPECT_EQ(events, 1U);
  EXPECT_EQ(place.events, 4U);
  EXPECT_EQ(rest(place).first, 0U);  // the next checkpoint still knows
  const auto reader = open_reader(csv_options(text)).value();
  EXPECT_EQ(read_events(*reader, 100).size(), 3U);
  EXPECT_EQ(rest(reader->places().front()).first, 0U);
}

}  // namespace
}  // namespace varpulis::codec
