// Tables without a header, row names, and texts that are not tables.
#include <gtest/gtest.h>

#include "formats/testing/outcome.h"

namespace varpulis::codec {
namespace {

using testing::input_named;
using testing::outcome_of;
using Lines = std::vector<std::string>;

testing::Outcome table(std::string text) { return outcome_of(input_named("a.csv", std::move(text))); }

TEST(CsvHeader, is_missing_if_the_first_row_has_the_types_of_the_others) {
  const testing::Outcome outcome = table("pump,1.5\npump,1.5\nfan,2.5\n");
  EXPECT_EQ(outcome.events, (Lines{R"(T @0 {"column1": Str("pump"), "column2": Float(1.5)})",
                                   R"(T @0 {"column1": Str("pump"), "column2": Float(1.5)})",
                                   R"(T @0 {"column1": Str("fan"), "column2": Float(2.5)})"}));
  EXPECT_TRUE(outcome.says(
      "note: a.csv: the CSV has no header, so its columns are named column1 to column2. Use --column-names"));
  for (const char* const text :
       {"ada,30\nbob,25\n", "1,2,3\n4,5,6\n", "0,0\n0,1\n", "a,true\nb,false\n", "\ufeff7,a\r\n9,b\r\n", "1.5\n2.5\n",
        "$5.50,a\n$6.50,b\n", "10.0.0.1,GET\n10.0.0.2,PUT\n",
        "2026-03-02 09:00:00,unavailable\n2026-03-02 09:01:00,5\n", "2024,7\n2025,9\n", "# export\na,1.5\nb,2.5\n"})
    EXPECT_EQ(table(text).events.size(), 2U) << text;
  EXPECT_EQ(table("a;71,5\nb;72,5\n").events.front(), R"(T @0 {"column1": Str("a"), "column2": Float(71.5)})");
}

TEST(CsvHeader, may_have_brackets_in_a_file_without_extension) {
  for (const char* const text :
       {"Datum;Öl (°C)\nMo;71\n", "day,oil(C)\nMo,71\n", "day\toil {C}\nMo\t71\n", "Öl (°C);Datum\n71;Mo\n",
        "\"oil (C)\",\"day\"\n71,Mo\n", "oil (C),air (C)\n71,20\n"}) {
    ASSERT_EQ(table(text).events.size(), 1U) << text;
    EXPECT_EQ(outcome_of(input_named("export.txt", text)).events, table(text).events) << text;
  }
  for (const char* const text : {"Tick(1, 2)\n", "Tick {a: \"),\", b: [1, 2]};\n", "Tick\t{a: 1}\n"})
    EXPECT_TRUE(outcome_of(input_named("export.txt", text)).events.at(0).starts_with("Tick @0")) << text;
}

TEST(CsvHeader, may_consist_of_numbers_and_dates) {
  for (const char* const text :
       {"country,2024,2025\nDE,1,2\n", "0,1,2\n5,6,7\n", ",0,1\n0,0.5,0.7\n", "name,1,2,3\nada,5,6,7\n",
        "id,0.5,0.9\n1,2.5,3.5\n", "country,2026-03-01,2026-03-02\nDE,1,2\n", "name,town\nada,Bonn\n"})
    EXPECT_EQ(table(text).events.size(), 1U) << text;
  ReaderOptions options = input_named("a.csv", "sample,400.5\nleaf,0.25\n");
  options.decode.names_read = {"sample"};
  EXPECT_EQ(outcome_of(options).events.size(), 1U);
  options.decode.names_read = {};
  options.csv.header_line = 1;
  EXPECT_EQ(outcome_of(options).events.size(), 1U);
}

TEST(CsvHeader, names_come_from_the_option_then_from_the_declaration) {
  ReaderOptions options = input_named("a.csv", "007,1\n008,2\n");
  options.csv.declared = {{"Other", {{"x", "int"}, {"y", "int"}}}, {"T", {{"id", "str"}, {"v", "float"}}}};
  testing::Outcome outcome = outcome_of(options);
  EXPECT_EQ(outcome.events.front(), R"(T @0 {"id": Str("007"), "v": Float(1.0)})");
  EXPECT_TRUE(outcome.says("the fields of event T, in the declared order"));
  options.csv.column_names = {"a", "b"};
  outcome = outcome_of(options);
  EXPECT_EQ(outcome.events.front(), R"(T @0 {"a": Str("007"), "b": Int(1)})");
  EXPECT_EQ(outcome.said, "");
  options.csv.column_names = {"a"};
  outcome = outcome_of(options);
  EXPECT_EQ(outcome.events.front(), R"(T @0 {"a": Str("007"), "column2": Int(1)})");
  EXPECT_TRUE(outcome.says("warning: a.csv: the CSV has 2 columns, but --column-names lists 1"));
}

TEST(CsvHeader, given_names_imply_no_header_unless_there_clearly_is_one) {
  ReaderOptions options = input_named("-", "ada,Bonn\nbob,Ulm\n");
  options.csv.column_names = {"name", "town"};
  EXPECT_EQ(outcome_of(options).events.size(), 2U);
  for (const char* const text : {"name,town\nada,7\n", "Name,Ort\nada,7\n"}) {
    options.text = text;
    const testing::Outcome outcome = outcome_of(options);
    EXPECT_EQ(outcome.events, Lines{R"(T @0 {"name": Str("ada"), "town": Int(7)})"});
    EXPECT_TRUE(outcome.says("--column-names replaces the names in the CSV header"));
  }
}

TEST(CsvHeader, that_is_one_cell_short_has_row_names_in_front) {
  const testing::Outcome outcome = table("\"v\",\"w\"\n\"r1\",1,2\n\"r2\",3,4\n");
  EXPECT_EQ(outcome.events.back(), R"(T @0 {"column_1": Str("r2"), "v": Int(3), "w": Int(4)})");
  EXPECT_TRUE(outcome.says("row name"));
  EXPECT_EQ(table("v,w\n1,2,\n3,4,\n").events.back(), R"(T @0 {"v": Int(3), "w": Int(4)})");
  EXPECT_EQ(table("v,w\n1,2\n3,4,5\n").bad.size(), 1U);
  EXPECT_EQ(table("v\n71,5\n72,5\n").bad.size(), 2U);
}

TEST(CsvHeader, is_judged_alike_in_any_chunks_and_after_a_restart) {
  for (const char* const text : {"a,1.5\nb,2.5\nc,3.5\n", "id,v\nr1,a,1.5\nr2,b,2.5\nr3,c,3.5\n"}) {
    ReaderOptions options = input_named("a.csv", text);
    options.csv.declared = {{"T", {{"id", "str"}, {"v", "float"}}}};
    const Lines all = outcome_of(options).events;
    ASSERT_EQ(all.size(), 3U);
    options.chunk_bytes = 3;
    EXPECT_EQ(outcome_of(options).events, all);
    EXPECT_EQ(outcome_of(options, {.from = outcome_of(options, {.events_max = 1}).places}).events,
              Lines(all.begin() + 1, all.end()));
  }
}

TEST(CsvHeader, remains_the_first_row_in_an_input_that_a_release_began) {
  const ReaderOptions options = input_named("a.csv", "a,1.5\nb,2.5\nc,3.5\n");
  EXPECT_EQ(outcome_of(options, {.from = testing::released_place(options, 1)}).events,
            Lines{R"(T @0 {"a": Str("c"), "1.5": Float(3.5)})"});
}

TEST(ForeignText, is_not_confused_with_tables_and_logs) {
  for (const char* const text : {"<TICKER>,<CLOSE>\nIBM,1.5\n", "<DATE>\t<CLOSE>\n2026-03-02\t1.5\n",
                                 "<34>Mar  2 09:00:01 box su: failed\n", "ERROR code=5\n", "#Fields: v\nT {v: 1}\n"}) {
    const testing::Outcome outcome = outcome_of(input_named("a.txt", text));
    EXPECT_EQ(outcome.error, "") << text;
    EXPECT_EQ(outcome.events.size(), 1U) << text;
  }
}

TEST(ForeignText, is_still_read_where_a_release_began_it) {
  const ReaderOptions options = input_named("a.log", "#Fields: date time v\n2026-03-02 09:00:00 1\n");
  for (const bool sorts : {false, true}) {
    const testing::Outcome outcome =
        outcome_of(options, {.sorts = sorts, .from = testing::released_place(options, 1, "3:log5:found")});
    EXPECT_EQ(outcome.error, "");
    EXPECT_EQ(outcome.events.size(), 1U);
  }
}

TEST(UnstructuredText, is_a_log_of_lines) {
  for (const char* const text :
       {"starting up\nlistening on port 80\nready, at last\n", "Hello, world\nno comma here\nnor here\n",
        "Starting server (pid 7)\nlistening now\nstopped by user\n"}) {
    const testing::Outcome outcome = outcome_of(input_named("a.txt", text));
    ASSERT_EQ(outcome.events.size(), 3U) << text;
    EXPECT_TRUE(outcome.events.front().starts_with(R"(T @0 {"line": )"));
    EXPECT_TRUE(outcome.says("note: a.txt: the input has no consistent separator"));
  }
}

TEST(UnstructuredText, does_not_include_single_columns_and_untidy_tables) {
  for (const char* const text : {"value\n1\n2\n", "Temp C\n1.5\n2.5\n", "name\nada\nbob\n",
                                 "Report of March\nby the office\nall sites\n\nsite;v\na;1\nb;2\n",
                                 "note,v\n\"two\nlines\",1\n\"and\nthree\nmore\",2\n"}) {
    const testing::Outcome outcome = outcome_of(input_named("a.txt", text));
    EXPECT_EQ(outcome.events.size(), 2U) << text;
    EXPECT_FALSE(outcome.says("separator")) << text;
  }
  ReaderOptions options = input_named("a.txt", "alpha\nbeta\n");
  options.decode.names_read = {"line"};
  EXPECT_EQ(outcome_of(options).events.size(), 2U);
}

}  // namespace
}  // namespace varpulis::codec
