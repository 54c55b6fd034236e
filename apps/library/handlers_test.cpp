#include <gtest/gtest.h>

#include "varpulis/varpulis.h"

namespace varpulis {
namespace {

TEST(Handlers, an_alert_has_its_severity) {
  const Program::Result compiled = Program::compile(R"(
      stream Field = T .alert(message: "a") .emit(severity: "high")
      stream Argument = T .emit(severity: "high") .alert(message: "b", severity: "low")
      stream Neither = T .alert(message: "c"))");
  ASSERT_TRUE(compiled.program.has_value());
  std::vector<std::string> alerts;
  Handlers handlers;
  handlers.alert = [&](std::string_view stream, std::string_view message, std::string_view severity) {
    alerts.push_back(fmt::format("{} {} {}", stream, message, severity));
  };
  Engine engine(*compiled.program, handlers);
  engine.feed({.type = "T", .time_ns = 0, .fields = {{"v", 1}}});
  engine.finish();
  EXPECT_EQ(alerts, (std::vector<std::string>{"Field a high", "Argument b low", "Neither c medium"}));
}

TEST(Handlers, a_batch_follows_waiting_events_and_is_delivered_at_once) {
  const Program::Result compiled = Program::compile("stream Even = T .where(v % 2 == 0) .emit(v: v)");
  std::vector<std::int64_t> times, expected = {0};
  Engine engine(*compiled.program, {.output = [&](const Event& event) { times.push_back(event.time_ns); }},
                {.batch_events = 100});
  engine.feed({.type = "T", .time_ns = 0, .fields = {{"v", 0}}});
  std::vector<Event> events;
  for (int i = 1; i <= 20'000; ++i) {
    events.push_back({.type = "T", .time_ns = i, .fields = {{"v", i}}});
    if (i % 2 == 0) expected.push_back(i);
  }
  engine.feed_batch(events);
  EXPECT_EQ(times, expected);
}

TEST(EmbeddedProgram, an_invalid_time_column_is_reported_once) {
  const Program::Result compiled =
      Program::compile("SELECT * FROM T MATCH_RECOGNIZE (ORDER BY ts MEASURES A.v AS v PATTERN (A) DEFINE A AS v > 0)");
  ASSERT_TRUE(compiled.program.has_value());
  std::vector<std::int64_t> times;
  std::vector<std::string> warnings;
  Engine engine(*compiled.program,
                {.output = [&](const Event& event) { times.push_back(event.time_ns); },
                 .warning = [&](std::string_view, std::string_view message) { warnings.emplace_back(message); }});
  engine.feed({.type = "T", .time_ns = 1, .fields = {{"ts", "soon"}, {"v", 1}}});
  engine.feed_batch({{.type = "T", .time_ns = 2, .fields = {{"ts", "later"}, {"v", 1}}}});
  engine.finish();
  EXPECT_EQ(times, (std::vector<std::int64_t>{1, 2}));
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_NE(warnings[0].find("`soon` in the time column `ts`"), std::string::npos) << warnings[0];
}

TEST(EmbeddedProgram, events_without_any_time_are_rejected_and_counted) {
  const Program::Result compiled =
      Program::compile("SELECT * FROM T MATCH_RECOGNIZE (ORDER BY ts MEASURES A.v AS v PATTERN (A) DEFINE A AS v > 0)");
  ASSERT_TRUE(compiled.program.has_value());
  std::vector<std::int64_t> times;
  std::vector<std::string> warnings;
  Engine engine(*compiled.program,
                {.output = [&](const Event& event) { times.push_back(event.time_ns); },
                 .warning = [&](std::string_view, std::string_view message) { warnings.emplace_back(message); }});
  engine.feed({.type = "T", .fields = {{"v", 1}}});
  engine.feed({.type = "T", .fields = {{"ts", Value()}, {"v", 1}}});
  engine.feed({.type = "T", .fields = {{"ts", 3}, {"v", 1}}});
  engine.finish();
  EXPECT_EQ(times, std::vector<std::int64_t>{3'000'000});
  ASSERT_EQ(warnings.size(), 2U);
  EXPECT_NE(warnings[0].find("`ts` is missing or null, so the event is rejected"), std::string::npos) << warnings[0];
  EXPECT_TRUE(warnings[1].starts_with("2 events")) << warnings[1];
}

TEST(EmbeddedProgram, sql_takes_the_time_from_its_time_column) {
  const Program::Result compiled = Program::compile(
      "SELECT * FROM ticks MATCH_RECOGNIZE (ORDER BY id MEASURES A.v AS v PATTERN (A) DEFINE A AS v > 1)");
  ASSERT_TRUE(compiled.program.has_value());
  std::vector<std::int64_t> times;
  Engine engine(*compiled.program, {.output = [&](const Event& event) { times.push_back(event.time_ns); }});
  for (const int n : {1, 2}) engine.feed({.type = "Ticks", .fields = {{"ID", n}, {"V", n}}});
  engine.finish();
  EXPECT_EQ(times, std::vector<std::int64_t>{2'000'000});
}

TEST(EmbeddedProgram, resolves_environment_variables) {
  const std::string text = "connector Out = file(path: \"${env:VARPULIS_TEST_PATH}\")\nstream S = T .to(Out)";
  const Program::Result unset = Program::compile(text);
  ASSERT_FALSE(unset.program.has_value());
  EXPECT_NE(unset.problems.front().message.find("VARPULIS_TEST_PATH"), std::string::npos);
  setenv("VARPULIS_TEST_PATH", "out.jsonl", 1);
  EXPECT_TRUE(Program::compile(text).program.has_value());
  unsetenv("VARPULIS_TEST_PATH");
}

}  // namespace
}  // namespace varpulis
