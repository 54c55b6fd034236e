// Partitioned programs must produce the outputs, order and counters of one worker, also with late events.
#include "plan/partitioning.h"

#include <map>

#include <gtest/gtest.h>

#include "data/text.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "engine/testing/random_programs.h"
#include "library/builtin_catalog.h"

namespace varpulis::partitioning_test {
namespace {

using engine::random_programs::add_event;
using engine::random_programs::Event;
using engine::random_programs::Generator;

class Transcript final : public engine::OutputSink {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      lines.push_back(fmt::format("{} {} {} ", rows.type_of(i), rows.time(i).ns / ns_per_ms, rows.flags(i)));
      data::append_debug(lines.back(), data::Value::map(data::row_as_map(*rows.batch, rows.row(i))));
    }
  }
  void print(std::string_view line) override { lines.emplace_back(line); }
  void log(catalog::LogLevel, std::string_view, std::string_view line) override { lines.emplace_back(line); }
  void alert(std::string_view, std::string_view line, std::string_view) override { lines.emplace_back(line); }
  void alert_origin(const catalog::AlertOrigin& origin) override { lines.emplace_back(origin.severity.text()); }
  void warning(std::string_view stream, std::string_view) override { ++warnings[std::string(stream)]; }
  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) override {}

  std::vector<std::string> lines;
  std::map<std::string, int> warnings;
};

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
    EXPECT_GE(engine->threads(), std::min(workers.front(), workers[part]));
    for (const std::size_t end = events.size() * (part + 1) / workers.size(); next < end;) {
      add_event(builder, events[next++]);
      if (builder.positions() == batch || next == end) engine->feed(builder.finish());
    }
  }
  engine->finish();
  const engine::Statistics statistics = engine->statistics();
  for (const engine::StreamStatistics& stream : statistics.streams) {
    sink.lines.push_back(fmt::format("{}: {} in, {} out, {} warnings, time {}, counters {}", stream.name,
                                     stream.rows_in, stream.rows_out, sink.warnings[stream.name],
                                     stream.time.value_or(EventTime()).ns, fmt::join(stream.counters, ",")));
    for (const engine::OperatorStatistics& each : stream.operators)
      sink.lines.push_back(fmt::format("{}: {} in, {} out", each.text, each.rows_in, each.rows_out));
  }
  return std::move(sink.lines);
}

std::string first_difference(const std::vector<std::string>& actual, const std::vector<std::string>& expected) {
  if (actual == expected) return {};
  const auto [found, wanted] = std::ranges::mismatch(actual, expected);
  return fmt::format("line {} of {}{}: {} instead of {}", found - actual.begin(), expected.size(),
                     std::ranges::is_permutation(actual, expected) ? " (order only)" : "",
                     found == actual.end() ? "the end" : *found, wanted == expected.end() ? "the end" : *wanted);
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

TEST(Partitioning, four_shards_equal_one_for_random_programs) {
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
    EXPECT_EQ(first_difference(run(plan, events, batch, {4, 8, 3, 1}), expected), "");
  }
  for (const auto& [feature, count] : covered) EXPECT_GE(count, 20) << feature;
  EXPECT_GE(stepped, 100);
  EXPECT_GE(chained, 50);
  EXPECT_GE(exchanging, 100);
}

/// The outputs for 20 keys that a sharded `.distinct` has seen before `addition` was appended to its program.
std::size_t outputs_after_adding(const std::string& addition, plan::StreamChange::Fate fate) {
  const std::string program = "stream S = A .distinct(k) .emit(k: k)\n";
  const PlanPtr plan = compile(program).plan;
  Transcript sink;
  engine::Engine engine(plan, {.workers = 4}, sink);
  data::EpochBuilder builder(plan->projection);
  const auto feed_keys = [&] {
    sink.lines.clear();
    for (std::int64_t k = 0; k < 20; ++k) add_event(builder, {.type = "A", .fields = {{"k", data::Value::integer(k)}}});
    engine.feed(builder.finish());
    engine.drain();
    return sink.lines.size();
  };
  EXPECT_EQ(feed_keys(), 20U);
  const auto changes = engine.reload(compile(program + addition).plan);
  EXPECT_TRUE(changes.ok() && changes->front().fate == fate);
  return feed_keys();
}

TEST(Partitioning, a_new_stream_with_the_same_key_preserves_state) {
  EXPECT_EQ(outputs_after_adding("stream T = S .limit(3, per: k)", plan::StreamChange::Fate::unchanged), 0U);
}

TEST(Partitioning, a_new_obstacle_resets_state_and_reports_it) {
  EXPECT_EQ(outputs_after_adding("stream T = S .throttle(1s, per: k)", plan::StreamChange::Fate::begins_anew), 20U);
}

}  // namespace
}  // namespace varpulis::partitioning_test
