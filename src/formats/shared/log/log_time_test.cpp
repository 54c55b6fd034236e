#include "codec/log_time.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "formats/testing/found_in.h"

namespace varpulis::codec {
namespace {

using ::testing::Each;
using ::testing::ElementsAre;
using testing::file_options;
using testing::found_in;
using testing::FoundIn;
using ::testing::HasSubstr;
using ::testing::StartsWith;

FoundIn of_log(std::string text) { return found_in(file_options("app.log", std::move(text))); }

TEST(LogTime, is_found_wherever_and_however_the_lines_have_it) {
  for (const char* const line : {"2026-07-01 10:00:00 INFO up",
                                 "2026-07-01 10:00:00,000 - app - INFO - up, and running",
                                 "[Wed Jul 01 10:00:00 2026] [error] up",
                                 "[Wed Jul 01 10:00:00.000000 2026] [core:notice] up",
                                 "Wed Jul  1 12:00:00 CEST 2026 up",
                                 "2026-07-01 12:00:00 +0200 [7] up",
                                 "2026-07-01 12:00:00.000 CEST [7] LOG:  up",
                                 "2026-07-01 13:00:00 +03 [7] LOG:  up",
                                 "2026-07-01T12:00:00+02:00\tINFO\tup {\"a\": 1} and more",
                                 "01-Jul-2026 10:00:00.000 INFO [main] up",
                                 "01.07.2026 10:00:00 Anlage (1) an",
                                 "Jul 01, 2026 10:00:00 AM org.Main start",
                                 "[01/Jul/2026:12:00:00 +0200] \"GET /\" 200",
                                 "INFO 2026-07-01 10:00:00 up",
                                 "INFO  [pool 1 thread 2] 2026-07-01 10:00:00,000 Main.java:7 - up",
                                 "[INFO] [2026-07-01 10:00:00] up",
                                 "[warn][2026-07-01 10:00:00] up",
                                 "INFO:root:2026-07-01 10:00:00 up",
                                 "I, [2026-07-01T10:00:00.000000 #7]  INFO -- : up",
                                 "web_1  | 2026-07-01 10:00:00 up",
                                 "1:M 01 Jul 2026 10:00:00.000 * Ready",
                                 "20260701T100000Z up"}) {
    const std::string text = fmt::format("{0}\n{0}\n{0}\n", line);
    EXPECT_THAT(of_log(text).times, ElementsAre("2026-07-01T10:00:00Z", "2026-07-01T10:00:00Z", "2026-07-01T10:00:00Z"))
        << line;
    EXPECT_THAT(testing::read_events(file_options("app.log", text)), Each(StartsWith("lines @"))) << line;
  }
}

TEST(LogTime, of_a_line_without_one_is_that_of_the_line_before) {
  ReaderOptions options = file_options("app.log",
                                       "Starting\n2026-07-01 10:00:00 ERROR failed\n  at "
                                       "Main.run(Main.java:10)\nCaused by: expired 2020-01-01 00:00:00 long ago\n"
                                       "2026-07-01 11:00:00 INFO up\n2026-07-01 12:00:00 INFO up\n");
  options.strict = true;
  const FoundIn found = found_in(options);
  EXPECT_THAT(found.times, ElementsAre("2026-07-01T10:00:00Z", "2026-07-01T10:00:00Z", "2026-07-01T10:00:00Z",
                                       "2026-07-01T10:00:00Z", "2026-07-01T11:00:00Z", "2026-07-01T12:00:00Z"));
  EXPECT_EQ(found.counts.times_unread, 3U);
  EXPECT_THAT(found.said, HasSubstr("line 1 has no timestamp"));
}

TEST(LogTime, ends_where_most_lines_say) {
  EXPECT_THAT(
      of_log("2026-07-01 10:00:00 gate open\n2026-07-01 10:00:00 WEST gate open\n2026-07-01 10:00:00 -12 degrees\n"
             "2026-07-01 10:00:00 PM called\n2026-07-01 10:00:00 gate shut\n")
          .times,
      Each("2026-07-01T10:00:00Z"));
}

TEST(LogTime, without_a_date_counts_days_from_1970) {
  const FoundIn found =
      of_log("23:59:59.5 [main] a\n23:59:58 [other] b\n00:00:01 [main] c\n17:00:00 [main] d\n08:00:00 [main] e\n");
  EXPECT_THAT(found.times, ElementsAre("1970-01-01T23:59:59.500Z", "1970-01-01T23:59:58Z", "1970-01-02T00:00:01Z",
                                       "1970-01-02T17:00:00Z", "1970-01-03T08:00:00Z"));
  EXPECT_THAT(found.said, HasSubstr("the timestamp has no date"));
}

TEST(LogTime, may_be_a_day_or_leave_the_order_of_day_and_month_to_later_lines) {
  EXPECT_THAT(of_log("2026-07-01 backup at 10:00 done\n2026-07-02 backup failed\n").times,
              ElementsAre("2026-07-01T00:00:00Z", "2026-07-02T00:00:00Z"));
  EXPECT_THAT(of_log("7/1/2026 10:00:00 up\n7/13/2026 10:00:00 down\n").times,
              ElementsAre("2026-07-01T10:00:00Z", "2026-07-13T10:00:00Z"));
}

TEST(LogTime, follows_the_format_that_a_warning_has_named) {
  ReaderOptions options = file_options("app.log", "INFO 01.07.26 10:00:00 up\nWARN 01.07.26 11:00:00 slow\n");
  EXPECT_THAT(found_in(options).said, HasSubstr("--time-format '%d.%m.%y %H:%M:%S'"));
  options.times = {{.event = {}, .field = {}, .format = "%d.%m.%y %H:%M:%S", .zone = {}}};
  EXPECT_THAT(found_in(options).times, ElementsAre("2026-07-01T10:00:00Z", "2026-07-01T11:00:00Z"));
}

TEST(LogTime, in_a_format_of_the_user_makes_a_log_of_a_file) {
  ReaderOptions options = file_options("app.log", "01/07/26-10h00 up\n01/07/26-11h00 down\n");
  options.times = {{.event = {}, .field = {}, .format = "%d/%m/%y-%Hh%M", .zone = {}}};
  EXPECT_THAT(found_in(options).times, ElementsAre("2026-07-01T10:00:00Z", "2026-07-01T11:00:00Z"));
}

TEST(LogTime, in_a_zone_whose_name_several_have_asks_for_the_zone) {
  ReaderOptions options = file_options("app.log", "2026-07-01 15:30:00 IST up\n");
  EXPECT_THAT(found_in(options).said, HasSubstr("time zone abbreviation `IST` is ambiguous"));
  options.times = {{.event = {}, .field = {}, .format = {}, .zone = "+05:30"}};
  EXPECT_THAT(found_in(options).times, ElementsAre("2026-07-01T10:00:00Z"));
}

TEST(LogTime, is_not_a_date_that_a_few_messages_mention) {
  const std::vector<std::string> lines = {"started", "valid until 2030-01-01 00:00:00", "stopped"};
  EXPECT_FALSE(judge_log_times(lines, nullptr));
}

TEST(FormatGuess, tables_and_events_with_times_in_front_are_no_logs) {
  for (const char* const text :
       {"Seen,v\n2026-07-01 10:00:00,5\n2026-07-01 11:00:00,6\n",
        "Seen;v\n01.07.2026 10:00 Uhr;5\n01.07.2026 11:00 Uhr;6\n",
        "01.07.2026 Monthly report\n\nname;v\nada;5\nbob;6\n",
        "01.07.2026 Report\nSeen;v\n01.07.2026 10:00;5\n01.07.2026 11:00;6\n",
        "Seen\n2026-07-01 10:00\n2026-07-01 11:00\n", "Date,Time,v\n01.07.2026,10:00,1\n",
        "Seen,text\n2026-07-01 10:00,\"a, b\"\n2026-07-01 11:00,\"a\nb, c, d\"\n",
        "T(2026-07-01 10:00, 5)\nT(2026-07-01 11:00, 5)\n", "T { at: 2026-07-01 }\nT { at: 2026-07-02 }\n",
        "[{\"type\": \"T\",\n\"at\": \"2026-07-01 10:00\", \"v\": 1}]\n",
        "@1s T { at: 2026-07-01 }\n# 2026-07-01 10:00 a comment\n",
        "# 2026-07-01 10:00 recorded by hand\nT { v: 1 }\n"}) {
    const std::vector<std::string> events = testing::read_events(file_options("T", text));
    EXPECT_THAT(events, Each(StartsWith("T @"))) << text;
    EXPECT_FALSE(events.empty()) << text;
  }
}

}  // namespace
}  // namespace varpulis::codec
