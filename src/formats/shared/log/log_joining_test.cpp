// Log records of several lines: container logs and stack traces.
#include <gtest/gtest.h>
#include <unistd.h>

#include "formats/testing/outcome.h"
#include "input/merge.h"

namespace varpulis::codec {
namespace {

using testing::input_named;
using testing::outcome_of;
using Lines = std::vector<std::string>;

/// 09:00 and so many seconds.
std::string at(int second) { return fmt::format("2026-03-02T09:00:{:02}Z", second); }

/// The event that has only this text, in `line`.
std::string line_event(int second, std::string_view text) {
  std::string event = fmt::format("T @{} ", parse_time(at(second))->ns);
  data::Map fields;
  fields.set("line", data::Value::text(text));
  data::append_debug(event, data::Value::map(std::move(fields)));
  return event;
}

/// Reads in small chunks, sorted, and with a restart behind each event; all must agree with `expected`.
void expect_in_all_ways(ReaderOptions options, const Lines& expected) {
  EXPECT_EQ(outcome_of(options).events, expected);
  options.chunk_bytes = 5;
  options.equal_times = EqualTimes::reverse;  // which makes it sort
  for (const bool sorts : {false, true}) {
    testing::Reading reading{.sorts = sorts, .events_max = 1};
    Lines events;
    for (std::size_t run = 0; run <= expected.size(); ++run) {
      const testing::Outcome outcome = outcome_of(options, reading);
      EXPECT_EQ(outcome.error, "");
      events.insert(events.end(), outcome.events.begin(), outcome.events.end());
      reading.from = outcome.places;
    }
    EXPECT_EQ(events, expected) << "sorts: " << sorts;
  }
}

TEST(ContainerLog, joins_partial_lines_for_each_stream) {
  const std::string text = at(1) + " stdout P one \n" + at(2) + " stderr P a\n" + at(3) + " stdout P two \r\n" + at(4) +
                           " stderr F b\n" + at(5) + " stdout F three\n" + at(6) + " stdout F\n";
  expect_in_all_ways(input_named("0.log", text),
                     {line_event(4, at(4) + " stderr F ab"), line_event(5, at(5) + " stdout F one two three"),
                      line_event(6, at(6) + " stdout F")});
}

TEST(ContainerLog, has_the_members_of_json_and_logfmt_as_fields) {
  const auto fields = [](const std::string& text) {
    const std::string event = outcome_of(input_named("0.log", at(1) + " stdout F " + text + "\n")).events.at(0);
    EXPECT_NE(event.find("{\"line\": Str(\"" + at(1) + " stdout F "), std::string::npos) << event;
    return event.substr(std::min(event.find(", \"a\": "), event.size()));
  };
  EXPECT_EQ(fields(R"({"a":1,"line":7,"b":{"c":[null]},"type":"x\ty","d":NaN})"),
            R"(, "a": Int(1), "b": {"c": [Null]}, "type": Str("x\ty"), "d": Null})");
  EXPECT_EQ(fields("a=1 msg=\"disk full\""), R"(, "a": Int(1), "msg": Str("disk full")})");
  EXPECT_EQ(fields(R"({"a":1,"b":)"), "");
  EXPECT_EQ(outcome_of(input_named("0.log", at(1) + " stdout F {\"a\":NaN}\n")).counts.values_not_finite, 1U);
}

TEST(ContainerLog, reports_a_line_that_is_incomplete_or_too_long) {
  ReaderOptions options = input_named("0.log", at(1) + " stdout P a\n" + at(2) + " stderr F b\n");
  const testing::Outcome first = outcome_of(options);
  EXPECT_EQ(first.bad, Lines{"1:0 the input ends before this partial line is completed | " + at(1) + " stdout P a"});
  *options.text += at(3) + " stdout F c\n";
  EXPECT_EQ(outcome_of(options, {.from = first.places}).events, Lines{line_event(3, at(3) + " stdout F ac")});

  const std::string part = at(1) + " stdout P " + std::string(40, 'x') + "\n";
  options.text = part + part + part + at(2) + " stdout F x\n" + at(3) + " stdout F y\n";
  options.decode.limits.line_bytes_max = 100;
  const testing::Outcome second = outcome_of(options);
  EXPECT_EQ(second.events, Lines{line_event(3, at(3) + " stdout F y")});
  EXPECT_EQ(second.bad.size(), 1U);
}

TEST(ContainerLog, stays_plain_lines_on_request_and_where_a_release_began_it) {
  ReaderOptions options = input_named("0.log", at(1) + " stdout P a\n" + at(2) + " stdout F b\n");
  EXPECT_EQ(outcome_of(options, {.from = testing::released_place(options, 1)}).events,
            Lines{line_event(2, at(2) + " stdout F b")});
  options.format = &lines_format();
  EXPECT_EQ(outcome_of(options).events.size(), 2U);
}

ReaderOptions multiline(std::string text) {
  ReaderOptions options = input_named("app.log", std::move(text));
  options.decode.is_multiline = true;
  return options;
}

TEST(MultilineLog, appends_lines_without_a_time) {
  const std::string trace = at(2) + " ERROR failed\nTypeError: x\n\n    at main (app.js:10:15)";
  const ReaderOptions options =
      multiline(at(1) + " INFO up\n" + trace + "\n\n" + at(3) + " ERROR again\r\n\tat b\r\n\tat c");
  expect_in_all_ways(options, {line_event(1, at(1) + " INFO up"), line_event(2, trace),
                               line_event(3, at(3) + " ERROR again\n\tat b\n\tat c")});
  EXPECT_EQ(outcome_of(options).counts.times_unread, 0U);
}

TEST(MultilineLog, sorts_whole_records) {
  EXPECT_EQ(outcome_of(multiline(at(2) + " b\n b2\n" + at(1) + " a\n a2\n"), {.sorts = true}).events,
            (Lines{line_event(1, at(1) + " a\n a2"), line_event(2, at(2) + " b\n b2")}));
}

TEST(MultilineLog, continues_the_message_of_other_formats) {
  const Lines events = outcome_of(multiline(at(1) + " box app[7]: failed\n  at a\n")).events;
  ASSERT_EQ(events.size(), 1U);
  EXPECT_TRUE(events[0].ends_with(R"("message": Str("failed\n  at a")})")) << events[0];
}

TEST(MultilineLog, loses_no_line_at_the_size_limit) {
  ReaderOptions options = multiline(at(1) + " a\n line 2\n line 3\n line 4\n");
  options.decode.limits.text_bytes_max = 32;
  const testing::Outcome outcome = outcome_of(options);
  EXPECT_EQ(outcome.events,
            (Lines{line_event(1, at(1) + " a\n line 2"), line_event(1, " line 3"), line_event(1, " line 4")}));
  EXPECT_TRUE(outcome.says("warning: app.log, line 1: the multiline record exceeds 32 bytes"));
}

TEST(MultilineLog, resumes_within_a_record_that_has_grown) {
  for (const bool sorts : {false, true}) {
    ReaderOptions options = multiline(at(2) + " b\n" + at(1) + " a\n a2\n");
    testing::Reading reading{.sorts = sorts};
    reading.from = outcome_of(options, reading).places;
    *options.text += " a3\n" + at(3) + " c\n";
    const testing::Outcome second = outcome_of(options, reading);
    EXPECT_EQ(second.events, (Lines{line_event(1, " a3"), line_event(3, at(3) + " c")}));
    reading.from = second.places;
    *options.text += at(4) + " d\n";
    EXPECT_EQ(outcome_of(options, reading).events, Lines{line_event(4, at(4) + " d")});
  }
}

TEST(MultilineLog, resumes_when_it_is_merged_with_another) {
  std::vector<ReaderOptions> inputs = {multiline(at(1) + " a\n a2\n" + at(3) + " c\n c2\n"), multiline(at(2) + " b\n")};
  const std::unique_ptr<EventReader> first = open_merged_reader(inputs).value(),
                                     second = open_merged_reader(inputs).value();
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  ASSERT_TRUE(first->read(builder, 1).ok());
  Resumption resumption;
  ASSERT_TRUE(second->resume(first->places(), resumption).ok());
  EXPECT_EQ(testing::read_events(*second, 10), (Lines{line_event(2, at(2) + " b"), line_event(3, at(3) + " c\n c2")}));
}

TEST(MultilineLog, is_read_as_the_checkpoint_says) {
  ReaderOptions options = multiline(at(1) + " a\n a2\n" + at(2) + " b\n b2\n");
  const testing::Reading reading{.from = outcome_of(options, {.events_max = 1}).places};
  options.decode.is_multiline = false;
  const testing::Outcome outcome = outcome_of(options, reading);
  EXPECT_EQ(outcome.events, Lines{line_event(2, at(2) + " b\n b2")});
  EXPECT_TRUE(outcome.says("the checkpoint was written with --multiline"));
}

TEST(MultilineLog, ends_a_record_when_live_input_falls_silent) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const std::string text = at(1) + " ERROR a\n a2\n";
  ASSERT_EQ(::write(ends[1], text.data(), text.size()), static_cast<ssize_t>(text.size()));
  ReaderOptions options = multiline({});
  options.text.reset();
  options.path = fmt::format("/proc/self/fd/{}", ends[0]);
  options.idle_wait_ms = 0;
  EXPECT_EQ(outcome_of(options, {.events_max = 1}).events, Lines{line_event(1, at(1) + " ERROR a\n a2")});
  ::close(ends[0]);
  ::close(ends[1]);
}

TEST(MultilineLog, warns_where_the_option_does_not_apply) {
  EXPECT_TRUE(outcome_of(multiline("{\"v\": 1}\n")).says("--multiline has no effect"));
}

}  // namespace
}  // namespace varpulis::codec
