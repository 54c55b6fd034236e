// Partitioned programs must produce the outputs, order and counters of one worker, also with late events.
#include "plan/partitioning.h"

#include <array>
#include <map>

#include <gtest/gtest.h>

#include "engine/compile.h"
#include "engine/engine.h"
#include "engine/testing/random_programs.h"
#include "engine/testing/transcript.h"
#include "library/builtin_catalog.h"

namespace varpulis::partitioning_test {
namespace {

using engine::random_programs::add_event;
using engine::random_programs::Event;
using engine::random_programs::first_difference;
using engine::random_programs::Generator;
using engine::random_programs::Transcript;

using PlanPtr = std::shared_ptr<const plan::Plan>;

engine::Compilation compile(const std::string& program) {
  static const catalog::Catalog catalog = builtin_catalog();
  return engine::compile("program", program, catalog, {});
}

/// Feeds an equal share of the events with each number of workers, with a checkpoint in between.
std::vector<std::string> run(const PlanPtr& plan, const std::vector<Event>& events, std::size_t batch,
                             const std::vector<std::size_t>& workers) {
  Transcript sink;
  std::unique_ptr<engine::Engine> engine;
  data::EpochBuilder builder(plan->projection);
  for (std::size_t part = 0, next = 0; part < workers.size(); ++part) {
    const std::string checkpoint = engine ? engine->save() : "";
    engine = std::make_unique<engine::Engine>(plan, engine::EngineOptions{.workers = workers[part]}, sink);
    EXPECT_TRUE(part == 0 || engine->load(checkpoint).ok());
    // One component uses several threads only if it is sharded.
    EXPECT_GE(engine->threads(), workers[part]);
    for (const std::size_t end = events.size() * (part + 1) / workers.size(); next < end;) {
      add_event(builder, events[next++]);
      if (builder.positions() == batch || next == end) engine->feed(builder.finish());
    }
  }
  engine->finish();
  sink.add_counters(engine->statistics());
  return std::move(sink.lines);
}

bool chains_time_windows(const plan::Plan& plan) {
  const auto time_windows = [&](std::uint32_t rank) {
    return std::ranges::count_if(plan.stages[rank].operators, [](const catalog::BoundOperator& each) {
      return each.name == "window" && each.spec->needs_time();
    });
  };
  return std::ranges::any_of(plan.stages, [&](const plan::Stage& stage) {
    return time_windows(stage.rank) > 0 &&
           std::ranges::any_of(stage.upstream, [&](std::uint32_t rank) { return time_windows(rank) > 0; });
  });
}

TEST(Partitioning, sharded_and_resharded_runs_equal_one_worker_for_random_programs) {
  std::map<std::string, int> covered = {{"join(", 0},     {"at_expiry", 0},  {".distinct", 0}, {"within: ", 0},
                                        {".throttle", 0}, {".watermark", 0}, {"late_to", 0},   {"NOT", 0},
                                        {".not", 0},      {"(k, j)", 0}};
  int programs = 0, stepped = 0, exchanging = 0, chained = 0;
  // --gtest_random_seed selects other programs.
  for (auto seed = static_cast<std::uint32_t>(GTEST_FLAG_GET(random_seed)) * 10'000, end = seed + 10'000;
       programs < 1000; ++seed) {
    ASSERT_LT(seed, end) << "too few programs can be partitioned";
    Generator generator(seed);
    const std::string program = generator.program();
    const engine::Compilation compilation = compile(program);
    const PlanPtr& plan = compilation.plan;
    EXPECT_TRUE(plan) << program << compilation.diagnostics.all().back().message;
    if (!plan || plan->components.size() != 1) continue;
    const plan::Partitioning partitioning = plan::partitioning(*plan);
    if (!partitioning.possible() || partitioning.keys.empty()) continue;
    ++programs;
    chained += chains_time_windows(*plan) ? 1 : 0;
    stepped += plan->components.front().stepped ? 1 : 0;
    exchanging += partitioning.exchanging_streams.empty() ? 0 : 1;
    for (auto& [feature, count] : covered) count += program.find(feature) == std::string::npos ? 0 : 1;

    SCOPED_TRACE(fmt::format("seed {}\n{}", seed, program));
    const std::vector<Event> events = generator.events();
    const std::size_t batch = seed % 2 == 0 ? 1000 : 5 + seed % 20;
    const std::vector<std::string> expected = run(plan, events, batch, {1});
    EXPECT_EQ(first_difference(run(plan, events, batch, {4}), expected), "");
    EXPECT_EQ(first_difference(run(plan, events, batch, {1, 4, 8, 3, 1}), expected), "");
  }
  for (const auto& [feature, count] : covered) EXPECT_GE(count, 20) << feature;
  EXPECT_GE(stepped, 100);
  EXPECT_GE(chained, 50);
  EXPECT_GE(exchanging, 100);
}

/// Adds the field `x`, whose type depends on the key and changes once, so that shards store it in different layouts.
std::vector<Event> mixed_events(std::uint32_t seed) {
  using data::Value;
  std::vector<Event> events = Generator(seed).events();
  for (Event& event : events) {
    const std::int64_t n = event.fields["n"].as_integer();
    const Value& key = event.fields["k"];
    const std::array values = {Value::integer(n % 7),
                               Value::real(static_cast<double>(n % 5) / 2),
                               Value::duration(static_cast<std::uint64_t>(n)),
                               Value::timestamp({n}),
                               Value::integer((std::int64_t{1} << 55) + n),
                               Value::text("x")};
    const std::size_t types = seed % 2 == 0 ? 2 : values.size();
    event.fields["x"] = values[n < 40 || key.kind() != data::Kind::integer ? 0 : key.bits() % types];
    event.fields["id"] = key;
  }
  return events;
}

void expect_resharding_is_invisible(const std::string& program, std::uint32_t seeds) {
  const engine::Compilation compilation = compile(program);
  ASSERT_TRUE(compilation.plan) << program << compilation.diagnostics.all().back().message;
  ASSERT_TRUE(plan::partitioning(*compilation.plan).possible()) << program;
  const auto first = static_cast<std::uint32_t>(GTEST_FLAG_GET(random_seed)) * seeds;
  for (std::uint32_t seed = first; seed < first + seeds; ++seed) {
    const std::vector<Event> events = mixed_events(seed);
    const std::size_t batch = seed % 3 == 0 ? 3 : 1000;
    ASSERT_EQ(first_difference(run(compilation.plan, events, batch, {1, 4, 8, 3, 1, 2, 5}),
                               run(compilation.plan, events, batch, {1})),
              "")
        << "seed " << seed << "\n"
        << program;
  }
}

TEST(Resharding, preserves_all_aggregates_in_all_windows) {
  for (const char* watermark : {"", ".watermark(out_of_order: 300ms)"}) {
    for (const char* window :
         {"3s", "4s, sliding: 1s", "4s, sliding: 1s, align: true", "session: 1s", "5", "4, sliding: 1"}) {
      expect_resharding_is_invisible(
          fmt::format("stream S = merge(A, B) {} .partition_by(k) .window({}) .aggregate(a: count(), b: sum(x), "
                      "c: avg(x), d: min(x), e: max(x), f: stddev(x), g: first(x), h: last(x), i: count_distinct(x), "
                      "l: count_if(v > 4), m: median(x), o: mode(v), p: collect(x), q: ema(x, 3), r: rank(v), "
                      "s: lag(v, 1), t: lead(v, 1)) .print(window_start) .emit()",
                      watermark, window),
          4);
    }
  }
}

TEST(Resharding, preserves_the_state_of_other_operators) {
  for (const char* stream : {
           "A .partition_by(k) .window(3s, early: 1s) .aggregate(n: count())",
           "A .partition_by(k) .select(a: prev(v), b: prev(n))",
           "A .first(per: [k, j])",
           "A .watermark(out_of_order: 2s) .select(key: k, n: n) .distinct([n % 3, key])",
           "join(A, B) .on(A.id == B.k) .window(2s) .watermark(out_of_order: 1s)",
           "A as a -> A.increasing(v) as up -> B .partition_by(k) .within(3s)",
           "A as a -> all A where v > a.v as b -> C .partition_by(k) .within(3s) .select(n: collect(b.n))",
           "all A as a -> C .partition_by(k) .within(2s) .select(n: sum(a.n))",
           "all A as a -> C .stnm() .partition_by(k) .within(2s) .select(n: sum(a.n))",
           "A as a -> A as b -> B as c .selection(any) .partition_by(k) .within(2s)",
           "A as a -> all B as b -> C .selection(last) .partition_by(k) .within(3s)",
       })
    expect_resharding_is_invisible(fmt::format("stream S = {} .emit()", stream), 10);
}

TEST(Partitioning, keys_expire_as_in_one_worker_without_a_watermark) {
  for (const char* stream : {
           "A .distinct(k, within: 300ms)",
           "merge(A, B) .distinct(j, per: k, within: 1s)",
           "A .where(v > 2)\nstream T = S .distinct(k, within: 200ms)",
           "A .distinct(k, within: 200ms) .partition_by(k) .window(400ms, align: true) .aggregate(n: sum(n))",
           "A as a .distinct(k, within: 200ms) -> B .partition_by(k) .within(1s)",
           "A .where(v > 2) .throttle(300ms, per: k)",
       })
    expect_resharding_is_invisible(fmt::format("stream S = {} .emit()", stream), 20);
}

TEST(Partitioning, equalities_are_the_key_of_a_pattern) {
  for (const char* stream : {
           "A as a -> NOT B where id == a.k .within(1s)",
           "A as a -> NOT A where k == a.k and v > a.v .within(1s)",
           "A as a -> B where id == a.k as b -> C where k == a.k and j == b.j",
           "A as a -> B where id == a.k and v > a.v .not(C where k == a.k)",
           "A as a -> B where id == a.k .within(1s) .watermark(out_of_order: 1s)",
           "A as a -> B where id == a.k .select(key: a.k)\nstream T = S as s -> NOT C where k == s.key .within(2s)",
       })
    expect_resharding_is_invisible(fmt::format("stream S = {} .emit()", stream), 10);
  for (const char* stream :
       {"A as a -> A where id == a.k", "A as a -> B where k == a.k -> C", "A as a -> B where k == a.k .strict()",
        "A as a -> B where k == a.k .not(C)", "A as a -> B where k == a.k .within(1s)"})
    EXPECT_FALSE(plan::partitioning(*compile(fmt::format("stream S = {}", stream)).plan).possible()) << stream;
}

TEST(Partitioning, trends_are_sharded_by_their_partition) {
  for (const char* step : {"all B", "A.increasing(v)", "all B where v + j > a.v"}) {
    for (const char* bound :
         {"", ".within(1s)", ".window(1s)", ".window(2s, align: true)", ".window(session: 1s)", ".window(4)"}) {
      expect_resharding_is_invisible(
          fmt::format("stream S = A as a -> {} as b .partition_by(k) {} .trend_aggregate(n: count_trends(), "
                      "s: sum_trends(b.v)) .emit()\nstream T = S .limit(2, per: k) .emit()",
                      step, bound),
          5);
    }
  }
}

/// Four workers switch from `before` to `after` in the middle of the input and must equal one worker that does so.
void expect_reload_preserves_state(const std::string& before, const std::string& after) {
  const auto reloaded = [&](std::size_t workers) {
    const std::vector<Event> events = Generator(1).events();
    const PlanPtr plan = compile(before).plan, changed = compile(after).plan;
    Transcript sink;
    engine::Engine engine(plan, {.workers = workers}, sink);
    data::EpochBuilder builder(changed->projection);
    for (std::size_t i = 0; i < events.size(); ++i) {
      add_event(builder, events[i]);
      engine.feed(builder.finish());
      if (i != events.size() / 2) continue;
      engine.drain();
      const auto changes = engine.reload(changed);
      EXPECT_TRUE(changes.ok() && changes->front().fate != plan::StreamChange::Fate::begins_anew) << after;
    }
    engine.finish();
    return sink.lines;
  };
  EXPECT_EQ(first_difference(reloaded(4), reloaded(1)), "") << after;
}

TEST(Resharding, preserves_state_when_the_key_or_the_obstacle_changes) {
  const std::string program = "stream S = A .distinct([k, j]) .emit(k: k, j: j)\n";
  for (const char* addition : {".limit(3, per: k)", ".limit(3, per: j)", ".throttle(1s, per: k)", ".throttle(1s)"}) {
    const std::string extended = program + "stream T = S " + addition;
    expect_reload_preserves_state(program, extended);
    expect_reload_preserves_state(extended, program);
  }
}

TEST(Resharding, copies_events_that_several_keys_share) {
  expect_reload_preserves_state(
      "stream S = A as a -> B as b -> C where n > 100 .emit()",
      "stream S = A as a -> B where k == a.k as b -> C where k == a.k and v >= b.v - 9 .emit()");
}

TEST(Resharding, preserves_windows_when_an_aggregate_is_added) {
  const std::string window = "stream S = A .partition_by(k) .window(4, sliding: 1) .aggregate(a: sum(v)";
  expect_reload_preserves_state(window + ") .emit()",
                                window + ", b: max(v), c: sum(n)) .emit()\nstream T = S .limit(1)");
}

}  // namespace
}  // namespace varpulis::partitioning_test
