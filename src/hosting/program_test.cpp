#include "hosting/program.h"

#include "formats/register.h"

#include <filesystem>
#include <fstream>
#include <future>

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "connect/register.h"
#include "engine/compile.h"
#include "functions/register.h"
#include "hosting/host.h"
#include "hosting/in_doubt.h"
#include "hosting/testing/latch.h"
#include "ops/register.h"

namespace varpulis::hosting {
namespace {

const catalog::Catalog& extensions() {
  static const catalog::Catalog catalog = [] {
    catalog::Catalog everything;
    ops::register_operators(everything);
    functions::register_functions(everything);
    functions::register_aggregates(everything);
    formats::register_formats(everything);
    connect::register_connectors(everything);
    return everything;
  }();
  return catalog;
}

std::shared_ptr<const plan::Plan> plan_of(std::string_view text) {
  const engine::Compilation compilation = engine::compile("main.vpl", std::string(text), extensions(), {.purpose = sema::Purpose::run});
  EXPECT_NE(compilation.plan, nullptr);
  return compilation.plan;
}

/// The machine's own, for threads that wait.
class SteadyClock final : public Clock {
 public:
  explicit SteadyClock(std::int64_t tick = 100'000) : tick_(tick) {}
  [[nodiscard]] std::int64_t now() override { return ++ticks_ * tick_; }
  [[nodiscard]] std::int64_t date() override { return 1'700'000'000 * ns_per_s + now(); }
  [[nodiscard]] bool wait_until(std::int64_t /*moment*/) override { return true; }

 private:
  const std::int64_t tick_;
  std::atomic<std::int64_t> ticks_ = 0;
};

/// What came of the events, or why they were not taken.
std::string outcome(Program& program, const std::vector<std::string_view>& events) {
  std::promise<std::string> promise;
  program.take(events, [&promise](const Result<Taken>& answer) {
    promise.set_value(answer ? answer->results + (answer->bad_records > 0 ? fmt::format("{} bad", answer->bad_records) : "") : answer.error().message());
  });
  return promise.get_future().get();
}

constexpr std::string_view counts = "stream Counts = T .window(3) .aggregate(n: count(), sum: sum(v)) .emit(n: n, sum: sum)";

TEST(Program, answers_with_what_came_of_the_events) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  const std::shared_ptr<Program> program = host->start("owner", "a", "counts", 1, plan_of(counts)).value();
  EXPECT_EQ(outcome(*program, {R"({"event_type": "T", "v": 1})", R"({"event_type": "T", "v": 2})"}), "");
  EXPECT_NE(outcome(*program, {R"({"event_type": "T", "data": {"v": 4}})"}).find(R"("data": {"n": 3, "sum": 7)"), std::string::npos);
  EXPECT_EQ(outcome(*program, {R"({"event_type": "T", "v": )"}), "1 bad");
  EXPECT_EQ(program->events(), 3U);
  EXPECT_EQ(program->outputs(), 1U);
}

TEST(Program, samples_whole_objects_of_which_it_reads_one_member) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  const auto program = host->start("owner", "a", "nested", 1, plan_of("stream S = T .emit(v: u.a)")).value();
  const std::string event = fmt::format(R"({{"event_type": "T", "u": {{"a": 7, "unread": "{:300}"}}}})", "");
  const auto send_and_sample = [&] {
    for (int i = 0; i < 2; ++i) EXPECT_NE(outcome(*program, {event}).find(R"("v": 7)"), std::string::npos);
    const auto sample = std::make_shared<std::promise<Sample>>();
    std::future<Sample> future = sample->get_future();
    program->between_steps([&program, sample] { sample->set_value(program->sample("T").value()); });
    return future.get().rows;
  };
  EXPECT_TRUE(send_and_sample().empty());
  EXPECT_NE(send_and_sample().at(0).find("unread"), std::string::npos);
}

TEST(Program, answers_at_once_what_it_takes_in_pieces) {
  SteadyClock clock;
  const TestFolder folder;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.folder = folder / "state"}).value();
  const std::shared_ptr<Program> program = host->start("owner", "a", "lengths", 1, plan_of("stream Lengths = T .emit(n: len(text))")).value();
  // One entry of the journal has a part of them only.
  std::vector<std::string> texts;
  for (std::size_t i = 1; i <= 9; ++i) texts.push_back(fmt::format(R"({{"event_type": "T", "text": "{}"}})", std::string(i * 25'000, 'x')));
  const std::string results = outcome(*program, {texts.begin(), texts.end()});
  for (std::size_t i = 1; i <= 9; ++i) EXPECT_NE(results.find(fmt::format("\"n\": {}", i * 25'000)), std::string::npos) << i;
}

TEST(Program, counts_the_bad_records_of_all_pieces) {
  SteadyClock clock;
  const TestFolder folder;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.folder = folder / "state"}).value();
  const std::shared_ptr<Program> program = host->start("owner", "a", "lengths", 1, plan_of("stream Lengths = T .emit(n: len(text))")).value();
  std::vector<std::string> texts = {"{", "{"};
  const std::string long_text(200'000, 'x');
  for (int i = 0; i < 9; ++i) texts.push_back(fmt::format(R"({{"event_type": "T", "text": "{}"}})", long_text));
  texts.emplace_back("{");
  EXPECT_TRUE(outcome(*program, {texts.begin(), texts.end()}).ends_with("3 bad"));
}

/// What listeners and clients get of requests that all wait when the program comes to them.
std::vector<std::string> heard_of(Program& program, const std::vector<std::vector<std::string_view>>& requests) {
  const auto values_in = [](std::string_view lines) {
    std::string values;
    for (std::size_t at = lines.find("\"v\": "); at != std::string_view::npos; at = lines.find("\"v\": ", at + 1))
      values += lines[at + 5];
    return values;
  };
  std::vector<std::string> heard;
  const ResultFeed::Subscription listening = program.results().listen([&](const ResultsPtr& results) {
    if (results->kind == Results::Kind::events) heard.push_back("given " + values_in(results->text));
  });
  std::promise<void> may_begin;
  Latch answered(static_cast<std::ptrdiff_t>(requests.size()));
  program.between_steps([ready = may_begin.get_future().share()] { ready.wait(); });
  for (const std::vector<std::string_view>& events : requests) {
    program.take(events, [&](const Result<Taken>& answer) {
      heard.push_back(fmt::format("answer {}, {} bad", values_in(answer->results), answer->bad_records));
      answered.count_down();
    });
  }
  may_begin.set_value();
  answered.wait();
  return heard;
}

std::uint64_t steps_of(Program& program) {
  std::promise<std::uint64_t> steps;
  program.between_steps([&] { steps.set_value(program.numbers().measured.steps.count()); });
  return steps.get_future().get();
}

TEST(Program, keeps_its_epochs_large_while_it_waits_for_a_processor) {
  SteadyClock clock(ns_per_s);  // every step takes seconds, as on an overloaded host
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  const auto program = host->start("owner", "a", "none", 1, plan_of("stream S = T .where(v < 0) .emit(v: v)")).value();
  for (const std::size_t count : {1U, 5000U})
    EXPECT_EQ(outcome(*program, std::vector<std::string_view>(count, R"({"event_type": "T", "v": 1})")), "");
  EXPECT_EQ(program->events(), 5001U);
  EXPECT_LT(steps_of(*program), 1000U);
}

TEST(Program, tells_apart_what_comes_of_requests_that_share_an_epoch) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  const auto plan = plan_of(
      "stream High = T .where(v > 2) .emit(v: v)\nstream Pairs = U .window(2) .aggregate(v: sum(v)) .emit(v: v)");
  const std::shared_ptr<Program> program = host->start("owner", "a", "high", 1, plan).value();
  // The first epochs of a pipeline are small.
  ASSERT_EQ(outcome(*program, std::vector<std::string_view>(200, R"({"event_type": "T", "v": 1})")), "");
  const std::uint64_t steps_before = steps_of(*program);
  const std::vector<std::string> heard = heard_of(
      *program, {{R"({"event_type": "T", "v": 3})", R"({"event_type": "U", "v": 1})", R"({"event_type": "T", "v": 4})"},
                 {"{"},
                 {R"({"event_type": "T", "v": 1})"},
                 {R"({"event_type": "U", "v": 6})", "{", R"({"event_type": "T", "v": 5})", "{"},
                 {R"({"event_type": "T", "v": 9})"}});
  const std::vector<std::string> expected = {"given 34", "answer 34, 0 bad", "answer , 1 bad", "answer , 0 bad",
                                             "given 75", "answer 75, 2 bad", "given 9",        "answer 9, 0 bad"};
  EXPECT_EQ(heard, expected);
  EXPECT_EQ(steps_of(*program), steps_before + 1);
}

TEST(Program, answers_with_what_an_event_releases_or_closes_of_earlier_requests) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  const auto plan =
      plan_of("stream Sums = T .watermark(out_of_order: 1h) .window(1h) .aggregate(v: sum(v)) .emit(v: v)");
  const std::shared_ptr<Program> program = host->start("owner", "a", "sums", 1, plan).value();
  const std::vector<std::string> heard =
      heard_of(*program, {{R"({"event_type": "T", "timestamp": "2020-01-01T00:10:00Z", "v": 1})"},
                          {R"({"event_type": "T", "timestamp": "2020-01-01T01:10:00Z", "v": 5})"},
                          {R"({"event_type": "T", "timestamp": "2020-01-01T00:20:00Z", "v": 2})"},
                          {R"({"event_type": "T", "timestamp": "2020-01-01T02:10:00Z", "v": 7})"},
                          {R"({"event_type": "T", "timestamp": "2020-01-01T02:20:00Z", "v": 1})"}});
  const std::vector<std::string> expected = {"answer , 0 bad", "answer , 0 bad",  "answer , 0 bad",
                                             "given 3",        "answer 3, 0 bad", "answer , 0 bad"};
  EXPECT_EQ(heard, expected);
}

/// Whether the answer to an event was given on this thread, which the program could borrow.
bool answers_on_lent_thread(Program& program) {
  std::promise<std::thread::id> thread;
  std::function<void(bool)> lent;
  program.take(
      {R"({"event_type": "T", "v": 1})"},
      [&thread](const Result<Taken>& /*answer*/) { thread.set_value(std::this_thread::get_id()); },
      [&lent](std::function<void(bool)> work) { lent = std::move(work); });
  lent(true);
  return thread.get_future().get() == std::this_thread::get_id();
}

TEST(Program, borrows_a_thread_only_for_steps_that_wait_for_nothing) {
  SteadyClock clock(1);
  const TestFolder folder;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  const std::string writing =
      fmt::format("connector Out = file(path: \"{}\")\nstream All = T .to(Out)", folder / "out.jsonl");
  const std::shared_ptr<Program> plain = host->start("one", "a", "plain", 1, plan_of(counts)).value(),
                                 writes = host->start("other", "b", "writes", 2, plan_of(writing)).value();
  // A program is not idle until the thread that started it has let go of it.
  while (!answers_on_lent_thread(*plain)) std::this_thread::yield();
  for (int i = 0; i < 200; ++i) {
    EXPECT_FALSE(answers_on_lent_thread(*writes));
    std::this_thread::yield();
  }
}

TEST(Program, lets_others_have_their_turn_before_it_has_done_all) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.threads = 1}).value();
  const std::shared_ptr<Program> busy = host->start("one", "a", "busy", 1, plan_of(counts)).value(), quick = host->start("other", "b", "quick", 2, plan_of(counts)).value();
  std::promise<void> may_begin, has_ended;
  busy->between_steps([ready = may_begin.get_future().share()] { ready.wait(); });
  std::string order;
  busy->take(std::vector<std::string_view>(10'000, R"({"event_type": "T", "v": 1})"),
             [&](const Result<Taken>& /*answer*/) {
               order += "busy";
               has_ended.set_value();
             });
  quick->take({R"({"event_type": "T", "v": 1})"}, [&](const Result<Taken>& /*answer*/) { order += "quick "; });
  may_begin.set_value();
  has_ended.get_future().wait();
  EXPECT_EQ(order, "quick busy");
}

TEST(Program, refuses_more_than_it_can_keep) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  const std::shared_ptr<Program> program = host->start("owner", "a", "counts", 1, plan_of(counts)).value();
  std::promise<void> may_go_on;
  program->between_steps([ready = may_go_on.get_future().share()] { ready.wait(); });
  const std::string event = fmt::format(R"({{"event_type": "T", "text": "{}"}})", std::string(1 << 20, 'x'));
  std::string refusal;
  std::atomic<int> taken = 0, answered = 0;
  for (; refusal.empty() && taken < 1000; ++taken) {
    program->take({event}, [&](const Result<Taken>& answer) {
      if (!answer) refusal = answer.error().message();
      ++answered;
    });
  }
  EXPECT_EQ(refusal,
            "the input queue of pipeline counts is full. Hint: retry with backoff, or send events more slowly");
  EXPECT_EQ(answered, 1);
  may_go_on.set_value();
  std::string later;
  do later = outcome(*program, {R"({"event_type": "T", "v": 1})"});
  while (later == refusal);
  EXPECT_EQ(later.find("counts"), std::string::npos) << later;
}

TEST(Program, answers_what_is_asked_once_it_has_ended) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  const std::shared_ptr<Program> program = host->start("owner", "a", "counts", 1, plan_of(counts)).value();
  host->end("a");
  std::promise<std::uint64_t> events;
  program->between_steps([&] { events.set_value(program->numbers().engine.events); });
  EXPECT_EQ(events.get_future().get(), 0U);
}

TEST(Program, goes_on_where_it_was_killed) {
  SteadyClock clock;
  const TestFolder folder;
  for (int life = 1; life <= 5; ++life) {
    const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.folder = folder / "state"}).value();
    const std::shared_ptr<Program> program = host->start("owner", "a", "counts", 1, plan_of(counts)).value();
    const std::string results = outcome(*program, {R"({"event_type": "T", "v": 1})"});
    EXPECT_EQ(results.find(R"("n": 3, "sum": 3)") != std::string::npos, life % 3 == 0) << life << results;
    std::vector<std::string> errors;
    if (life % 2 == 0) {
      EXPECT_TRUE(host->close(10 * ns_per_s, errors));
    }
    EXPECT_TRUE(errors.empty());
  }
}

TEST(Program, lets_another_version_take_over) {
  SteadyClock clock;
  const TestFolder folder;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.folder = folder / "state"}).value();
  const std::shared_ptr<Program> program = host->start("owner", "a", "counts", 1, plan_of(counts)).value();
  EXPECT_EQ(outcome(*program, {R"({"event_type": "T", "v": 1})", R"({"event_type": "T", "v": 1})"}), "");
  std::promise<bool> done;
  program->reload(plan_of(std::string(counts) + "\nstream All = T .emit(v: v)"), nullptr,
                  [&](const auto& changes) { done.set_value(changes.ok()); });
  EXPECT_TRUE(done.get_future().get());
  const std::string results = outcome(*program, {R"({"event_type": "T", "v": 1})"});
  EXPECT_NE(results.find(R"("n": 3, "sum": 3)"), std::string::npos) << results;
  EXPECT_NE(results.find(R"("event_type": "All")"), std::string::npos) << results;
}

TEST(Program, takes_no_event_and_no_thread_until_the_store_has_answered) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.threads = 1}).value();
  const std::shared_ptr<Program> program =
      host->start("owner", "a", "a", 1, plan_of("stream S = T .emit(version: 1)")).value();
  const std::shared_ptr<Program> other = host->start("owner", "b", "b", 2, plan_of(counts)).value();
  for (const bool is_stored : {false, true}) {
    std::promise<std::function<void(Result<void>)>> asked;
    std::promise<bool> done;
    program->reload(
        plan_of("stream S = T .emit(version: 2)"), [&](auto kept) { asked.set_value(std::move(kept)); },
        [&](const auto& changes) { done.set_value(changes.ok()); });
    const std::function<void(Result<void>)> answer = asked.get_future().get();
    std::promise<std::string> results;
    program->take({R"({"event_type": "T"})"}, [&](const Result<Taken>& got) { results.set_value(got->results); });
    EXPECT_EQ(outcome(*other, {R"({"event_type": "T", "v": 1})"}), "");
    answer(is_stored ? Result<void>() : Error(ErrorCode::io, "the disk is full"));
    EXPECT_EQ(done.get_future().get(), is_stored);
    EXPECT_NE(results.get_future().get().find(is_stored ? R"("version": 2)" : R"("version": 1)"), std::string::npos);
  }
}

TEST(Program, may_end_before_the_store_has_answered) {
  SteadyClock clock;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {}).value();
  std::promise<std::function<void(Result<void>)>> asked;
  std::string why;
  host->start("owner", "a", "counts", 1, plan_of(counts))
      .value()
      ->reload(
          plan_of(counts), [&](auto kept) { asked.set_value(std::move(kept)); },
          [&](const auto& changes) { why = changes.error().message(); });
  const std::function<void(Result<void>)> answer = asked.get_future().get();
  host->end("a");
  EXPECT_EQ(why, "pipeline counts has shut down. Hint: check its status with `varpulis pipelines`");
  answer({});
}

TEST(Program, keeps_its_identity_under_another_number) {
  SteadyClock clock;
  const TestFolder folder;
  const auto identity = [&](const std::string& id, std::uint32_t number) {
    const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.folder = folder / "state"}).value();
    return host->start("owner", id, id, number, plan_of(counts)).value()->who().state_id;
  };
  const std::string first = identity("a", 1);
  EXPECT_EQ(first.size(), 16U);
  EXPECT_EQ(identity("a", 2), first);
  EXPECT_NE(identity("b", 1), first);
  // As release 0.2 has left it.
  std::filesystem::create_directories(folder / "state/programs/old");
  EXPECT_EQ(identity("old", 26), "0000001a");
  EXPECT_EQ(identity("old", 3), "0000001a");
}

TEST(Program, stops_where_its_state_grows_beyond_what_it_may_use) {
  SteadyClock clock;
  std::promise<std::string> stopped;
  const std::unique_ptr<Host> host =
      Host::open(extensions(), clock, {.memory = {.program = 100'000}, .stopped = [&](const std::string&, const Error& cause) { stopped.set_value(cause.message()); }}).value();
  const std::shared_ptr<Program> program = host->start("owner", "a", "hoard", 1, plan_of("stream All = T .window(1000000) .aggregate(x: collect(v)) .emit(x: x)")).value();
  const std::string event = fmt::format(R"({{"event_type": "T", "v": "{}"}})", std::string(1000, 'x'));
  std::string last;
  for (int i = 0; i < 100'000 && last.empty(); ++i) last = outcome(*program, {event});
  const std::string cause = stopped.get_future().get();
  // The last request comes either after the stop or just before it.
  EXPECT_TRUE(last == cause || last == in_doubt(Error(ErrorCode::limit_exceeded, cause)).message()) << last;
  EXPECT_NE(last.find("the largest consumer is All"), std::string::npos) << last;
  EXPECT_EQ(outcome(*program, {event}), cause);
}

TEST(Program, does_not_claim_that_journaled_events_were_refused) {
  SteadyClock clock(ns_per_s);  // each step checks the limit
  const TestFolder folder;
  const std::unique_ptr<Host> host =
      Host::open(extensions(), clock,
                 {.folder = folder / "state", .checkpoint_interval = ns_per_day, .memory = {.program = 100'000}})
          .value();
  const std::shared_ptr<Program> program =
      host->start("owner", "a", "hoard", 1,
                  plan_of("stream All = T .window(1000000) .aggregate(x: collect(v)) .emit(x: x)"))
          .value();
  const std::string event = fmt::format(R"({{"event_type": "T", "v": "{}"}})", std::string(1000, 'x'));
  // The pipeline stops in the middle of this request, whose events recovery will process.
  const std::vector<std::string_view> events(2000, event);
  std::promise<Result<Taken>> answer;
  program->take(events, [&answer](Result<Taken> taken) { answer.set_value(std::move(taken)); });
  const Result<Taken> taken = answer.get_future().get();
  ASSERT_FALSE(taken.ok());
  EXPECT_EQ(taken.error().code(), ErrorCode::unavailable);
  EXPECT_NE(taken.error().message().find("may have been processed"), std::string::npos) << taken.error().message();
}

TEST(Program, takes_from_connectors_what_is_allowed_and_the_rest_later) {
  SteadyClock clock;
  const TestFolder folder;
  std::ofstream(folder / "events.jsonl") << [] {
    std::string lines;
    for (int i = 0; i < 10; ++i) lines += fmt::format("{{\"event_type\": \"T\", \"v\": {}}}\n", i);
    return lines;
  }();
  std::atomic<std::uint64_t> brought = 0, refusals = 0;
  std::atomic<bool> is_generous = false;
  std::promise<void> is_refused_often, is_done;
  const auto allow = [&](const std::string& owner, std::uint64_t events) -> Allowance {
    EXPECT_EQ(owner, "plant");
    EXPECT_LE(events, 2U);
    brought += events;
    if (is_generous || brought < 5) return {.events_max = 2};
    if (++refusals == 5) is_refused_often.set_value();
    return {.wait_ns = ns_per_ms, .events_max = 2, .why = "too much"};
  };
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.allow = allow}).value();
  std::atomic<int> notes = 0, results = 0;
  const ResultFeed::Subscription subscription = host->results_of("plant").listen([&](const ResultsPtr& each) {
    if (each->text == "too much") ++notes;
    if (each->kind == Results::Kind::events && (results += static_cast<int>(each->count)) == 10) is_done.set_value();
  });
  const std::string text = fmt::format("connector F = file(path: \"{}\")\nstream S = T.from(F) .emit(v: v)", folder / "events.jsonl");
  const std::shared_ptr<Program> program = host->start("plant", "a", "reads", 1, plan_of(text)).value();
  is_refused_often.get_future().wait();
  EXPECT_EQ(program->events(), 5U);  // one in the first epoch, then two in each
  EXPECT_EQ(notes, 1);
  is_generous = true;
  is_done.get_future().wait();
  host->end("a");
  EXPECT_EQ(program->events(), 10U);
}

TEST(Program, ends_goes_on_and_is_removed) {
  SteadyClock clock;
  const TestFolder folder;
  const std::unique_ptr<Host> host = Host::open(extensions(), clock, {.folder = folder / "state"}).value();
  for (int life = 1; life <= 3; ++life) {
    const std::shared_ptr<Program> program = host->start("owner", "a", "counts", 1, plan_of(counts)).value();
    EXPECT_EQ(outcome(*program, {R"({"event_type": "T", "v": 1})"}).find(R"("n": 3, "sum": 3)") != std::string::npos, life == 3);
    host->end("a");
    EXPECT_EQ(host->find("a"), nullptr);
    EXPECT_EQ(outcome(*program, {R"({"event_type": "T", "v": 1})"}),
              "pipeline counts has shut down. Hint: check its status with `varpulis pipelines`");
  }
  EXPECT_TRUE(std::filesystem::exists(folder / "state/programs/a"));
  EXPECT_TRUE(host->remove("a", 1));
  EXPECT_FALSE(std::filesystem::exists(folder / "state/programs/a"));
}

}  // namespace
}  // namespace varpulis::hosting
