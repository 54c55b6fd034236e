// A running program is replaced by another version of itself: random programs and inputs, changed or not at a random event. What did not change gives
// what an uninterrupted run gives; what only shows something else, what the new version would have given from the beginning; and what begins anew,
// what a new program gives that sees the rest.
#include <gtest/gtest.h>

#include <map>
#include <random>

#include "data/result_marks.h"
#include "data/text.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "library/builtin_catalog.h"

namespace varpulis {
namespace {

using Fate = plan::StreamChange::Fate;

/// A stream in three versions: as it is, with the same state but other results, and with a state of its own.
struct Versions {
  std::string_view one, shown, anew;
};
constexpr Versions streams[] = {
    {"A .partition_by(k) .window(2s) .aggregate(k: last(k), s: sum(v), c: count()) .emit(k: k, s: s, c: c)",
     "A .partition_by(k) .window(2s) .aggregate(k: last(k), s: sum(v), c: count()) .emit(k: k, s: s * 2, d: c)",
     "A .partition_by(k) .window(1s) .aggregate(k: last(k), s: sum(v), c: count()) .emit(k: k, s: s, c: c)"},
    {"A .window(3s, sliding: 1s) .aggregate(s: sum(v), m: max(n)) .emit(s: s, m: m)", "A .window(3s, sliding: 1s) .aggregate(s: sum(v), m: max(n)) .emit(m: m + 1)",
     "A .partition_by(j) .window(4s, sliding: 1s) .aggregate(s: sum(v), m: max(n)) .emit(s: s, m: m)"},
    {"A .distinct(k, within: 3s) .emit(n: n)", "A .distinct(k, within: 3s) .emit(n: n, k: k)", "A .distinct(j, within: 3s) .emit(n: n)"},
    {"A .limit(60) .emit(n: n)", "A .limit(60) .emit(n: n + 1)", "A .limit(20, per: k) .emit(n: n)"},
    {"A .throttle(2s, per: k) .emit(n: n)", "A .throttle(2s, per: k) .emit(n: n * 3)", "A .throttle(2s, per: j) .emit(n: n)"},
    {"A .where(v > prev(v)) .emit(n: n)", "A .where(v > prev(v)) .emit(v: v)", "A .where(n > prev(n)) .emit(n: n)"},
    {"A as a -> B where k == a.k as b .within(4s) .emit(k: a.k, n: a.n, m: b.n)", "A as a -> B where k == a.k as b .within(4s) .emit(n: a.n, m: b.n + 1)",
     "A as a -> C where k == a.k as b .within(4s) .emit(k: a.k, n: a.n, m: b.n)"},
    {"join(A, B) .on(A.k == B.k) .window(2s) .emit(n: A.n, m: B.n)", "join(A, B) .on(A.k == B.k) .window(2s) .emit(n: A.n, m: B.n * 2)",
     "join(A, B) .on(A.j == B.j) .window(2s) .emit(n: A.n, m: B.n)"},
    {"A .fork(few: .limit(30), some: .distinct(j, per: k)) .emit(n: n)", "A .fork(few: .limit(30), some: .distinct(j, per: k)) .emit(n: n + 7)",
     "A .fork(few: .limit(30), some: .distinct(k)) .emit(n: n)"},
};

struct Event {
  std::string_view type;
  std::int64_t time = 0;  // ms
  std::int64_t k = 0, j = 0, n = 0;
  double v = 0;
};

class Random {
 public:
  explicit Random(std::uint32_t seed) : engine_(seed) {}
  std::size_t below(std::size_t end) { return engine_() % end; }

 private:
  std::mt19937 engine_;
};

std::vector<Event> make_events(Random& random) {
  std::vector<Event> events;
  std::int64_t time = 1000;
  for (std::int64_t n = 0; n < 200; ++n) {
    time += static_cast<std::int64_t>(random.below(300));
    static constexpr std::string_view types[] = {"A", "A", "A", "B", "C"};
    events.push_back({.type = types[random.below(5)],
                      .time = time,
                      .k = static_cast<std::int64_t>(random.below(4)),
                      .j = static_cast<std::int64_t>(random.below(3)),
                      .n = n,
                      .v = static_cast<double>(random.below(100)) / 4});
  }
  return events;
}

/// Outputs by stream.
class Results final : public engine::OutputSink {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      const bool lacks_history = (rows.flags(i) & data::lacks_history) != 0;
      std::string line = fmt::format("{} {} ", rows.time(i).ns / ns_per_ms, lacks_history ? 0 : rows.flags(i));
      if (lacks_history) ++partial[std::string(rows.type_of(i))];
      data::append_debug(line, data::Value::map(data::row_as_map(*rows.batch, rows.row(i))));
      of[std::string(rows.type_of(i))].push_back(std::move(line));
    }
  }
  void print(std::string_view) override {}
  void log(catalog::LogLevel, std::string_view, std::string_view) override {}
  void alert(std::string_view, std::string_view, std::string_view) override {}
  void warning(std::string_view, std::string_view) override {}
  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) override {}
  std::map<std::string, std::vector<std::string>> of;
  std::map<std::string, int> partial;  // rows that reach back before their stream began; `of` omits their marks
};

class Program {
 public:
  Program(std::shared_ptr<const plan::Plan> plan, const engine::EngineOptions& options) : engine_(std::move(plan), options, results_) {}

  void feed(std::span<const Event> events, std::size_t batch) {
    data::EpochBuilder builder(engine_.projection());
    builder.resume(engine_.next_position(), engine_.clock());
    for (const Event& event : events) {
      data::TypeBuilder& type = builder.type(event.type);
      const auto set = [&](std::string_view name, data::Value value) {
        if (data::ColumnBuilder* column = type.field(name)) column->value(type.row(), value);
      };
      set("k", data::Value::integer(event.k));
      set("j", data::Value::integer(event.j));
      set("n", data::Value::integer(event.n));
      set("v", data::Value::real(event.v));
      builder.end_event(type, {event.time * ns_per_ms});
      if (builder.positions() >= batch) engine_.feed(builder.finish());
    }
    if (builder.positions() > 0) engine_.feed(builder.finish());
    engine_.drain();
  }
  engine::Engine& engine() { return engine_; }
  [[nodiscard]] bool has_partial_results(const std::string& stream) const { return results_.partial.contains(stream); }
  /// What came since the last time.
  std::map<std::string, std::vector<std::string>> take() { return std::exchange(results_.of, {}); }

 private:
  Results results_;
  engine::Engine engine_;
};

TEST(Reload, gives_what_the_versions_promise) {
  const catalog::Catalog catalog = builtin_catalog();
  const auto plan_of = [&](const std::string& program) {
    const engine::Compilation compilation = engine::compile("program", program, catalog, {});
    if (!compilation.plan) ADD_FAILURE() << program << compilation.diagnostics.all().front().message;
    return compilation.plan;
  };
  std::map<Fate, int> seen;
  for (std::uint32_t seed = 1; seed <= 60; ++seed) {
    Random random(seed);
    const std::vector<Event> events = make_events(random);
    const std::span<const Event> all(events);
    const std::size_t cut = random.below(events.size());
    std::string before, after;
    std::vector<Fate> fates;
    for (std::size_t s = 0; s < std::size(streams); ++s) {
      const Fate fate = std::array{Fate::unchanged, Fate::goes_on, Fate::begins_anew}[random.below(3)];
      fates.push_back(fate);
      ++seen[fate];
      before += fmt::format("stream S{} = {}\n", s, streams[s].one);
      // Comments and order of declarations are no change.
      const std::string next = fmt::format("stream S{} = {}\n", s, fate == Fate::unchanged ? streams[s].one : fate == Fate::goes_on ? streams[s].shown : streams[s].anew);
      after = s % 2 == 0 ? after + next : "# moved\n" + next + after;
    }
    const engine::EngineOptions options{.function_limits = {}, .workers = 1 + random.below(3)};
    const std::size_t batch = 1 + random.below(50);
    Program run(plan_of(before), options), whole(plan_of(before), options), shown(plan_of(after), options), rest(plan_of(after), options);
    run.feed(all.first(cut), batch);
    static_cast<void>(run.take());
    Result<std::vector<plan::StreamChange>> changes = run.engine().reload(plan_of(after));
    ASSERT_TRUE(changes.ok()) << changes.error().message();
    for (const plan::StreamChange& change : *changes) {
      const std::size_t s = static_cast<std::size_t>(change.stream[1] - '0');
      EXPECT_EQ(static_cast<int>(change.fate), static_cast<int>(fates[s])) << "seed " << seed << ": " << change.stream << ": " << fmt::format("{}", fmt::join(change.reasons, "; "));
    }
    run.feed(all.subspan(cut), batch);
    run.engine().finish();
    for (Program* other : {&whole, &shown}) {
      other->feed(all.first(cut), batch);
      static_cast<void>(other->take());
      other->feed(all.subspan(cut), batch);
      other->engine().finish();
    }
    rest.feed(all.subspan(cut), batch);
    rest.engine().finish();
    std::map<std::string, std::vector<std::string>> found = run.take(), unchanged = whole.take(), from_the_beginning = shown.take(), anew = rest.take();
    for (std::size_t s = 0; s < fates.size(); ++s) {
      const std::string name = fmt::format("S{}", s);
      const auto& expected = fates[s] == Fate::unchanged ? unchanged : fates[s] == Fate::goes_on ? from_the_beginning : anew;
      EXPECT_TRUE(fates[s] == Fate::begins_anew || !run.has_partial_results(name)) << "seed " << seed << ", " << name;
      const auto wanted = expected.find(name);
      EXPECT_EQ(found[name], wanted == expected.end() ? std::vector<std::string>() : wanted->second)
          << "seed " << seed << ", " << name << ", cut " << cut << ", fate " << static_cast<int>(fates[s]);
    }
    if (HasFailure()) break;
  }
  for (const auto& [fate, times] : seen) EXPECT_GT(times, 100) << static_cast<int>(fate);
}

TEST(Reload, marks_results_that_lack_what_was_not_kept) {
  const catalog::Catalog catalog = builtin_catalog();
  const auto plan_of = [&](std::string_view stream) { return engine::compile("program", fmt::format("stream S = {}\n", stream), catalog, {}).plan; };
  const std::vector<Event> events = {{.type = "A", .time = 0, .v = 1},    {.type = "A", .time = 1000, .v = 2}, {.type = "A", .time = 2000, .v = 4},
                                     {.type = "A", .time = 3000, .v = 8}, {.type = "A", .time = 9000, .v = 16}};
  const std::span<const Event> all(events);
  struct Case {
    std::string_view before, after;
    std::vector<std::string> results;
  };
  // 16 is the mark of partial results.
  const Case cases[] = {
      // The window of 0 to 5 s had two events when the maximum came; the sum goes on.
      {"A .window(5s) .aggregate(s: sum(v)) .emit(s: s)", "A .window(5s) .aggregate(s: sum(v), m: min(v)) .emit(s: s, m: m)",
       {"3000 16 {\"s\": Float(15.0), \"m\": Float(4.0)}", "9000 0 {\"s\": Float(16.0), \"m\": Float(16.0)}"}},
      // A window of three events: the average is of what the sum has kept.
      {"A .window(3, sliding: 1) .aggregate(s: sum(v)) .emit(s: s)", "A .window(3, sliding: 1) .aggregate(a: avg(v)) .emit(a: a)",
       {"2000 0 {\"a\": Float(2.3333333333333335)}", "3000 0 {\"a\": Float(4.666666666666667)}", "9000 0 {\"a\": Float(9.333333333333334)}"}},
      // The numbers of events that were in it are not known: until they have left it.
      {"A .window(3, sliding: 1) .aggregate(s: sum(v)) .emit(s: s)", "A .window(3, sliding: 1) .aggregate(c: sum(k + 1)) .emit(c: c)",
       {"2000 16 {\"c\": Float(1.0)}", "3000 16 {\"c\": Float(2.0)}", "9000 0 {\"c\": Float(3.0)}"}},
  };
  for (const Case& each : cases) {
    Program run(plan_of(each.before), {});
    run.feed(all.first(2), 1);
    static_cast<void>(run.take());
    const auto changes = run.engine().reload(plan_of(each.after));
    ASSERT_TRUE(changes.ok()) << changes.error().message();
    EXPECT_EQ(changes->front().fate, Fate::goes_on);
    run.feed(all.subspan(2), 1);
    run.engine().finish();
    EXPECT_EQ(run.take()["S"], each.results) << each.after;
  }
}

TEST(Reload, takes_constants_and_variables_from_the_program) {
  const catalog::Catalog catalog = builtin_catalog();
  const auto plan_of = [&](int least, int first) {
    const std::string text = fmt::format("const least = {}\nvar shown = {}\nstream S = A .where(v >= least) .emit(v: v, shown: shown)\n", least, first);
    return engine::compile("program", text, catalog, {}).plan;
  };
  const std::vector<Event> events = {{.type = "A", .time = 0, .v = 1}, {.type = "A", .time = 1, .v = 5}};
  Program run(plan_of(5, 1), {});
  run.feed(events, 1);
  ASSERT_TRUE(run.engine().set_variable("shown", data::Value::integer(7)).ok());
  ASSERT_TRUE(run.engine().reload(plan_of(1, 1)).ok());
  run.feed(events, 1);
  ASSERT_TRUE(run.engine().reload(plan_of(1, 2)).ok());
  run.feed(std::span(events).first(1), 1);
  EXPECT_EQ(run.take()["S"], (std::vector<std::string>{"1 0 {\"v\": Float(5.0), \"shown\": Int(1)}", "0 0 {\"v\": Float(1.0), \"shown\": Int(7)}",
                                                       "1 0 {\"v\": Float(5.0), \"shown\": Int(7)}", "0 0 {\"v\": Float(1.0), \"shown\": Int(2)}"}));
}

TEST(Reload, refuses_the_state_of_another_program) {
  const catalog::Catalog catalog = builtin_catalog();
  const auto plan_of = [&](std::string_view text) { return engine::compile("program", std::string(text), catalog, {}).plan; };
  Program one(plan_of("stream S = A .limit(3) .emit(v: v)\n"), {}), other(plan_of("stream T = A .limit(3) .emit(v: v)\n"), {});
  one.feed(std::vector<Event>{{.type = "A", .time = 0, .v = 1}}, 1);
  const auto loaded = other.engine().load(one.engine().save());
  ASSERT_FALSE(loaded.ok());
  EXPECT_NE(loaded.error().message().find("different program"), std::string::npos);
}

}  // namespace
}  // namespace varpulis
