// Partitioned programs must produce the outputs, order and counters of one worker, also with late events.
#include "plan/partitioning.h"

#include <map>
#include <random>

#include <gtest/gtest.h>

#include "data/text.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "library/builtin_catalog.h"

namespace varpulis::partitioning_test {
namespace {

struct Event {
  std::string type;
  std::int64_t time_ms = 0;
  std::map<std::string, data::Value> fields;
};

/// Each expression draws at most one number, so that a seed means the same with every compiler.
class Generator {
 public:
  explicit Generator(std::uint32_t seed) : engine_(seed) {}

  /// With equal timestamps, late events, idle periods and unusual keys.
  std::vector<Event> events() {
    std::vector<Event> events;
    const std::int64_t late_one_in = 4 + below(20);
    for (std::int64_t n = 0, time = 10'000; n < 150; ++n) {
      time += below(90) == 0 ? 31'000 : below(3) * 50;
      Event event{.type = pick({"A", "A", "A", "B", "B", "C", "Unread"}), .time_ms = time, .fields = {}};
      if (below(late_one_in) == 0) event.time_ms -= below(40) * 50;
      event.fields["k"] = key();
      event.fields["j"] = data::Value::integer(below(2));
      event.fields["n"] = data::Value::integer(n);
      if (below(20) > 0) event.fields["v"] = data::Value::integer(below(10));
      events.push_back(std::move(event));
    }
    return events;
  }

  /// Connected streams whose rows all have the fields k, j, v and n. The planner rejects some of these programs.
  std::string program() {
    std::string text;
    const std::int64_t streams = 1 + below(3);
    const bool rolls_up = below(6) == 0;
    for (std::int64_t s = 0; s < streams; ++s) {
      text += fmt::format("stream S{} = ", s);
      const std::string input = s == 0 ? "A" : fmt::format("S{}", below(5) == 0 ? 0 : s - 1);
      const std::string from = rolls_up ? input : source(input);
      text += from;
      if (s == 0 && below(2) == 0) text += watermark();
      if (below(2) == 0) text += row_operator();
      if (rolls_up) text += aggregated(fmt::format("{}ms, align: true", 200 * (s * s + s + (s == 0 ? 1 : 0))));
      else if (from.find(".select") == std::string::npos && below(3) > 0) text += window();
      if (below(2) == 0) text += row_operator();
      if (below(6) == 0) text += R"( .alert(message: "{n}"))";
      text += R"( .emit(k: k, j: j, v: v, n: n, severity: if n % 2 == 0 then "low" else "high"))"
              "\n";
    }
    if (text.find("late_to") != std::string::npos) text += "stream Rest = Late .distinct(k) .emit(n: n)\n";
    return text;
  }

 private:
  std::int64_t below(std::int64_t end) {
    return static_cast<std::int64_t>(engine_() % static_cast<std::uint64_t>(end));
  }
  std::string pick(std::initializer_list<std::string_view> choices) {
    return std::string(choices.begin()[below(std::ssize(choices))]);
  }

  data::Value key() {
    const std::int64_t number = below(6);
    switch (below(30)) {
      case 0:
      case 1: return {};
      case 2: return data::Value::null();
      case 3: return data::Value::text(std::to_string(number));
      case 4: return data::Value::real(static_cast<double>(number));
      default: return data::Value::integer(number);
    }
  }

  std::string watermark() {
    const std::string text = fmt::format(" .watermark(out_of_order: {})", pick({"0ms", "200ms", "700ms"}));
    return text + pick({"", "", "", " .allowed_lateness(500ms)", " .allowed_lateness(0ms, late_to: Late)"});
  }

  std::string source(const std::string& input) {
    switch (below(7)) {
      case 0:
      case 1: return join(input);
      case 2:
      case 3: return pattern(input);
      case 4: return fmt::format("merge({}, B)", input);
      default: return input;
    }
  }

  std::string join(const std::string& input) {
    const std::string kind = pick({"join", "join", "left_join", "right_join", "full_join"});
    std::string on = below(4) == 0 ? input + ".j == B.j and " : "";
    on += input + ".k == B.k" +
          pick({"", "", ", pairs: all", ", pairs: all, max_per_key: 2", ", before: 100ms, after: 400ms"});
    if (kind != "join" && below(2) == 0) on += ", unmatched: at_expiry";
    return fmt::format("{0}({1}, B) .on({2}) .window(600ms) .select(k: {3}, j: j, v: B.n, n: n)", kind, input, on,
                       pick({"k", "k", "B.k"}));
  }

  std::string pattern(const std::string& input) {
    std::string text = input + " as a -> " +
                       pick({"B as b", "B where v > a.v as b", "all B as b .longest()", "all B as b -> C",
                             "B as b -> C .selection(any)", "NOT C -> B as b", "NOT C where k == a.k -> B as b",
                             "NOT B", "NOT B where k == a.k", "NOT A where v > 3", "B as b .not(C where v > a.v)",
                             "all B as b -> NOT C -> A", "B as b .not(C) .strict()"});
    if (text.find("as b") == std::string::npos || below(4) > 0) text += " .within(800ms)";
    text += below(8) == 0 ? " .partition_by(k, j)" : " .partition_by(k)";
    return text + " .select(k: a.k, j: a.j, v: match_duration_ms, n: a.n)";
  }

  std::string window() {
    return aggregated(pick({"500ms", "400ms, align: true", "1200ms, align: true", "900ms, sliding: 300ms",
                            "600ms, sliding: 200ms, align: true", "session: 300ms", "2", "3, sliding: 1"}));
  }

  std::string aggregated(const std::string& size) {
    const std::string text = fmt::format(" .partition_by({}) .window({})", below(8) == 0 ? "k, j" : "k", size);
    return below(5) == 0 ? text : text + " .aggregate(j: last(j), v: sum(n), n: last(n))";
  }

  std::string row_operator() {
    return pick({" .where(v > 2)", R"( .print("{k} {n}"))", R"( .print("{n}"))", " .distinct([v, k])",
                 " .distinct(v, per: k)", " .distinct(k, within: 300ms)", " .throttle(300ms, per: k)",
                 " .limit(6, per: k)", " .order_by(n desc)"});
  }

  std::mt19937 engine_;
};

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

void add_event(data::EpochBuilder& builder, const Event& event) {
  data::TypeBuilder& type = builder.type(event.type);
  for (const auto& [name, value] : event.fields) {
    if (auto* column = type.field(name); column != nullptr && !value.is_missing()) column->value(type.row(), value);
  }
  builder.end_event(type, {event.time_ms * ns_per_ms});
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
