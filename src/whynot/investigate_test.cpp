// Questions about small programs, whose answers are worked out by hand.
#include "whynot/investigate.h"

#include <gtest/gtest.h>

#include "formats/core_formats.h"
#include "functions/register.h"
#include "input/reader.h"
#include "ops/register.h"
#include "whynot/render_json.h"
#include "whynot/render_text.h"

namespace varpulis::whynot {
namespace {

const catalog::Catalog& filled() {
  static const catalog::Catalog catalog = [] {
    catalog::Catalog made;
    ops::register_operators(made);
    functions::register_functions(made);
    functions::register_aggregates(made);
    return made;
  }();
  return catalog;
}

Result<Answer> ask_for(std::string program, std::string events, const Question& question) {
  const Case of{.name = "p.vpl",
                .text = std::move(program),
                .read_file = [](const std::string&) -> Result<std::string> { return Error(ErrorCode::not_found, "there are no files"); },
                .open_events =
                    [&](const plan::Plan&) {
                      codec::ReaderOptions options;
                      options.text = events;
                      options.format = &codec::evt_format();
                      return codec::open_reader(options);
                    },
                .catalog = filled()};
  return investigate(of, question);
}

Answer ask(std::string program, std::string events, std::string where = {}, std::string_view around = {}) {
  Question question{.rule = "R", .where = std::move(where)};
  if (!around.empty()) question.around = Moment::parse(around);
  Result<Answer> answer = ask_for(std::move(program), std::move(events), question);
  EXPECT_TRUE(answer.ok()) << (answer.ok() ? "" : answer.error().message());
  return answer.ok() ? std::move(*answer) : Answer();
}

std::string first_change(const Answer& answer) { return answer.changes.empty() ? "none" : answer.changes.front().text; }

using End = catalog::PatternObserver::End;

TEST(WhyNot, a_value_that_is_too_small) {
  const Answer answer = ask("stream R = A as a -> B where v > 5000 and u == a.u as b .within(1m) .emit(u: a.u)\n",
                            "@0s A {u: 1}\n@8s B {u: 1, v: 4990}\n@9s B {u: 1, v: 20}\n@10s B {u: 2, v: 6000}\n@90s A {u: 7}\n");
  ASSERT_EQ(answer.runs.size(), 2U);
  const whynot::Run& run = answer.runs[0];
  EXPECT_EQ(run.events.size(), 1U);
  EXPECT_EQ(run.end, End::expired);
  EXPECT_EQ(run.deadline, EventTime{60 * ns_per_s});
  ASSERT_EQ(run.refusals.size(), 3U);
  EXPECT_EQ(run.refusals[0].event->position, 1U);
  ASSERT_EQ(run.refusals[0].reasons.size(), 1U);
  EXPECT_EQ(run.refusals[0].reasons[0].text, "v > 5000");
  EXPECT_EQ(run.refusals[0].reasons[0].found, "4990 is 10 below 5000");
  EXPECT_EQ(run.refusals[2].reasons[0].found, "2 is not 1");
  EXPECT_EQ(first_change(answer), "if `v > 5000` had held: 4990 is 10 below 5000");
  EXPECT_EQ(answer.changes.front().positions, (std::vector<std::uint64_t>{0, 1}));
}

std::string nearest_found(const Answer& answer) {
  return answer.nearest_miss && !answer.nearest_miss->reasons.empty() ? answer.nearest_miss->reasons.front().found
                                                                      : "none";
}

TEST(NearestMiss, is_the_closest_value_wherever_the_condition_is) {
  // More events than any list keeps; the closest one is neither first nor last.
  std::string events = "@0s A {}\n";
  for (int i = 1; i <= 200; ++i) events += fmt::format("@{}s B {{v: {}}}\n", i, i == 150 ? 990 : i);
  events += "@201s C {}\n";
  for (const std::string_view rule :
       {"B .where(v > 1000)", "B where v > 1000", "A as a -> B where v > 1000 as b .within(1h)",
        "B where v > 1000 as b -> C as c .within(1h)", "B as b -> C as c .within(1h) .where(b.v > 1000)",
        "B .window(1s) .aggregate(top: max(v)) .where(top > 1000)"}) {
    const Answer answer = ask(fmt::format("stream R = {} .emit()\n", rule), events);
    EXPECT_NE(nearest_found(answer).find("is 10 below 1000"), std::string::npos) << render_text(answer);
    EXPECT_TRUE(first_change(answer).ends_with("is 10 below 1000")) << render_text(answer);
  }
}

TEST(NearestMiss, prefers_more_steps_to_a_smaller_distance) {
  const Answer answer =
      ask("stream R = A as a -> B where v > 100 as b -> C where v > 100 as c .partition_by(u) .within(1m) .emit()\n",
          "@0s A {u: 1}\n@1s B {u: 1, v: 99}\n"
          "@2s A {u: 2}\n@3s B {u: 2, v: 100}\n@4s B {u: 2, v: 101}\n@5s C {u: 2, v: 5}\n");
  // The B that user 2 missed by nothing is no cause, because a later B matched.
  ASSERT_EQ(nearest_found(answer), "5 is 95 below 100");
  EXPECT_EQ(answer.nearest_miss->steps, 2);
  EXPECT_EQ(answer.runs.front().refusals.front().event->position, 5U);
}

TEST(NearestMiss, compares_thresholds_and_time_limits_by_their_fraction) {
  const std::string program = "stream R = A as a -> B where v > 1000 as b .partition_by(u) .within(100s) .emit()\n";
  const std::string start = "@0s A {u: 1}\n@0s A {u: 2}\n@1s B {u: 1, v: 900}\n";
  const Answer late = ask(program, start + "@105s B {u: 2, v: 2000}\n");
  EXPECT_EQ(nearest_found(late), "1m 45s after the first event, 5s too late");
  EXPECT_EQ(late.runs.front().events.front().event->position, 1U);
  const Answer low = ask(program, start + "@120s B {u: 2, v: 2000}\n");
  EXPECT_EQ(nearest_found(low), "900 is 100 below 1000");
  EXPECT_EQ(low.runs.front().events.front().event->position, 0U);
}

TEST(NearestMiss, is_found_among_many_open_partial_matches) {
  std::string events;
  for (int u = 0; u < 200; ++u) events += fmt::format("@0s A {{u: {}}}\n", u);
  for (int u = 0; u < 200; ++u) events += fmt::format("@1s B {{u: {}, v: {}}}\n", u, u == 150 ? 999 : u);
  const Answer answer = ask("stream R = A as a -> B where u == a.u and v > 1000 as b .within(1m) .emit()\n", events);
  EXPECT_EQ(nearest_found(answer), "999 is 1 below 1000");
  EXPECT_EQ(answer.changes.at(0).positions, (std::vector<std::uint64_t>{150, 350}));
}

TEST(NearestMiss, is_at_the_last_filter_reached) {
  const Answer answer = ask("stream S = A .where(w > 100)\nstream R = S .where(10 < v) .emit()\n",
                            "@0s A {w: 100, v: 50}\n@1s A {w: 200}\n@2s A {w: 200, v: -90}\n@3s A {w: 200, v: -1}\n");
  EXPECT_EQ(nearest_found(answer), "10 is 11 above -1");
}

TEST(NearestMiss, is_absent_when_a_window_emitted) {
  const Answer answer = ask("stream R = A .where(v > 1) .window(1s) .aggregate(n: count()) .where(n > 1) .emit()\n",
                            "@0s A {v: 1}\n@0s A {v: 2}\n@0s A {v: 2}\n@5s A {v: 2}\n");
  EXPECT_EQ(answer.came_out, 1U);
  EXPECT_FALSE(answer.nearest_miss);
}

TEST(WhyNot, time_that_was_over) {
  const Answer answer = ask("stream R = A as a -> B where u == a.u as b .within(2m) .emit()\n", "@0s A {u: 1}\n@133s B {u: 1}\n");
  EXPECT_EQ(answer.runs.front().end, End::expired);
  EXPECT_EQ(first_change(answer), "`within` of 2m 13s instead of 2m");
}

TEST(WhyNot, time_between_two_steps) {
  const Answer answer = ask("stream R = A as a -> B as b .step_within(5s) -> C as c .within(1m) .emit()\n", "@0s A {}\n@8s B {}\n@9s C {}\n");
  ASSERT_FALSE(answer.runs.front().refusals.empty());
  EXPECT_EQ(answer.runs.front().refusals.front().reasons.front().found, "8s after the step before, 3s too late");
  EXPECT_EQ(first_change(answer), "`step_within of B as b` of 8s instead of 5s");
}

TEST(WhyNot, too_few_events_of_a_counted_step) {
  const Answer answer = ask("stream R = A{5,} as a -> B as b .partition_by(u) .within(2m) .emit()\n",
                            "@0s A {u: 1}\n@1s A {u: 1}\n@2s A {u: 2}\n@3s A {u: 1}\n@4s A {u: 1}\n@5s B {u: 1}\n", "u == 1");
  EXPECT_EQ(answer.runs.front().reached, "4 A as a");
  EXPECT_EQ(answer.runs.front().waited_for, std::vector<std::string>{"1 more A"});
  EXPECT_EQ(first_change(answer), "4 A instead of 5: 1 more A needed");
}

TEST(WhyNot, a_condition_on_the_count_behind_the_pattern) {
  const Answer answer = ask("stream R = A as a -> all A as more -> B as b .within(2m) .where(count(more) >= 2) .emit()\n", "@0s A {}\n@1s A {}\n@5s B {}\n");
  ASSERT_EQ(answer.matches.size(), 1U);
  EXPECT_FALSE(answer.matches.front().came_out);
  EXPECT_EQ(answer.matches.front().id.size(), 32U);
  ASSERT_TRUE(answer.matches.front().stop);
  EXPECT_EQ(answer.matches.front().stop->reasons.front().found, "1 is 1 below 2");
  EXPECT_EQ(first_change(answer), "if `count(more) >= 2` had held: 1 is 1 below 2; 1 more A needed");
}

TEST(WhyNot, an_event_that_must_not_come) {
  for (const std::string_view program : {"stream R = A as a -> NOT C where u == a.u -> B as b .within(1m) .emit()\n",
                                         "stream R = A as a -> B as b .not(C where u == a.u) .within(1m) .emit()\n",
                                         "pattern P = SEQ(A as a, NOT C where u == a.u, B as b) within 1m\nstream R = P .emit()\n",
                                         "stream R = A as a -> NOT C .within(1m) .emit()\n"}) {
    const Answer answer = ask(std::string(program), "@0s A {u: 1}\n@1s C {u: 1}\n@2s B {u: 1}\n@99s A {u: 2}\n", "u == 1");
    ASSERT_FALSE(answer.runs.empty()) << program;
    EXPECT_EQ(answer.runs.front().end, End::cancelled) << program;
    ASSERT_TRUE(answer.runs.front().ended_by) << program;
    EXPECT_EQ(answer.runs.front().ended_by->position, 1U) << program;
    EXPECT_TRUE(first_change(answer).starts_with("without the C at 1970-01-01T00:00:01Z (event 1), which `")) << first_change(answer);
  }
}

TEST(WhyNot, all_forbidden_events_are_removed_across_epochs) {
  std::string events = "@0s A {u: 1}\n";
  for (int i = 1; i <= 6000; ++i) events += fmt::format("@{}ms C {{u: {}}}\n", i, i % 2);
  const Answer answer = ask("stream R = A as a -> NOT C where u == a.u -> B as b .within(1m) .emit()\n",
                            events + "@10s B {u: 1}\n@11s C {u: 1}\n");
  ASSERT_EQ(answer.changes.size(), 1U);
  EXPECT_EQ(answer.changes.front().removal.positions.size(), 3000U);
  EXPECT_EQ(answer.changes.front().positions, (std::vector<std::uint64_t>{0, 6001}));
}

TEST(WhyNot, a_distance_is_named_for_times_and_durations) {
  const std::string events = "@0s A {}\n@8s B {}\n";
  EXPECT_EQ(first_change(ask("stream R = B .select(d: 8s) .where(d > 10s) .emit()\n", events)),
            "if `d > 10s` had held: 8s is 2s below 10s");
  const std::string change =
      first_change(ask("stream R = B .where(timestamp > @1970-01-01T00:00:10Z) .emit()\n", events));
  EXPECT_NE(change.find("had held: 1970-01-01T00:00:08Z is 2s below"), std::string::npos) << change;
}

TEST(WhyNot, an_event_that_a_strict_run_does_not_take) {
  const Answer answer = ask("stream R = A as a -> B as b .within(1m) .strict() .emit()\n", "@0s A {u: 1}\n@1s A {u: 2}\n@3s B {u: 1}\n", "u == 1");
  EXPECT_EQ(answer.runs.front().end, End::broken);
  EXPECT_EQ(first_change(answer), "without `.strict()`");
}

TEST(WhyNot, parts_in_any_order) {
  const Answer answer = ask("pattern P = A as a AND B as b AND C as c within 10s partition by u\nstream R = P .emit()\n",
                            "@0s A {u: 1}\n@1s C {u: 1}\n@12s B {u: 1}\n", "u == 1");
  EXPECT_EQ(answer.runs.front().waited_for, std::vector<std::string>{"B as b"});
  EXPECT_EQ(first_change(answer), "`within` of 12s instead of 10s");
}

TEST(WhyNot, alternatives) {
  const Answer answer = ask("pattern P = SEQ(A as a, B as b) OR SEQ(A as x, C where v > 3 as c) within 10s\nstream R = P .emit()\n", "@0s A {}\n@1s C {v: 2}\n");
  EXPECT_EQ(answer.runs.size(), 2U);
  EXPECT_EQ(first_change(answer), "if `v > 3` had held: 2 is 1 below 3");
}

TEST(WhyNot, another_partition) {
  const Answer answer = ask("stream R = A as a -> B as b .partition_by(k) .within(1m) .emit()\n", "@0s A {k: 1, u: 1}\n@1s B {k: 2, u: 1}\n", "u == 1");
  ASSERT_FALSE(answer.runs.front().refusals.empty());
  EXPECT_EQ(answer.runs.front().refusals.front().reasons.front().text, "partition by k");
  EXPECT_EQ(answer.runs.front().refusals.front().reasons.front().found, "2 is not 1");
}

TEST(WhyNot, elements_that_do_not_rise) {
  const Answer answer = ask("stream R = A as a -> all B where v > b.v as b -> C as c .within(1m) .stam() .emit()\n", "@0s A {}\n@1s B {v: 5}\n@2s B {v: 4}\n");
  const std::vector<Refusal>& refusals = answer.runs.front().refusals;
  ASSERT_EQ(refusals.size(), 1U);
  EXPECT_EQ(refusals.front().reasons.front().found, "4 is 1 below 5");
}

TEST(WhyNot, operators_and_filters_before_the_pattern) {
  const Answer answer = ask("stream Clean = A .where(level > 3 and ok) .select(u: u)\nstream R = Clean where u > 0 as a -> B as b .within(1m) .emit()\n",
                            "@0s A {u: 1, level: 2, ok: true}\n@2s B {u: 1}\n@3s A {u: 0, level: 5, ok: true}\n");
  ASSERT_EQ(answer.stops.size(), 1U);
  EXPECT_EQ(answer.stops.front().stream, "Clean");
  EXPECT_EQ(answer.stops.front().reasons.front().found, "2 is 1 below 3");
  ASSERT_EQ(answer.not_opened.size(), 1U);
  EXPECT_EQ(answer.not_opened.front().reasons.front().found, "0 is equal to 0");
  EXPECT_EQ(first_change(answer), "if `level > 3` had held: 2 is 1 below 3");
}

TEST(WhyNot, operators_before_the_first_arrow_belong_to_the_stream) {
  const Answer answer = ask("stream R = A as a .where(v > 1) .select(u: u) -> B where u == a.u as b .within(1m) .emit()\n", "@0s A {u: 1, v: 1}\n@1s A {u: 2, v: 2}\n");
  ASSERT_EQ(answer.stops.size(), 1U);
  EXPECT_EQ(answer.stops.front().stream, "R");
  ASSERT_EQ(answer.runs.size(), 1U);
  EXPECT_EQ(answer.runs.front().events.front().event->type, "A");
}

TEST(WhyNot, a_limit_behind_the_pattern) {
  const Answer answer = ask("stream R = A as a -> B where u == a.u as b .within(1m) .limit(1) .emit()\n", "@0s A {u: 1}\n@1s B {u: 1}\n@3s A {u: 2}\n@4s B {u: 2}\n", "u == 2");
  EXPECT_EQ(first_change(answer), "without `.limit(1)`");
  EXPECT_NE(render_text(answer).find("stopped by `limit(1)`"), std::string::npos);
}

TEST(WhyNot, a_stream_without_a_pattern) {
  const Answer answer = ask("stream R = A where kind == \"x\" .where(v > 3) .emit(v: v)\n", "@0s A {kind: \"x\", v: 2}\n@1s A {kind: \"y\", v: 9}\n@2s A {kind: \"x\"}\n");
  EXPECT_EQ(answer.came_out, 0U);
  ASSERT_EQ(answer.stops.size(), 2U);
  EXPECT_EQ(answer.stops[1].by, "A where kind == \"x\"");
  EXPECT_EQ(answer.stops[1].reasons.front().found, "\"y\" is not \"x\"");
  EXPECT_EQ(answer.stops[0].events, 2U);
  EXPECT_EQ(first_change(answer), "if `v > 3` had held: 2 is 1 below 3");
}

TEST(WhyNot, a_selection_is_asked_about_as_it_is) {
  const Answer answer = ask("stream R = A as a -> B where v > a.v as b .within(1m) .selection(any) .emit()\n", "@0s A {v: 5}\n@1s B {v: 4}\n@2s A {v: 3}\n@3s B {v: 4}\n");
  EXPECT_EQ(answer.matches.size(), 1U);
  EXPECT_TRUE(answer.matches.front().came_out);
  EXPECT_EQ(answer.notes.size(), 1U);
}

TEST(WhyNot, rows_held_for_the_watermark_are_the_events_that_came) {
  const Answer answer = ask("stream R = A as a -> B where v > a.v as b .within(1m) .watermark(out_of_order: 5s) .emit()\n",
                            "@0s A {v: 5}\n@1s B {v: 4}\n@100s B {v: 3}\n", {}, "0s");
  EXPECT_EQ(answer.runs.front().events.front().event->position, 0U);
  EXPECT_EQ(first_change(answer), "if `v > a.v` had held: 4 is 1 below 5");
  EXPECT_EQ(answer.changes.front().positions, (std::vector<std::uint64_t>{0, 1}));
}

/// `count` events of A, 10 ms apart.
std::string burst(int count) {
  std::string events;
  for (int i = 0; i < count; ++i) events += fmt::format("@{}ms A {{u: 1, n: {}}}\n", 10 * i, i);
  return events;
}

TEST(WhyNot, a_burst_is_told_by_some_of_its_runs) {
  for (const std::string_view program : {"stream R = A as a -> all A where u == a.u as more -> B where u == a.u as b .within(60s) .where(count(more) >= 4) .emit()\n",
                                         "stream R = A{5,} as a -> B as b .partition_by(u) .within(60s) .emit()\n"}) {
    const Answer answer = ask(std::string(program), burst(3000) + "@100s B {u: 1}\n");
    EXPECT_EQ(answer.runs_seen, 3000U) << program;
    ASSERT_EQ(answer.runs.size(), 3U);
    EXPECT_EQ(answer.runs.front().events.front().event->position, 0U);
    EXPECT_EQ(answer.runs.front().events.back().event->position, 2999U);
    EXPECT_EQ(answer.runs.front().events.size() + answer.runs.front().left_out, 3000U);
    EXPECT_GT(answer.others.at("began while many others were open, and were not looked at"), 2900U);
    // The last five events would have been enough.
    EXPECT_EQ(first_change(answer), "`within` of 1m 10s 50ms instead of 1m") << program;
    ASSERT_FALSE(answer.changes.empty());
    EXPECT_EQ(answer.changes.front().positions, (std::vector<std::uint64_t>{2995, 2996, 2997, 2998, 2999, 3000}));
  }
}

TEST(WhyNot, a_burst_of_which_matches_drop_other_runs) {
  const std::string program = "stream R = A as a -> all A where u == a.u as more -> B where u == a.u as b .within(60s) .skip(past_last) .emit()\n";
  const Answer answer = ask(program, burst(3000) + "@50s B {u: 1}\n@51s B {u: 1}\n@52s A {u: 1}\n");
  EXPECT_EQ(answer.matches_seen, 1U);
  ASSERT_EQ(answer.matches.size(), 1U);
  EXPECT_EQ(answer.matches.front().positions.size(), 3001U);
  ASSERT_FALSE(answer.runs.empty());
  EXPECT_EQ(answer.runs.front().end, End::superseded);
}

TEST(WhyNot, a_match_of_a_burst_is_found_whichever_run_gives_it) {
  // The only run in time is that of the last event.
  const std::string program = "stream R = A as a -> B where u == a.u as b .within(60s) .emit()\n";
  const Answer answer = ask(program, burst(3000) + "@89990ms B {u: 1}\n");
  EXPECT_EQ(answer.matches_seen, 1U);
  ASSERT_EQ(answer.matches.size(), 1U);
  EXPECT_EQ(answer.matches.front().positions, (std::vector<std::uint64_t>{2999, 3000}));
  EXPECT_TRUE(answer.matches.front().came_out);
  const Answer all = ask(program, burst(3000) + "@50s B {u: 1}\n");
  EXPECT_EQ(all.matches_seen, 3000U);
  EXPECT_EQ(all.matches.size(), 10U);
  EXPECT_NE(render_text(all).find("2990 more matches\n"), std::string::npos);
}

TEST(WhyNot, matches_of_a_burst_that_are_not_looked_at_stand_in_the_way_all_the_same) {
  const Answer answer = ask("stream R = A as a -> B where u == a.u as b .within(60s) .limit(2000) .emit()\n", burst(3000) + "@50s B {u: 1}\n", "n >= 2500");
  EXPECT_EQ(answer.matches_seen, 500U);
  ASSERT_EQ(answer.matches.size(), 10U);
  for (const FoundMatch& match : answer.matches) {
    EXPECT_FALSE(match.came_out);
    ASSERT_TRUE(match.stop);
    EXPECT_EQ(match.stop->by, "limit(2000)");
  }
  EXPECT_EQ(first_change(answer), "without `.limit(2000)`");
}

/// As many events A as B behind them.
std::string halves(int each) {
  std::string events;
  for (int i = 0; i < 2 * each; ++i) events += fmt::format("@{}ms {} {{u: 1, n: {}}}\n", i, i < each ? "A" : "B", i);
  return events;
}

TEST(WhyNot, changes_that_would_give_very_many_matches) {
  // Each of the events B would complete 300 matches, or thousands of them.
  const std::string events = halves(300);
  const Answer one = ask("stream R = A as a -> B where n > a.n + 50000 as b .partition_by(u) .within(5m) .selection(any) .emit()\n", events);
  EXPECT_FALSE(one.has_come_out());
  ASSERT_FALSE(one.changes.empty());
  // `n` is the position.
  const std::uint64_t first = one.changes.front().positions.front(), last = one.changes.front().positions.back(), needed = first + 50'000;
  EXPECT_EQ(first_change(one), fmt::format("if `n > a.n + 50000` had held: {} is {} below {}", last, needed - last, needed));
  const Answer all = ask("stream R = all A as a -> B where n > 50000 as b .partition_by(u) .within(5m) .selection(any) .emit()\n", events);
  EXPECT_EQ(first_change(all), "if `n > 50000` had held: 599 is 49401 below 50000");
  EXPECT_NE(render_text(all).find(
                "note: for changes that produce more than 10000 matches, only the first matches were examined\n"),
            std::string::npos);
}

TEST(WhyNot, runs_with_very_many_subsets) {
  // The first event B completes 300 runs, each of which has up to 2^300 subsets.
  const std::string events = halves(300);
  const Answer answer = ask("stream R = all A as a -> B as b .partition_by(u) .within(5m) .subsets() .where(b.n > 50000) .emit()\n", events);
  EXPECT_FALSE(answer.has_come_out());
  EXPECT_EQ(first_change(answer), "if `b.n > 50000` had held: 300 is 49700 below 50000");
  EXPECT_NE(render_text(answer).find(
                "note: only the first 333 subsets of a partial match were examined; others may have been emitted"),
            std::string::npos);
}

TEST(WhyNot, a_late_one_of_many_subsets) {
  // Of the 1,023 subsets of the first run, {0, 9} is the 512th.
  const Answer answer = ask("stream R = all A as a -> B as b .within(5m) .subsets() .where(count(a) == 2 and first(a).n == 0 and last(a).n == 9) .emit()\n", halves(10));
  EXPECT_TRUE(answer.has_come_out());
}

TEST(WhyNot, a_rule_that_gives_very_many_matches) {
  const std::string events = halves(300);
  const Answer answer = ask("stream R = A as a -> B as b .within(5m) .selection(any) .emit()\n", events);
  EXPECT_TRUE(answer.has_come_out());
  EXPECT_EQ(answer.matches_seen, 20'100U);
  EXPECT_TRUE(answer.changes.empty());
  EXPECT_NE(render_text(answer).find("note: the input after the first 20100 matches was not examined. Hint: narrow the "
                                     "search with --where or --around\n"),
            std::string::npos);
  // Those that nothing can bring back are counted.
  const Answer stopped = ask("stream R = A as a -> B as b .within(5m) .selection(any) .where(a.u > 1) .emit()\n", events);
  EXPECT_FALSE(stopped.has_come_out());
  EXPECT_EQ(stopped.matches_seen, 90'000U);
  EXPECT_NE(render_text(stopped).find("note: 80000 stopped matches were only counted"), std::string::npos);
  EXPECT_EQ(first_change(stopped), "if `a.u > 1` had held: 1 is equal to 1");
}

TEST(WhyNot, a_bound_too_short_for_an_absence) {
  const std::string events = "@0s A {u: 1}\n@100s A {u: 1}\n@200s A {u: 1}\n@250s A {u: 2}\n@900s C {}\n";
  for (const std::string_view program : {"stream R = A{3,} as a -> NOT B .partition_by(u) .within(2m) .emit()\n",
                                         "stream R = A as a -> all A where u == a.u as more -> NOT B where u == a.u .within(2m) .where(count(more) >= 2) .emit()\n"}) {
    const Answer answer = ask(std::string(program), events, "u == 1");
    const auto bound = std::ranges::find(answer.changes, Change::Kind::bound, &Change::kind);
    ASSERT_NE(bound, answer.changes.end()) << program;
    EXPECT_EQ(bound->text, "`within` of 3m 20s instead of 2m");
    EXPECT_EQ(bound->positions, (std::vector<std::uint64_t>{0, 1, 2}));
  }
}

TEST(WhyNot, names_that_no_event_has) {
  const std::string program = "stream R = Login as a -> Logot as b .within(1m) .emit()\n", events = "@0s Login {user: 1}\n@1s Logout {user: 1}\n";
  EXPECT_EQ(ask(program, events).unknown_names,
            std::vector<std::string>{"no input event has the type `Logot`; did you mean `Logout`?"});
  const std::string text = render_text(ask(program, events, "usr == 1"));
  EXPECT_NE(text.find("No input event matches the query.\n  no input event has a field `usr`; did you mean `user`?\n"),
            std::string::npos)
      << text;
  // What must not come may stay away.
  EXPECT_TRUE(ask("stream R = Login as a -> NOT Nothing -> Logout as b .within(1m) .emit()\n", events).unknown_names.empty());
}

TEST(WhyNot, what_events_say_reaches_no_terminal_as_it_is) {
  const std::string text = render_text(ask("stream R = A as a -> B where u == a.u as b .within(1m) .emit()\n", "@0s A {u: \"\x1b[2J\"}\n@1s B {u: \"\x1b]0;x\x07\"}\n"));
  EXPECT_EQ(text.find('\x1b'), std::string::npos);
  EXPECT_NE(text.find("u: \"?[2J\""), std::string::npos) << text;
}

TEST(WhyNot, it_did_match) {
  const Answer answer = ask("stream R = A as a -> B as b .within(1m) .emit()\n", "@0s A {u: 1}\n@1s B {u: 1}\n@5s A {u: 2}\n@6s B {u: 2}\n", "u == 1");
  ASSERT_EQ(answer.matches.size(), 1U);
  EXPECT_TRUE(answer.matches.front().came_out);
  EXPECT_TRUE(answer.changes.empty());
  EXPECT_TRUE(render_text(answer).starts_with("R did match where u == 1\n"));
}

TEST(WhyNot, nothing_fits_and_nothing_is_missing) {
  const Answer nothing = ask("stream R = A as a -> B as b .within(1m) .emit()\n", "@0s A {u: 1}\n", "u == 9");
  EXPECT_NE(render_text(nothing).find("No input event matches the query."), std::string::npos);
  const Answer lacking = ask("stream R = A as a -> B as b .within(1m) .emit()\n", "@0s A {u: 1}\n@99s A {u: 2}\n", "u == 1");
  EXPECT_NE(render_text(lacking).find("Partial match 1 lacked B as b, until 1970-01-01T00:01:00Z."), std::string::npos);
}

TEST(WhyNot, only_the_window_counts) {
  const std::string program = "stream R = A as a -> B where u == a.u as b .within(10s) .emit()\n";
  const std::string events = "@0s A {u: 1}\n@500s A {u: 2}\n@512s B {u: 2}\n@1000s A {u: 3}\n";
  const Answer answer = ask(program, events, {}, "505s");
  ASSERT_EQ(answer.runs.size(), 1U);
  EXPECT_EQ(answer.runs.front().events.front().event->position, 1U);
  EXPECT_EQ(first_change(answer), "`within` of 12s instead of 10s");
}

TEST(WhyNot, wrong_questions_are_errors) {
  const std::string program = "stream R = A .where(v > 1)\n";
  EXPECT_FALSE(ask_for(program, "@0s A {}\n", {.rule = "Q", .where = {}}).ok());
  const Result<Answer> cut = ask_for(program, "@0s A {}\n", {.rule = "R", .where = "v =="});
  ASSERT_FALSE(cut.ok());
  EXPECT_TRUE(cut.error().message().starts_with("invalid condition `v ==`:"));
  EXPECT_FALSE(ask_for(program, "@0s A {}\n", {.rule = "R", .where = "nothing(v)"}).ok());
}

TEST(WhyNot, the_whole_answer_as_json) {
  const Answer answer = ask("stream R = A as a -> B where v > 5000 as b .within(1m) .emit()\n", "@0s A {u: 1}\n@8s B {u: 1, v: 4990}\n");
  const std::string json = render_json(answer);
  EXPECT_NE(json.find("\"reasons\": [{\"condition\": \"v > 5000\", \"found\": \"4990 is 10 below 5000\", \"left\": 4990, \"right\": 5000}]"), std::string::npos) << json;
  EXPECT_NE(json.find("\"end\": \"open\""), std::string::npos);
}

}  // namespace
}  // namespace varpulis::whynot
