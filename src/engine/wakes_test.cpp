// Engine::wakes_at(): between the moments that it names a silent input makes nothing happen.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <memory>
#include <random>

#include "data/text.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "engine/testing/every_extension.h"

namespace varpulis::engine {
namespace {

/// All that comes out, in order.
class Lines final : public OutputSink {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      text += fmt::format("{} {} {} {}\n", rows.type_of(i), rows.time(i).ns, rows.flags(i), data::display(data::Value::map(data::row_as_map(*rows.batch, rows.row(i)))));
    }
  }
  void print(std::string_view line) override { text += fmt::format("print {}\n", line); }
  void log(catalog::LogLevel, std::string_view, std::string_view line) override { text += fmt::format("log {}\n", line); }
  void alert(std::string_view, std::string_view message, std::string_view) override { text += fmt::format("alert {}\n", message); }
  void warning(std::string_view stream, std::string_view message) override { text += fmt::format("warning {}: {}\n", stream, message); }
  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) override {}
  std::string text;
};

std::shared_ptr<const plan::Plan> plan_of(const std::string& program, bool fast_paths = true) {
  const Compilation compilation = compile("main.vpl", program, testing::every_extension(), {.fast_paths = fast_paths});
  std::string told;
  for (const Diagnostic& each : compilation.diagnostics.all()) told += each.message + "\n";
  EXPECT_NE(compilation.plan, nullptr) << program << told;
  return compilation.plan;
}

struct Event {
  std::string type;
  std::int64_t k = 0, v = 0;
  EventTime time;
};

/// An engine and what feeds it.
class Fed {
 public:
  Fed(std::shared_ptr<const plan::Plan> plan, const EngineOptions& options) : plan_(std::move(plan)), options_(options) { begin(); }

  void take(const Event& event) {
    data::TypeBuilder& type = builder_->type(event.type);
    if (auto* column = type.field("k")) column->integer(type.row(), event.k);
    if (auto* column = type.field("v")) column->integer(type.row(), event.v);
    builder_->end_event(type, event.time);
  }
  void tick(EventTime clock) { builder_->tick(clock); }
  void feed() { engine_->feed(builder_->finish()); }
  /// Another engine goes on.
  void restart() {
    const std::string state = engine_->save();
    const std::uint64_t next_position = engine_->next_position();
    const EventTime clock = engine_->clock();
    begin();
    ASSERT_TRUE(engine_->load(state));
    builder_->resume(next_position, clock);
  }
  [[nodiscard]] std::uint32_t positions() const { return builder_->positions(); }
  [[nodiscard]] Engine& engine() { return *engine_; }
  [[nodiscard]] const std::string& text() const { return lines_.text; }

 private:
  void begin() {
    engine_ = std::make_unique<Engine>(plan_, options_, lines_);
    builder_ = std::make_unique<data::EpochBuilder>(engine_->projection());
  }
  std::shared_ptr<const plan::Plan> plan_;
  EngineOptions options_;
  Lines lines_;
  std::unique_ptr<Engine> engine_;
  std::unique_ptr<data::EpochBuilder> builder_;
};

constexpr std::int64_t tick = 100 * ns_per_ms;

/// Streams of all kinds that wait for time, by themselves and behind each other.
class Programs {
 public:
  explicit Programs(std::mt19937_64& random) : random_(random) {}

  [[nodiscard]] std::size_t below(std::size_t limit) { return random_() % limit; }
  [[nodiscard]] std::string next() {
    static constexpr std::array shapes = {
        "{x} .window({d}) .aggregate(k: last(k), v: count()) .emit(k: k, v: v)",
        "{x} .partition_by(k) .window({d}) .aggregate(v: sum(v)) .emit(k: k, v: v, at: now())",
        "{x} .partition_by(k) .window({d}, sliding: {e}) .aggregate(v: sum(v)) .emit(k: k, v: v)",
        "{x} .window({d}, sliding: {e}) .emit(k: k, v: v)",
        "{x} .partition_by(k) .window(session: {d}) .aggregate(v: count()) .emit(k: k, v: v)",
        "{x} .partition_by(k) .window({d}, early: {e}) .aggregate(v: count()) .emit(k: k, v: v)",
        "{x} .window({d}, align: true) .aggregate(k: first(k), v: count()) .emit(k: k, v: v)",
        "{x} .window(2) .aggregate(k: last(k), v: sum(v)) .emit(k: k, v: v)",
        "{x} .fork(a: .window({d}) .aggregate(k: last(k), v: count()), b: .partition_by(k) .window({e}) .aggregate(v: count())) .emit(k: k, v: v)",
        "{x} .where(v > 1) .throttle({d}) .emit(k: k, v: v)",
        "merge({x}, {y}) .window({d}) .aggregate(k: last(k), v: count()) .emit(k: k, v: v)",
        "{x} as a -> {y} as b .within({d}) .emit(k: a.k, v: b.v)",
        "{x} as a -> {y} where k == a.k as b .within({d}) .partition_by(k) .on_timeout(k: a.k, v: a.v) .emit(k: a.k, v: b.v)",
        "{x} as a -> NOT {y} .within({d}) .emit(k: a.k, v: a.v)",
        "{x} as a -> NOT {y} where k == a.k .within({d}) .partition_by(k) .emit(k: a.k, v: a.v)",
        "NOT {y} within {d} -> {x} as a .emit(k: a.k, v: a.v)",
        "{x} as a -> all {y} as b .within({d}) .longest() .emit(k: a.k, v: count(b))",
        "{x} as a -> all {y} as b .within({d}) .selection(any) .on_timeout(k: a.k, v: count(b)) .emit(k: a.k, v: count(b))",
        "{x} as a -> {y} as b .within({d}) .episode(gap: {e}) .emit(k: a.k, v: count)",
        "{x} as a -> all {y} as b .window({d}) .trend_aggregate(v: count_trends()) .emit(k: 1, v: v)",
        "{x} as a -> all {y} as b .partition_by(k) .window(session: {d}) .trend_aggregate(v: count_trends()) .emit(k: k, v: v)",
        "{x} as a -> all {y} as b .partition_by(k) .within({d}) .trend_aggregate(v: count_trends()) .emit(k: k, v: v)",
        "left_join({x}, {y}) .on({x}.k == {y}.k, unmatched: at_expiry) .window({d}) .emit(k: {x}.k, v: {x}.v)",
        "full_join({x}, {y}) .on({x}.k == {y}.k, unmatched: at_expiry, pairs: all) .window({d}) .emit(k: {x}.k, v: {y}.v)",
        "{x} .watermark(out_of_order: {e}) .window({d}) .aggregate(k: last(k), v: count()) .emit(k: k, v: v)",
        "{x} .watermark(out_of_order: {e}, late_to: Late) .partition_by(k) .window(session: {d}) .aggregate(v: count()) .emit(k: k, v: v)",
        "merge({x}, {y}) .watermark(out_of_order: {e}) .allowed_lateness({d}) .partition_by(k) .window({d}, sliding: {e}) .aggregate(v: count()) .emit(k: k, v: v)",
        "{x} .watermark(out_of_order: {e}) .limit(4) .emit(k: k, v: v)",
        "{x} as a -> NOT {y} .within({d}) .watermark(out_of_order: {e}, late_to: Late) .emit(k: a.k, v: a.v)",
        "{x} as a -> {y} as b .within({d}) .watermark(out_of_order: {e}) .on_timeout(k: a.k, v: a.v) .emit(k: a.k, v: b.v)",
        "timer({p}) .emit(k: 1, v: timestamp / 1000)",
        "timer({p}, initial_delay: {d}) .emit(k: 2, v: 7)",
    };
    std::string program;
    std::vector<std::string> sources = {"A", "B", "C"};
    const std::size_t streams = 1 + below(5);
    for (std::size_t i = 0; i < streams; ++i) {
      const std::string name = fmt::format("S{}", i);
      const std::size_t x = below(sources.size()), y = (x + 1 + below(sources.size() - 1)) % sources.size();
      program += fmt::format("stream {} = {}\n", name,
                             fmt::format(fmt::runtime(shapes[below(shapes.size())]), fmt::arg("x", sources[x]), fmt::arg("y", sources[y]), fmt::arg("d", duration()),
                                         fmt::arg("e", duration()), fmt::arg("p", std::array{"3s", "47s", "11m"}[below(3)])));
      sources.push_back(name);
    }
    if (below(6) == 0) program += alike();
    return program;
  }
  [[nodiscard]] std::vector<Event> events() {
    std::vector<Event> events(1 + below(12));
    std::int64_t at = 1'000'000;  // ms
    for (Event& event : events) {
      at += static_cast<std::int64_t>(std::array<std::uint64_t, 4>{50, 2'000, 20'000, 300'000}[below(4)] * below(100) / 100);
      const std::int64_t late = below(4) == 0 ? static_cast<std::int64_t>(below(9'000)) : 0;
      event = {.type = std::array{"A", "B", "C"}[below(3)], .k = static_cast<std::int64_t>(below(3)), .v = static_cast<std::int64_t>(below(9)), .time = {(at - late) * ns_per_ms}};
    }
    return events;
  }

 private:
  [[nodiscard]] std::string duration() { return std::array{"300ms", "1s", "2500ms", "20s", "40s", "3m", "25m"}[below(7)]; }
  /// Streams that run in groups.
  [[nodiscard]] std::string alike() {
    std::string program;
    for (int i = 0; i < 20; ++i) {
      program += fmt::format("stream F{0} = A .where(k == {0}) .emit(k: k, v: v)\n", i);
      program += fmt::format("stream Q{0} = {1} as a -> {2} as b .within({3}s) .emit(k: a.k, v: b.v)\n", i, i % 2 == 0 ? "A" : "B", i % 3 == 0 ? "B" : "C", i + 1);
      if (i < 3) program += fmt::format("stream E{} = A as a -> all B as b .window(5s) .trend_aggregate(v: count_trends()) .emit(v: v)\n", i);
    }
    return program;
  }
  std::mt19937_64& random_;
};

struct Way {
  EngineOptions options;
  bool fast_paths = true;
  bool restarts = false;
};

/// As the files of tests/configs say.
const std::vector<Way>& ways() {
  static const std::vector<Way> ways = {
      {},
      {.options = {.step_everything = true}},
      {.options = {.workers = 2}},
      {.options = {.workers = 4, .use_contexts = true}},
      {.options = {}, .fast_paths = false},
      {.options = {}, .restarts = true},
  };
  return ways;
}

constexpr EventTime at_second(std::int64_t seconds) { return {seconds * ns_per_s}; }

/// The moments at which a program wants to be woken after events of type A at these seconds, with an idle timeout of 30 s.
std::vector<EventTime> wakes_of(const std::string& program, std::initializer_list<std::int64_t> seconds) {
  Fed fed(plan_of(program), {});
  for (const std::int64_t second : seconds) fed.take({.type = "A", .time = at_second(second)});
  if (fed.positions() > 0) fed.feed();
  std::vector<EventTime> wakes;
  for (auto next = fed.engine().wakes_at(); next && wakes.size() < 4; next = fed.engine().wakes_at()) {
    wakes.push_back(*next);
    fed.tick(*next);
    fed.feed();
  }
  return wakes;
}

using Moments = std::vector<EventTime>;

TEST(WakesAt, is_when_a_window_ends_but_not_before_the_input_is_idle) {
  EXPECT_EQ(wakes_of("stream S = A .window(40s) .aggregate(n: count())", {100, 110}), Moments{at_second(140)});
  EXPECT_EQ(wakes_of("stream S = A .window(15s) .aggregate(n: count())", {100, 110}), Moments{at_second(140)});
  EXPECT_EQ(wakes_of("stream S = A .watermark(out_of_order: 5s) .window(40s) .aggregate(n: count())", {80, 90}), Moments{at_second(125)});
}

TEST(WakesAt, is_never_where_nothing_waits) {
  EXPECT_EQ(wakes_of("stream S = A .window(40s) .aggregate(n: count())", {}), Moments());
  EXPECT_EQ(wakes_of("stream S = B .window(40s) .aggregate(n: count())", {100}), Moments());
  EXPECT_EQ(wakes_of("stream S = A .window(3) .aggregate(n: count()) .emit(n: n, at: now())", {100}), Moments());
}

TEST(WakesAt, is_each_tick_of_a_timer) {
  EXPECT_EQ(wakes_of("stream S = timer(10s) .emit(at: timestamp)", {100}), (Moments{at_second(110), at_second(120), at_second(130), at_second(140)}));
}

TEST(WakesAt, is_once_for_all_unfinished_matches_of_which_nothing_comes) {
  EXPECT_EQ(wakes_of("stream S = A as a -> B as b .within(1m) .emit(v: a.v)", {100, 101, 102}), Moments{EventTime{162 * ns_per_s + 1}});
  EXPECT_EQ(wakes_of("stream S = A as a -> NOT B .within(1m) .emit(v: a.v)", {100, 101}),
            (Moments{EventTime{160 * ns_per_s + 1}, EventTime{161 * ns_per_s + 1}}));
}

TEST(WakesAt, names_every_moment_at_which_silence_makes_something_happen) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    std::mt19937_64 random(seed);
    Programs programs(random);
    const std::string program = programs.next();
    const std::vector<Event> events = programs.events();
    const std::int64_t silence = seed % 20 == 0 ? 3 * 3600 * ns_per_s : 600 * ns_per_s;
    Way way = ways()[seed % ways().size()];
    way.options.idle_timeout = programs.below(2) == 0 ? 30 * ns_per_s : ns_per_s;
    const std::shared_ptr<const plan::Plan> plan = plan_of(program, way.fast_paths);
    ASSERT_NE(plan, nullptr);
    SCOPED_TRACE(fmt::format("seed {}:\n{}", seed, program));

    Fed always(plan, way.options), woken(plan, way.options);
    for (Fed* const each : {&always, &woken}) {
      for (std::size_t i = 0; i < events.size(); ++i) {
        each->take(events[i]);
        if (i % 3 == seed % 3 || i + 1 == events.size()) each->feed();
      }
      each->engine().drain();
    }
    const EventTime begin = always.engine().clock(), end{begin.ns + silence};
    for (EventTime clock = begin; clock < end;) {
      clock.ns += tick;
      always.tick(clock);
      if (always.positions() == 1000 || clock == end) always.feed();
    }
    always.engine().drain();
    std::size_t wakes = 0, idle = 0;
    std::uint64_t given_out = 0;
    for (EventTime clock = begin; clock < end;) {
      if (way.restarts && wakes < 5) woken.restart();
      const std::optional<EventTime> next = woken.engine().wakes_at();
      ASSERT_TRUE(!next || *next > clock);
      // A driver that looks at the clock every 100 ms is that late.
      clock = next && *next < end ? EventTime{begin.ns + (next->ns - begin.ns + tick - 1) / tick * tick} : end;
      woken.tick(clock);
      woken.feed();
      woken.engine().drain();
      ++wakes;
      idle += static_cast<std::size_t>(woken.text().size() == given_out);
      given_out = woken.text().size();
    }
    // What comes in or comes out may wait for something of which nothing comes.
    EXPECT_LE(idle, 20 + 2 * (events.size() + wakes - idle));
    EXPECT_EQ(woken.text(), always.text());
    woken.engine().finish();
    always.engine().finish();
    EXPECT_EQ(woken.text(), always.text()) << "at the end";
  }
}

}  // namespace
}  // namespace varpulis::engine
