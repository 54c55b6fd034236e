#include <gtest/gtest.h>

#include "formats/testing/read_all.h"
#include "input/ordering.h"

namespace varpulis::codec {
namespace {

using testing::read_events;
using testing::text_options;

/// The times of the events, and what the reader found to say.
struct Reading {
  std::vector<std::string> times;
  ReadCounts counts;
  std::string findings;
};

Reading read(const ReaderOptions& options) {
  Reading result;
  auto reader = open_reader(options);
  if (!reader) return {.times = {reader.error().message()}, .counts = {}, .findings = {}};
  for (const std::string& event : read_events(**reader, 3)) {
    const std::size_t begin = event.find('@') + 1;
    result.times.push_back(format_time({std::stoll(event.substr(begin, event.find(' ', begin) - begin))}));
  }
  result.counts = (*reader)->counts();
  for (const Finding& finding : (*reader)->findings()) result.findings += finding.text + "\n";
  return result;
}

ReaderOptions json(const std::vector<std::string>& times) {
  std::string text;
  for (const std::string& time : times) text += fmt::format("{{\"timestamp\": {}, \"v\": 1}}\n", time);
  ReaderOptions options = text_options(text);
  options.format = &json_lines_format();
  options.decode.event_type = "T";
  return options;
}

ReaderOptions csv(const std::vector<std::string>& times) {
  std::string text = "timestamp;v\n";
  for (const std::string& time : times) text += time + ";1\n";
  ReaderOptions options = text_options(text);
  options.format = &csv_format();
  options.decode.event_type = "T";
  return options;
}

ReaderOptions evt(const std::vector<std::string>& times) {
  std::string text;
  for (const std::string& time : times) text += fmt::format("T {{timestamp: \"{}\", v: 1}}\n", time);
  ReaderOptions options = text_options(text);
  options.format = &evt_format();
  options.decode.time_field = "timestamp";
  return options;
}

using Times = std::vector<std::string>;

TEST(TimeForms, are_the_same_in_all_formats) {
  const std::pair<const char*, const char*> cases[] = {
      {"2026-03-02 09:00:00+01", "2026-03-02T08:00:00Z"},    {"2026-03-02 09:00:00,123", "2026-03-02T09:00:00.123Z"},
      {"2026-03-02 09:00:00 UTC", "2026-03-02T09:00:00Z"},   {"02.03.2026 09:00", "2026-03-02T09:00:00Z"},
      {"02/Mar/2026:09:00:00 +0000", "2026-03-02T09:00:00Z"}, {"1772442000000", "2026-03-02T09:00:00Z"},
      {"2021-05-20T11:45:37.5Z+0200", "2021-05-20T09:45:37.500Z"}, {"/Date(1772442000000)/", "2026-03-02T09:00:00Z"},
      {"20260302", "2026-03-02T00:00:00Z"}};
  for (const auto& [text, time] : cases) {
    EXPECT_EQ(read(json({fmt::format("\"{}\"", text)})).times, Times{time}) << text;
    EXPECT_EQ(read(csv({text})).times, Times{time}) << text;
    EXPECT_EQ(read(evt({text})).times, Times{time}) << text;
  }
}

TEST(TimeForms, json_writes_them_with_escapes_and_in_objects) {
  EXPECT_EQ(read(json({R"("2023-01-01T10:00:00\u002B01:00")", R"("\/Date(1772442000000)\/")", R"({"value": "\/Date(1772442001000)\/", "DisplayHint": 2})",
                       R"({"#attributes": {"SystemTime": "2026-03-02T09:00:02Z"}})"}))
                .times,
            (Times{"2023-01-01T09:00:00Z", "2026-03-02T09:00:00Z", "2026-03-02T09:00:01Z", "2026-03-02T09:00:02Z"}));
}

TEST(TimeForms, first_number_above_twelve_settles_the_order) {
  const Times european = {"1/2/2026 9:00", "2/2/2026 9:00", "13/2/2026 9:00"}, american = {"1/2/2026 9:00", "1/13/2026 9:00"};
  EXPECT_EQ(read(csv(european)).times, (Times{"2026-02-01T09:00:00Z", "2026-02-02T09:00:00Z", "2026-02-13T09:00:00Z"}));
  EXPECT_EQ(read(evt(american)).times, (Times{"2026-01-02T09:00:00Z", "2026-01-13T09:00:00Z"}));
  EXPECT_EQ(read(evt(american)).findings, "");
  const Reading assumed = read(csv({"1/2/2026 9:00"}));
  EXPECT_EQ(assumed.times, Times{"2026-02-01T09:00:00Z"});
  EXPECT_NE(assumed.findings.find("--time-format '%d/%m/%Y %H:%M' or '%m/%d/%Y %H:%M'"), std::string::npos) << assumed.findings;
  EXPECT_EQ(read(csv({"1/2/2026 9:00 AM"})).times, Times{"2026-01-02T09:00:00Z"});
}

TEST(TimeForms, what_does_not_fit_the_order_is_unread) {
  Times times(1000, "\"1/2/2026\"");
  times.emplace_back("\"1/13/2026\"");
  const Reading found = read(json(times));
  EXPECT_EQ(found.times.back(), "2026-02-01T00:00:00Z") << "the time of the one before";
  EXPECT_EQ(found.counts.times_unread, 1U);
}

TEST(TimeForms, numbers_of_eight_digits_are_days_where_all_are) {
  EXPECT_EQ(read(json({"20260302", "20260303"})).times, (Times{"2026-03-02T00:00:00Z", "2026-03-03T00:00:00Z"}));
  EXPECT_EQ(read(json({"19001231", "19002231"})).times, (Times{"1970-01-01T05:16:41.231Z", "1970-01-01T05:16:42.231Z"}));
  ReaderOptions options = json({"20260302"});
  options.decode.time_unit = TimeUnit::milliseconds;
  EXPECT_EQ(read(options).times, Times{"1970-01-01T05:37:40.302Z"});
}

TEST(TimeForms, without_a_year_keep_the_order) {
  ReaderOptions options = json({"\"Dec 30 09:00:00\"", "\"Dec 31 23:59:59\"", "\"Jan  1 00:00:00\""});
  options.now = parse_time("2026-01-02T00:00:00Z");
  EXPECT_EQ(read(options).times, (Times{"2025-12-30T09:00:00Z", "2025-12-31T23:59:59Z", "2026-01-01T00:00:00Z"}));
}

TEST(TimeForms, a_word_in_place_of_the_time) {
  const Reading record = read(json({"\"2026-03-02T09:00:00Z\"", "\"Total\"", "\"2026-03-02T09:00:02Z\""}));
  EXPECT_EQ(record.times, (Times{"2026-03-02T09:00:00Z", "2026-03-02T09:00:00Z", "2026-03-02T09:00:02Z"}));
  EXPECT_EQ(record.counts.times_unread, 1U);
  const Reading unknown = read(json({"\"2/3/26 9:00\"", "\"2/3/26 9:01\""}));
  EXPECT_EQ(unknown.times, (Times{"1970-01-01T00:00:00Z", "1970-01-01T00:00:00Z"}));
  EXPECT_NE(unknown.findings.find("`2/3/26 9:00`"), std::string::npos);
  EXPECT_NE(unknown.findings.find("--time-format '%d/%m/%y %H:%M' or '%m/%d/%y %H:%M'"), std::string::npos) << unknown.findings;
}

TEST(TimeForms, follow_the_options) {
  ReaderOptions options = csv({"02/03/26 09.00"});
  options.times = {{.event = {}, .field = {}, .format = "%d/%m/%y %H.%M", .zone = "Europe/Copenhagen"}};
  EXPECT_EQ(read(options).times, Times{"2026-03-02T08:00:00Z"});
  options = json({"\"2026-07-02 09:00:00\"", "\"2026-07-02T09:00:00Z\""});
  options.times = {{.event = {}, .field = {}, .format = {}, .zone = "Europe/Copenhagen"}};
  EXPECT_EQ(read(options).times, (Times{"2026-07-02T07:00:00Z", "2026-07-02T09:00:00Z"}));
  options.times = {{.event = {}, .field = {}, .format = "%d/%q", .zone = {}}};
  EXPECT_NE(read(options).times.front().find("`%q`"), std::string::npos);
}

TEST(TimeForms, stand_at_a_path_or_in_two_fields) {
  ReaderOptions options = text_options("{\"payload\": {\"ts_ms\": 1772442000000}}\n{\"payload.ts_ms\": 1772442001000, \"payload\": {\"ts_ms\": 5}}\n");
  options.decode.event_type = "T";
  options.times = {{.event = {}, .field = "payload.ts_ms", .format = {}, .zone = {}}};
  EXPECT_EQ(read(options).times, (Times{"2026-03-02T09:00:00Z", "2026-03-02T09:00:01Z"}));
  options.text = "T {payload: {ts_ms: 1772442000000}, v: 1}\n";
  EXPECT_EQ(read(options).times, Times{"2026-03-02T09:00:00Z"});
  options.times = {{.event = {}, .field = "Date,Time", .format = {}, .zone = {}}};
  options.text = "{\"Date\": \"2026-03-02\", \"Time\": \"09:00:00\"}\n";
  EXPECT_EQ(read(options).times, Times{"2026-03-02T09:00:00Z"});
  options.text = "Date,Time,v\n02.03.2026,09:00,1\n";
  EXPECT_EQ(read(options).times, Times{"2026-03-02T09:00:00Z"});
}

TEST(TimeForms, of_one_event_type_follow_its_declaration) {
  ReaderOptions options = text_options("{\"event_type\": \"A\", \"ts\": \"02/03/2026 09:00\", \"timestamp\": \"2000-01-01\"}\n"
                                       "{\"event_type\": \"B\", \"timestamp\": \"2026-03-02 09:00:00\"}\n"
                                       "A {ts: \"02/03/2026 09:01\"}\n");
  options.times = {{.event = "A", .field = "ts", .format = "%d/%m/%Y %H:%M", .zone = "Europe/Copenhagen"}};
  EXPECT_EQ(read(options).times, (Times{"2026-03-02T08:00:00Z", "2026-03-02T09:00:00Z", "2026-03-02T08:01:00Z"}));
}

TEST(TimeForms, are_the_same_however_the_input_comes) {
  Times times = {"\"-\"", "\"1/2/2026\"", "\"2/2/2026\""};
  for (int day = 3; day < 29; ++day) times.push_back(fmt::format("\"{}/2/2026\"", day));
  ReaderOptions options = json(times);
  const Reading whole = read(options);
  EXPECT_EQ(whole.times[1], "2026-02-01T00:00:00Z");
  EXPECT_EQ(whole.times.back(), "2026-02-28T00:00:00Z");
  options.chunk_bytes = 64;
  EXPECT_EQ(read(options).times, whole.times);
  auto ordered = open_ordered_reader(options);
  ASSERT_TRUE(ordered);
  EXPECT_EQ(read_events(**ordered, 5), read_events(options, 7));
}

TEST(TimeForms, are_read_in_logs_as_elsewhere) {
  ReaderOptions options = text_options("ts=3/2/2026 x=1\nts=\"3/25/2026 09:00\" x=2\n");
  options.format = testing::file_format("logfmt");
  for (const std::size_t chunk_bytes : {1U, 1000U}) {
    options.chunk_bytes = chunk_bytes;
    EXPECT_EQ(read(options).times, (Times{"2026-03-02T00:00:00Z", "2026-03-25T09:00:00Z"}));
  }
  options.text = "day=02.03.2026 at=09:00 x=1\n";
  options.times = {{.event = {}, .field = "day,at", .format = {}, .zone = "Europe/Copenhagen"}};
  EXPECT_EQ(read(options).times, Times{"2026-03-02T08:00:00Z"});
  options = text_options("Dec 31 23:59:59 box app: x\nJan  1 00:00:01 box app: y\n");
  options.format = testing::file_format("syslog");
  options.now = parse_time("2026-01-02T00:00:00Z");
  EXPECT_EQ(read(options).times, (Times{"2025-12-31T23:59:59Z", "2026-01-01T00:00:01Z"}));
}

TEST(TimeForms, tell_rows_of_totals_also_where_the_order_of_dates_is_open) {
  ReaderOptions options = text_options("timestamp,v\nTotal,3\n3/2/2026,1\n2/25/2026,2\nTotal,3\n");
  options.format = &csv_format();
  options.decode.event_type = "T";
  const Reading found = read(options);
  EXPECT_EQ(found.times, (Times{"2026-03-02T00:00:00Z", "2026-02-25T00:00:00Z"}));
  EXPECT_EQ(found.counts.bad_records, 2U);
}

TEST(TimeForms, a_document_that_an_earlier_release_took_as_one_event_stays_one) {
  ReaderOptions options = text_options("{\"Records\": [{\"a\": 1}, {\"a\": 2}]}\n");
  options.decode.event_type = "T";
  EXPECT_EQ(read(options).times.size(), 2U);
  const auto reader = open_reader(options).value();
  Resumption resumption;
  EXPECT_TRUE(*reader->resume({{.front = *options.text, .events = 1}}, resumption));
  EXPECT_EQ(read_events(*reader, 5).size(), 0U);
  EXPECT_TRUE(reader->findings().empty());
}

TEST(TimeForms, counts_events_that_are_earlier_than_the_one_before) {
  EXPECT_EQ(read(json({"5000000000", "6000000000", "5500000000", "5400000000", "7000000000"})).counts.times_back, 2U);
}

}  // namespace
}  // namespace varpulis::codec
