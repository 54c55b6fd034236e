#include "formats/shared/message/message_format.h"

#include <gtest/gtest.h>

#include "formats/shared/message/parsed_message.h"
#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

using Lines = std::vector<std::string>;

struct Record final : MessageRecords {
  Lines lines;
  void event(std::string_view type, std::string_view time, std::string_view fields) override {
    append_parsed_members(lines.emplace_back(fmt::format("{}@{} ", type, time)), fields);
  }
  void bad(std::string_view cause, std::string_view raw) override {
    lines.push_back(fmt::format("bad: {}: {}", cause, raw));
  }
};

Lines read(std::string_view format, MessageOptions options, std::string_view payload,
           const DeclaredFields* declared = nullptr) {
  Record record;
  options.declared = declared;
  make_message_format(*testing::all_formats().find(format, FormatUse::source), options)->read(payload, record);
  return record.lines;
}

TEST(MessageFormat, tables_begin_with_names_or_have_them_elsewhere) {
  const Lines expected = {R"(@ "a": 1, "b": "x,y")", R"(@ "a": null, "b": "2")"};
  EXPECT_EQ(read("csv", {}, "a,b\n1,\"x,y\"\r\n\n,\"2\"\n"), expected);
  EXPECT_EQ(read("csv", {.columns = "a,b"}, "1,\"x,y\"\n,\"2\""), expected);
  EXPECT_EQ(read("csv", {.columns = "a,b"}, "a,b\n1,\"x,y\"\n,\"2\""), expected) << "the names again";
  EXPECT_EQ(read("csv", {.columns = "a\tb"}, "1\t"), Lines{R"(@ "a": 1, "b": null)"});
  EXPECT_EQ(read("csv", {}, "a,b"),
            Lines{"bad: the message contains only a header line; set `columns` if messages have no header: a,b"});
  EXPECT_EQ(read("csv", {.columns = "a,b"}, "1,\"x"), Lines{"bad: missing closing quote: 1,\"x"});
}

TEST(MessageFormat, a_cell_is_what_it_looks_like_unless_its_field_is_declared) {
  EXPECT_EQ(read("csv", {.columns = "a,b,c,d,e,f"}, "007,1.50,true,NA,12e4,inf"),
            Lines{R"(@ "a": "007", "b": 1.5, "c": true, "d": "NA", "e": "12e4", "f": "inf")"});
  const DeclaredFields declared{
      .event = "E", .fields = {{"a", DeclaredKind::text}, {"b", DeclaredKind::real}, {"c", DeclaredKind::text}}};
  EXPECT_EQ(read("csv", {.columns = "a,b,c"}, "7,NA,true", &declared), Lines{R"(@ "a": "7", "b": null, "c": "true")"});
  EXPECT_EQ(read("csv", {.columns = "a;b", .decimal = ','}, "1.234,5;7"), Lines{R"(@ "a": 1234.5, "b": 7)"});
}

TEST(MessageFormat, tables_name_type_and_time) {
  EXPECT_EQ(read("csv", {.columns = "timestamp,event_type,@timestamp"}, "1,T,2"),
            Lines{R"(T@2 "timestamp": 1, "@timestamp": 2)"});
}

TEST(MessageFormat, logs_have_an_event_a_line) {
  EXPECT_EQ(read("logfmt", {}, "a=1 b=\"x y\"\nnothing\n"),
            (Lines{R"(@ "a": 1, "b": "x y")", "bad: the line does not match format logfmt: nothing"}));
  EXPECT_EQ(read("lines", {}, "2026-03-02T09:00:00Z up"),
            Lines{R"(@2026-03-02T09:00:00Z "line": "2026-03-02T09:00:00Z up")"});
  EXPECT_EQ(read("lines", {}, "\xff"), Lines{"bad: not valid UTF-8: \xff"});
}

TEST(MessageFormat, what_is_sent_by_syslog_may_have_several_lines) {
  EXPECT_EQ(read("syslog", {}, "<34>su: a\n  b\n<34>su: c\n"),
            (Lines{R"(@ "app": "su", "message": "a\n  b", "severity": 2, "facility": 4)",
                   R"(@ "app": "su", "message": "c", "severity": 2, "facility": 4)"}));
}

TEST(MessageFormat, refuses_others) { EXPECT_EQ(testing::all_formats().find("evt", FormatUse::source), nullptr); }

}  // namespace
}  // namespace varpulis::codec
