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
using ::testing::IsEmpty;
using ::testing::Not;

const auto ten_eleven_twelve = ElementsAre("2026-07-01T10:00:00Z", "2026-07-01T11:00:00Z", "2026-07-01T12:00:00Z");
const auto all_of_1970 = Each("1970-01-01T00:00:00Z");

FoundIn of_table(std::string text) { return found_in(file_options("T.csv", std::move(text))); }

ReaderOptions json_of(std::string text) {
  ReaderOptions options = file_options("t.jsonl", std::move(text));
  options.decode.event_type = "T";
  return options;
}

/// A line for each of three hours, in which HH stands for the hour.
std::string three_hours(const std::string& line) {
  std::string text;
  for (const char* const hour : {"10", "11", "12"}) text += std::string(line).replace(line.find("HH"), 2, hour) + '\n';
  return text;
}

TEST(TimeField, is_the_one_whose_texts_are_moments_in_order) {
  for (const char* const time : {"2026-07-01 HH:00", "01.07.2026 HH:00:00", "2026-07-01THH:00:00Z", "Jul  1 HH:00:00",
                                 "2026-07-01 HH:00:00 WET"}) {
    const FoundIn found = of_table("code;Zeitpunkt\n" + three_hours(std::string("7;") + time));
    EXPECT_THAT(found.times, ten_eleven_twelve) << time;
    EXPECT_THAT(found.said, HasSubstr("reading event time from `Zeitpunkt` (equivalent to --time-field Zeitpunkt)"));
  }
}

TEST(TimeField, is_found_in_every_format) {
  const std::pair<const char*, std::string> inputs[] = {
      {"t.jsonl", three_hours(R"({"type": "T", "seen": "2026-07-01THH:00:00Z"})")},
      {"t.jsonl", three_hours(R"({"event_type": "T", "data": {"seen": "2026-07-01THH:00:00Z"}})")},
      {"t.jsonl", three_hours(R"({"event_type": "T", "seen": "2026-07-01THH:00:00Z", "data": {"v": 1}})")},
      {"t.jsonl", three_hours(R"({"type": "T", "meta": {"dt": "2026-07-01THH:00:00Z"}})")},
      {"t.json", "[\n" + three_hours("{\"type\": \"T\",\n\"seen\": \"2026-07-01THH:00:00Z\"},") + "]"},
      {"t.json", R"({"Records": [)" + three_hours(R"({"type": "T", "seen": "2026-07-01THH:00:00Z"},)") + "7]}"},
      {"t.evt", three_hours(R"(T {seen: "2026-07-01THH:00:00Z"})")},
      {"t.log", three_hours("level=info seen=2026-07-01THH:00:00Z")}};
  for (const auto& [name, text] : inputs)
    EXPECT_THAT(found_in(file_options(name, text)).times, ten_eleven_twelve) << text;
}

TEST(TimeField, may_fall_have_gaps_and_a_row_of_totals) {
  const FoundIn found = of_table("Booked,v\n2026-07-03,1\n,2\n2026-07-02,3\n2026-07-01,4\nTotal,10\n");
  EXPECT_THAT(found.times, ElementsAre("2026-07-03T00:00:00Z", "2026-07-03T00:00:00Z", "2026-07-02T00:00:00Z",
                                       "2026-07-01T00:00:00Z"));
  EXPECT_EQ(found.counts.times_unread, 1U);
  EXPECT_EQ(found.counts.bad_records, 1U);
}

TEST(TimeField, is_no_bare_number_no_birthday_and_no_shuffled_date) {
  for (const char* const table :
       {"invoice\n2026000123\n2026000124\n2026000125\n", "lot\n20260701\n20260702\n20260703\n",
        "born\n1980-05-01\n1980-05-01\n1991-02-03\n1991-02-03\n", "time\n12\n15\n31\n",
        "born\n1980-05-01\n1999-01-01\n1971-02-03\n1985-07-07\n2001-03-04\n1960-01-02\n"}) {
    EXPECT_THAT(of_table(table).times, all_of_1970) << table;
  }
}

TEST(TimeField, is_nearly_in_order_where_cases_follow_each_other_or_neighbours_are_swapped) {
  std::string by_case = "Step\n", swapped = "Step\n";
  for (int i = 0; i < 40; ++i) {
    by_case += fmt::format("2026-07-01 10:{:02}\n", i % 8);
    swapped += fmt::format("2026-07-01 10:{:02}\n", i ^ 1);
  }
  EXPECT_EQ(of_table(by_case).times[1], "2026-07-01T10:01:00Z");
  EXPECT_EQ(of_table(swapped).times[1], "2026-07-01T10:00:00Z");
}

TEST(TimeField, of_several_is_the_best_ordered_then_the_first_and_the_others_are_named) {
  std::string table = "Due,Opened,Closed\n";
  for (int i = 0; i < 20; ++i)
    table += fmt::format("2026-08-{:02},2026-07-01 10:{:02},2026-07-01 11:{:02}\n", 1 + i % 10, i, i);
  const FoundIn found = of_table(table);
  EXPECT_EQ(found.times[0], "2026-07-01T10:00:00Z");
  EXPECT_THAT(found.said, HasSubstr("other timestamp fields: `Due`, `Closed`"));
}

TEST(TimeField, with_a_usual_name_needs_no_order_and_may_be_a_number) {
  EXPECT_THAT(of_table("Seen,ts\n2026-01-01,1782900000\n2026-01-02,1782900000\n2026-01-03,1782900000\n").times,
              Each("2026-07-01T10:00:00Z"));
  EXPECT_THAT(of_table("Date\n20260701\n").times, ElementsAre("2026-07-01T00:00:00Z"));
  EXPECT_THAT(found_in(json_of(R"({"time": 1782900000.5})")).times, ElementsAre("2026-07-01T10:00:00.500Z"));
}

TEST(TimeField, is_not_looked_for_where_the_events_have_times_or_the_user_says_otherwise) {
  const std::string table = "Seen,timestamp\n" + three_hours("2026-07-01 HH:00,2020-01-01");
  EXPECT_THAT(of_table(table).times, Each("2020-01-01T00:00:00Z"));
  EXPECT_THAT(of_table(table).said, IsEmpty());
  ReaderOptions none = file_options("T.csv", "Seen\n" + three_hours("2026-07-01 HH:00"));
  none.times = {{.event = {}, .field = "none", .format = {}, .zone = {}}};
  EXPECT_THAT(found_in(none).times, all_of_1970);
  EXPECT_THAT(found_in(none).said, IsEmpty());
}

TEST(TimeField, is_looked_for_where_timestamp_holds_no_times) {
  EXPECT_THAT(of_table("timestamp,Seen\n" + three_hours("unknown,2026-07-01 HH:00")).times, ten_eleven_twelve);
}

TEST(TimeField, takes_format_and_zone_from_the_options) {
  ReaderOptions options = file_options("T.csv", "Seen\n" + three_hours("1/7/26 HH.00"));
  options.times = {{.event = {}, .field = {}, .format = "%d/%m/%y %H.%M", .zone = "+01:00"}};
  EXPECT_THAT(found_in(options).times,
              ElementsAre("2026-07-01T09:00:00Z", "2026-07-01T10:00:00Z", "2026-07-01T11:00:00Z"));
}

TEST(TimeField, is_a_date_with_the_time_of_day_beside_it) {
  for (const std::string& table :
       {"Datum;Uhrzeit;v\n" + three_hours("01.07.2026;HH:00;1"), "Uhrzeit;Datum\n" + three_hours("HH:00:00;01.07.2026"),
        "Date,Weekday,Time\n" + three_hours("2026-07-01,Wed,HH:00")}) {
    EXPECT_THAT(of_table(table).times, ten_eleven_twelve) << table;
  }
  EXPECT_THAT(of_table("Datum;Uhrzeit\n" + three_hours("01.07.2026;HH:00")).said,
              HasSubstr("--time-field Datum,Uhrzeit"));
}

TEST(TimeField, is_the_date_alone_where_durations_stand_beside_it) {
  const FoundIn found =
      of_table("Tag;Dauer\n01.07.2026;03:10\n01.07.2026;01:00\n02.07.2026;04:00\n02.07.2026;00:20\n03.07.2026;02:00\n");
  EXPECT_THAT(found.said, HasSubstr("(equivalent to --time-field Tag)"));
}

TEST(TimeField, may_be_another_one_for_each_type) {
  const FoundIn found = found_in(json_of(three_hours(R"({"type": "Order", "placed": "2026-07-01THH:00:00Z"})") +
                                         three_hours(R"({"type": "Payment", "paid": "2026-07-02THH:00:00Z"})")));
  EXPECT_EQ(found.times[2], "2026-07-01T12:00:00Z");
  EXPECT_EQ(found.times[3], "2026-07-02T10:00:00Z");
  EXPECT_THAT(found.said, HasSubstr("and for `Payment` from `paid`"));
}

TEST(TimeField, goes_on_after_a_restart_whatever_comes_later) {
  const auto went_on = [](const std::string& first, const std::string& more) {
    const auto before = open_reader(file_options("T.csv", first)).value();
    static_cast<void>(found_in(*before));
    const auto reader = open_reader(file_options("T.csv", first + more)).value();
    Resumption resumption;
    EXPECT_TRUE(reader->resume(before->places(), resumption).value());
    return found_in(*reader).times;
  };
  const std::string shuffled = "2026-01-05\n2026-01-01\n2026-01-09\n2026-01-03\n";
  EXPECT_EQ(went_on("Seen\n" + three_hours("2026-07-01 HH:00"), shuffled)[0], "2026-01-05T00:00:00Z");
  EXPECT_THAT(went_on("Seen\n2026-06-01\n", three_hours("2026-07-01 HH:00")), all_of_1970);
  EXPECT_THAT(went_on("Seen\n", three_hours("2026-07-01 HH:00")), ten_eleven_twelve);
}

TEST(TimeHints, name_the_whole_path_and_the_list) {
  EXPECT_THAT(found_in(json_of(R"({"payload": {"ts_ms": 1782900000000}})")).said,
              HasSubstr("if the timestamp is in `payload.ts_ms`, add --time-field payload.ts_ms"));
  const std::string feed = R"({"head": {"version": 2}, "feed": [{"stops": [{"bus": {"timestamp": 1782900000}}]}]})";
  EXPECT_THAT(found_in(json_of(feed)).said, HasSubstr("add --records feed[].stops[] --time-field bus.timestamp"));
  ReaderOptions inside = json_of(feed);
  inside.records = "feed";
  EXPECT_THAT(found_in(inside).said, HasSubstr("add --records feed[].stops[] --time-field bus.timestamp"));
  EXPECT_THAT(of_table("Seen at\n01.07.26 10:00\n").said,
              HasSubstr("add --time-field 'Seen at' --time-format '%d.%m.%y %H:%M'"));
  EXPECT_THAT(of_table("v,time\n1,12\n").said, IsEmpty());
}

TEST(TimeHints, come_first_where_the_program_asks_for_time) {
  for (const char* const table : {"v\n1\n", "Seen\n2026-07-01\n", "timestamp\nsoon\n"}) {
    ReaderOptions options = file_options("T.csv", table);
    options.decode.time_use = "`.within` of S";
    const auto reader = open_reader(options).value();
    EXPECT_THAT(found_in(*reader).said, HasSubstr(" does not advance for `.within` of S")) << table;
    EXPECT_EQ(std::ranges::count_if(reader->findings(), &Finding::comes_first), 1) << table;
  }
  ReaderOptions mixed = json_of("{\"timestamp\": \"2026-07-01\"}\n{\"v\": 1}\n");
  mixed.decode.time_use = "`.within` of S";
  EXPECT_THAT(found_in(mixed).said, HasSubstr("some events have no timestamp"));
  EXPECT_THAT(found_in(mixed).said, Not(HasSubstr("no event")));
}

}  // namespace
}  // namespace varpulis::codec
