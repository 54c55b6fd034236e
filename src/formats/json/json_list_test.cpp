#include "formats/json/json_list.h"

#include <gtest/gtest.h>

#include "formats/testing/read_all.h"
#include "input/ordering.h"

namespace varpulis::codec {
namespace {

using testing::read_events;
using testing::text_options;
using Events = std::vector<std::string>;

ReaderOptions document(std::string text, std::string records = {}) {
  ReaderOptions options = text_options(std::move(text));
  options.path = "test.json";
  options.decode.event_type = "T";
  options.records = std::move(records);
  return options;
}

const Events two = {R"(T @0 {"v": Int(1)})", R"(T @0 {"v": Int(2)})"};

TEST(JsonList, the_only_list_of_a_document_holds_its_events) {
  EXPECT_EQ(read_events(document(R"({"count": 2, "Records": [{"v": 1}, {"v": 2}]})")), two);
  EXPECT_EQ(read_events(document("{\n  \"Records\": [\n    {\"v\": 1},\n    {\n \"v\": 2}\n  ],\n  \"next\": null\n}\n")), two);
  EXPECT_EQ(read_events(document(R"({"Records": []})")).size(), 1U);
  EXPECT_EQ(read_events(document(R"({"Records": [{"v": 1}], "more": {"a": 1}})")).size(), 1U);
  EXPECT_EQ(read_events(document("{\"Records\": [{\"v\": 1}]}\n{\"Records\": [{\"v\": 2}]}\n")).size(), 2U);
}

TEST(JsonList, a_list_that_the_program_reads_stays_a_field) {
  ReaderOptions options = document(R"({"Records": [{"v": 1}, {"v": 2}]})");
  options.decode.names_read = {"Records"};
  EXPECT_EQ(read_events(options).size(), 1U);
  options = document(R"({"type": "Order", "items": [{"v": 1}, {"v": 2}]})");
  EXPECT_EQ(read_events(options).size(), 2U);
  options.decode.names_read = {"Order"};
  EXPECT_EQ(read_events(options).size(), 1U);
  options = document(R"({"items": [{"v": 1}, {"v": 2}]})");
  options.path = "test.jsonl";
  EXPECT_EQ(read_events(options).size(), 1U);
}

TEST(JsonList, lists_in_lists_with_the_members_around_them) {
  const std::string text = "{\"r\": [{\"name\": \"shop\", \"s\": [{\"scope\": 1, \"l\": [{\"v\": 1}]}, {\"scope\": 2, \"l\": [{}]}]}]}\n"
                           "{\"r\": [{\"name\": \"mail\", \"s\": [{\"l\": [{\"v\": 2}]}]}]}\n";
  ReaderOptions options = document(text, "r[].s[].l[]");
  EXPECT_EQ(read_events(options), (Events{R"(T @0 {"v": Int(1)})", "T @0 {}", R"(T @0 {"v": Int(2)})"}));
  options.decode.reads_parent = true;
  const Events with_parents = {R"(T @0 {"_parent": {"name": Str("shop"), "scope": Int(1)}, "v": Int(1)})",
                               R"(T @0 {"_parent": {"name": Str("shop"), "scope": Int(2)}})",
                               R"(T @0 {"_parent": {"name": Str("mail")}, "v": Int(2)})"};
  EXPECT_EQ(read_events(options), with_parents);
  options.chunk_bytes = 32;
  EXPECT_EQ(read_events(options, 1), with_parents);
  auto ordered = open_ordered_reader(options);
  ASSERT_TRUE(ordered);
  EXPECT_EQ(read_events(**ordered, 2), with_parents);
}

TEST(JsonList, what_is_no_record_is_reported) {
  testing::BadRecordLog log;
  ReaderOptions options = document("{\"r\": [{\"v\": 1},\n 5,\n {\"v\": 2}]}\n{\"s\": 1}\nword\n{\"r\": [{\"v\": 3}, {\"v\": ", "r");
  options.bad_records = &log;
  EXPECT_EQ(read_events(options), (Events{two[0], two[1], R"(T @0 {"v": Int(3)})"}));
  ASSERT_EQ(log.lines.size(), 4U);
  EXPECT_EQ(log.lines[0], "2:18 not a JSON object | 5");
  EXPECT_EQ(log.lines[1].substr(0, 41), "4:33 the document has no array `r` | {\"s\"");
  EXPECT_EQ(log.lines[2], "5:42 not a JSON object | word");
  EXPECT_EQ(log.lines[3].substr(0, 5), "6:64 ");
}

TEST(JsonList, times_of_the_records_count) {
  ReaderOptions options = document(R"({"Records": [{"t": "1/2/2026", "v": 1}, {"t": "13/2/2026", "v": 2}]})", "Records");
  options.decode.time_field = "t";
  const std::string day = std::to_string(parse_time("2026-02-01")->ns);
  EXPECT_EQ(read_events(options)[0].substr(0, 4 + day.size()), "T @" + day + " ");
}

TEST(EventStream, data_are_events_and_other_lines_are_passed_over) {
  testing::BadRecordLog log;
  ReaderOptions options = text_options(":ok\n\nevent: message\nid: [{\"topic\":\"a\",\"partition\":0}]\ndata: {\"v\": 1}\n\nretry: 5\nid: 7\ndata:{\"v\": 2}\n");
  options.decode.event_type = "T";
  options.bad_records = &log;
  EXPECT_EQ(read_events(options), two);
  EXPECT_EQ(log.lines, Events{});
  options.text = ":ID,name:text\n1,ada\n";
  EXPECT_EQ(read_events(options).size(), 1U) << "a header of CSV";
}

}  // namespace
}  // namespace varpulis::codec
