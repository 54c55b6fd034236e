#include "server/overview.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

using ::testing::ContainsRegex;
using State = hosting::Status::State;
using Numbers = hosting::Numbers;

constexpr std::int64_t date = 1'700'000'000 * ns_per_s;

/// Of a program that gets events and passes its results on.
Numbers numbers_of_a_fine_one() {
  Numbers numbers;
  numbers.input.connectors.push_back({.name = "Bus", .messages = 7, .last_message = date - ns_per_s, .is_connected = true, .since = date - ns_per_hour});
  numbers.sinks.push_back({.connector = "Out", .sent = 5, .state = {}});
  return numbers;
}

std::string status(const Numbers& numbers, const std::vector<std::int64_t>& stalls = {}, std::int64_t unanswered = 0) {
  const Judgement judgement = judge({.name = "rules", .state = State::running, .failure = {}, .numbers = &numbers, .unanswered = unanswered, .stalls = stalls}, date);
  const hosting::Cause& cause = judgement.cause;
  return fmt::format("{},{},{}: {} / {}", name(judgement.health), cause.empty() ? "" : cause.code.name(),
                     cause.connector, judgement.status, cause.message);
}

TEST(Overview, tells_of_programs_that_do_not_run) {
  const auto stopped = [](State state, const std::string& failure) {
    return judge({.name = "rules", .state = state, .failure = {"disk_full", failure}}, date);
  };
  EXPECT_THAT(stopped(State::stopped, "disk full").status, ContainsRegex("disk full"));
  EXPECT_EQ(stopped(State::stopped, "disk full").cause.code.name(), "disk_full");
  EXPECT_EQ(stopped(State::stopped, "disk full").health, Health::failed);
  EXPECT_EQ(stopped(State::stopped, "").health, Health::stopped);
  EXPECT_EQ(stopped(State::starting, "").health, Health::starting);
}

TEST(Overview, tells_what_a_late_program_waits_for) {
  EXPECT_THAT(status(numbers_of_a_fine_one()), ContainsRegex("^fine,,:"));

  Numbers slow = numbers_of_a_fine_one();
  slow.sinks[0].waits_ns = 12 * ns_per_s;
  slow.sinks[0].state = "no answer";
  slow.input.behind_ns = 12 * ns_per_s;
  EXPECT_THAT(status(slow), ContainsRegex("^late,sink_slow,Out:.*Out.* 12 s.*no answer.* / .*Out"));

  Numbers behind = numbers_of_a_fine_one();
  behind.input.behind_ns = 190 * ns_per_s;
  behind.input.waiting_bytes = 2048;
  EXPECT_THAT(status(behind), ContainsRegex("^late,backlog,:.* 3 min.* 2.0 KB.* / .*rules"));

  Numbers alone = numbers_of_a_fine_one();
  alone.input.connectors[0].is_connected = false;
  EXPECT_THAT(status(alone), ContainsRegex("^late,source_unreachable,Bus:.*Bus.* 1 h.* / .*Bus"));

  EXPECT_THAT(status(numbers_of_a_fine_one(), {}, 3 * ns_per_s), ContainsRegex("^late,busy,:.* 3 s.* / .*rules"));
}

TEST(Overview, lets_connectors_gather_rows_for_a_while) {
  Numbers numbers = numbers_of_a_fine_one();
  numbers.sinks[0].waiting = 1;
  EXPECT_THAT(status(numbers, {10 * ns_per_s}), ContainsRegex("^fine,,:"));
  EXPECT_THAT(status(numbers, {20 * ns_per_s}), ContainsRegex("^late,sink_unreachable,Out:.* 1 row .*Out.* / .*Out"));
  // One that has failed is not gathering.
  numbers.sinks[0].state = "refused";
  EXPECT_THAT(status(numbers, {3 * ns_per_s}),
              ContainsRegex("^late,sink_unreachable,Out:.* 1 row .*Out.*refused.* / .*Out"));
}

TEST(Overview, reports_old_rows_beyond_the_batch_delay) {
  Numbers numbers = numbers_of_a_fine_one();
  live::SinkStatistics& sink = numbers.sinks[0];
  sink.waiting = 8;
  sink.oldest_row_ns = 29 * ns_per_s;
  EXPECT_THAT(status(numbers), ContainsRegex("^fine,,:"));
  sink.oldest_row_ns = 70 * ns_per_s;
  EXPECT_THAT(status(numbers), ContainsRegex("^late,sink_slow,Out:.* 1 min.* 8 rows .*Out.* / .*Out"));
  sink.batch_delay_ns = 60 * ns_per_s;
  EXPECT_THAT(status(numbers, {70 * ns_per_s}), ContainsRegex("^fine,,:"));
  sink.oldest_row_ns = 90 * ns_per_s;
  EXPECT_THAT(status(numbers), ContainsRegex("^late,sink_slow,Out:"));
}

TEST(Overview, tells_since_when_nothing_comes) {
  Numbers numbers = numbers_of_a_fine_one();
  numbers.input.connectors[0].last_message = date - 50 * ns_per_hour;
  EXPECT_THAT(status(numbers), ContainsRegex("^silent,,:.* 2 d"));
  numbers.input.connectors[0].last_message = 0;
  EXPECT_THAT(status(numbers), ContainsRegex("^silent,,:[^0-9]*$"));
}

TEST(Overview, sums_programs_up_in_a_sentence) {
  const JudgedProgram fine{.name = "fine", .judgement = {}};
  const JudgedProgram late{
      .name = "late",
      .judgement = {.health = Health::late, .status = {}, .cause = {"sink_slow", "sink `alerts` is slow"}}};
  const JudgedProgram failed{.name = "broken", .judgement = {.health = Health::failed, .status = {}, .cause = {}}};
  const JudgedProgram stopped{.name = "old", .judgement = {.health = Health::stopped, .status = {}, .cause = {}}};
  const auto text = [](const std::vector<JudgedProgram>& programs) { return summary(programs); };
  EXPECT_EQ(text({}), "No pipeline is deployed yet");
  EXPECT_EQ(text({fine}), "The pipeline is healthy");
  EXPECT_EQ(text({fine, fine, fine}), "All 3 pipelines are healthy");
  EXPECT_EQ(text({late, late}), "2 pipelines lagging: sink `alerts` is slow");
  EXPECT_EQ(text({fine, late, failed, stopped}),
            "1 pipeline stopped with an error: `broken`; 1 lagging: sink `alerts` is slow; 1 healthy; 1 stopped");
  EXPECT_EQ(text({failed, failed, failed, failed, failed}),
            "5 pipelines stopped with an error: `broken`, `broken`, `broken` and 2 more");
}

/// The level, followed by the codes of the issues.
std::string verdict_on(const ProgramFacts& facts) {
  const Judgement judgement = judge(facts, date);
  std::string text(name(judgement.level()));
  for (const HealthIssue& issue : judgement.issues) text += fmt::format(" {}", issue.cause.code.name());
  return text;
}

TEST(Overview, is_never_ok_when_a_fact_is_unknown) {
  const Numbers numbers = numbers_of_a_fine_one();
  EXPECT_EQ(verdict_on({.name = "a", .numbers = &numbers}), "ok");
  EXPECT_EQ(verdict_on({.name = "a", .state = State::paused}), "inactive");
  EXPECT_EQ(verdict_on({.name = "a", .state = State::starting}), "unknown starting");
  EXPECT_EQ(verdict_on({.name = "a"}), "unknown metrics_unavailable");
  EXPECT_EQ(verdict_on({.name = "a", .numbers = &numbers, .has_request_failed = true}), "unknown metrics_unavailable");
  EXPECT_EQ(verdict_on({.name = "a", .numbers = &numbers, .dead_letters = std::nullopt}),
            "unknown metrics_unavailable");
}

TEST(Overview, lists_all_issues_without_changing_what_probes_see) {
  const Numbers numbers = numbers_of_a_fine_one();
  ProgramFacts facts{.name = "a",
                     .numbers = &numbers,
                     .alerts = UnhandledAlerts{.critical = 1, .others = 300},
                     .dead_letters = 2,
                     .low_disk_worker = "w1"};
  EXPECT_EQ(verdict_on(facts), "critical critical_alerts disk_low open_alerts dead_letters");
  EXPECT_EQ(judge(facts, date).health, Health::fine);
  facts.state = State::paused;
  EXPECT_EQ(verdict_on(facts), "critical critical_alerts open_alerts dead_letters");
  EXPECT_EQ(verdict_on({.name = "a", .numbers = &numbers, .stall = {"disk_full", "full"}}), "critical disk_full");
}

TEST(Overview, does_not_say_healthy_while_there_is_an_issue) {
  const Numbers numbers = numbers_of_a_fine_one();
  const JudgedProgram fine{"a", judge({.name = "a", .numbers = &numbers}, date)};
  const JudgedProgram noisy{"b",
                            judge({.name = "b", .numbers = &numbers, .alerts = UnhandledAlerts{.others = 300}}, date)};
  EXPECT_EQ(noisy.judgement.status, "Needs attention: 300 open alerts");
  EXPECT_EQ(summary(std::vector{noisy, fine}), "1 pipeline needs attention: 300 open alerts; 1 healthy");
  const HealthIssue quota{.cause = {"quota_limited", "over quota"}};
  EXPECT_EQ(summary({&fine, 1}, {&quota, 1}), "The pipeline is running; over quota");
}

TEST(Overview, names_who_holds_time_back) {
  engine::Statistics statistics;
  const auto add = [&](std::string_view name, std::int64_t time, std::string_view held_back_by) {
    engine::StreamStatistics& stream = statistics.streams.emplace_back();
    stream.name = name;
    stream.time = EventTime{time};
    stream.held_back_by = held_back_by;
  };
  add("Free", 9, "");
  add("Pairs", 5, "Door");
  add("Later", 7, "Pairs");
  const TimeReached reached = time_reached(statistics);
  EXPECT_EQ(reached.furthest, EventTime{9});
  ASSERT_TRUE(reached.held);
  EXPECT_EQ(reached.held->stream, "Pairs");
  EXPECT_EQ(reached.held->by, "Door");
  EXPECT_FALSE(time_reached({}).furthest);
}

}  // namespace
}  // namespace varpulis::server
