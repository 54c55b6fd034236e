// A changed program is compared with one that has had the new rules from the first event.
#include <set>

#include "data/result_marks.h"
#include "engine/testing/program_run.h"
#include "pattern/testing/chance.h"
#include "runtime/backfilled_state.h"

namespace varpulis::engine {
namespace {

using Fate = plan::StreamChange::Fate;
using Lines = std::multiset<std::string>;

constexpr std::int64_t change_s = 1000, end_s = 4000;
constexpr std::string_view unrelated = "stream Other = A .where(v < 0) .emit(k: k)\n";

/// What leaves the engine after the change.
struct Results final : testing::Record {
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    for (std::size_t i = begin; i < begin + count && is_recording; ++i) {
      const bool is_partial = (rows.flags(i) & data::partial_result) != 0;
      const std::string fields = data::display(data::Value::map(data::row_as_map(*rows.batch, rows.row(i))));
      (is_partial ? partial : whole).insert(fmt::format("{} {}", rows.time(i).ns / ns_per_s, fields));
      if (is_partial) last_partial_s = std::max(last_partial_s, rows.time(i).ns / ns_per_s);
    }
  }
  void alert(std::string_view, std::string_view message, std::string_view) override {
    if (is_recording) alerts.emplace(message);
  }

  bool is_recording = false;
  Lines whole, partial, alerts;
  std::int64_t last_partial_s = 0;
  std::uint64_t withheld = 0;
  Fate fate = Fate::unchanged;  // of the last stream
};

struct Way {
  std::uint32_t epoch_size = 64;
  bool restarts = false;
  EngineOptions options = {};
};

/// Every 5 s an A, or sometimes a B, of one of four keys. The key 3 pauses now and then.
void add_event(data::EpochBuilder& builder, std::int64_t second, pattern::testing::Chance& random) {
  const auto below = [&](std::uint32_t end) { return static_cast<std::int64_t>(random.below(end)); };
  data::TypeBuilder& to = builder.type(below(4) == 0 ? "B" : "A");
  const std::int64_t key = below(second / 300 % 2 == 0 ? 3 : 4), value = 1 + below(9);
  if (auto* column = to.field("k")) column->integer(to.row(), key);
  if (auto* column = to.field("v")) column->integer(to.row(), value);
  builder.end_event(to, {second * ns_per_s});
}

void run_changed(const std::string& before, const std::string& after, const Way& way, Results& results) {
  pattern::testing::Chance random(7);
  std::unique_ptr<Engine> engine;
  std::optional<data::EpochBuilder> builder;
  const auto start = [&](const std::string& program) {
    const Compilation compiled = compile("main.vpl", std::string(unrelated) + program, testing::every_extension(), {});
    ASSERT_NE(compiled.plan, nullptr) << program;
    const std::string saved = engine ? engine->save() : std::string();
    builder.reset();
    engine = std::make_unique<Engine>(compiled.plan, way.options, results);
    builder.emplace(engine->projection());
    if (saved.empty()) return;
    const Result<std::vector<plan::StreamChange>> changes = engine->load(saved);
    ASSERT_TRUE(changes) << changes.error().message();
    if (!std::exchange(results.is_recording, true)) results.fate = changes->back().fate;
    builder->resume(engine->next_position(), engine->clock());
  };
  ASSERT_NO_FATAL_FAILURE(start(before));
  for (std::int64_t second = 5; second <= end_s; second += 5) {
    add_event(*builder, second, random);
    if (builder->positions() < way.epoch_size && second != change_s && second != end_s) continue;
    engine->feed(builder->finish());
    if (second == change_s || (second > change_s && way.restarts)) { ASSERT_NO_FATAL_FAILURE(start(after)); }
  }
  engine->finish();
  for (const StreamStatistics& stream : engine->statistics().streams)
    results.withheld += stream.counters[static_cast<std::size_t>(catalog::Counter::alert_withheld)];
}

/// The results are the same with any batches, restarts, threads and tasks.
void run_in_all_ways(const std::string& before, const std::string& after, Results& results) {
  run_changed(before, after, {}, results);
  for (const Way& way : {Way{.epoch_size = 1}, Way{.epoch_size = 30, .restarts = true}, Way{.options = {.workers = 3}},
                         Way{.restarts = true, .options = {.partitions = 3}}}) {
    Results other;
    run_changed(before, after, way, other);
    EXPECT_EQ(std::tie(other.whole, other.partial, other.alerts, other.withheld),
              std::tie(results.whole, results.partial, results.alerts, results.withheld))
        << way.epoch_size << " " << way.options.workers << " " << way.options.partitions;
  }
}

Lines without(const Lines& all, const Lines& some) {
  Lines rest;
  std::ranges::set_difference(all, some, std::inserter(rest, rest.end()));
  return rest;
}

std::string totals(std::string_view window, std::string_view before = "") {
  return fmt::format(
      "stream S = A {} .partition_by(k) .window({}) .aggregate(n: count(), s: sum(v)) .emit(k: k, n: n, s: s)\n",
      before, window);
}
constexpr std::string_view watermark = ".watermark(out_of_order: 20s)";

TEST(NewRule, marks_the_results_that_differ_and_only_within_its_reach) {
  const std::vector<std::pair<std::string, std::int64_t>> last_partial_second{
      {totals("5m, align: true"), 1199},
      {totals("5m, align: true, offset: 1m"), 1259},
      {totals("5m, align: true, empty: true"), 1199},
      {totals("5m, sliding: 1m, align: true"), 1259},
      {totals("5m, sliding: 1s"), 1299},
      {totals("session: 90s"), end_s},
      {totals("5m", watermark), 1199},
      {totals("session: 90s", watermark), end_s},
      {totals("5m", ".watermark(per_key: 1m)"), 1199},
      {"stream S = A .window(5m, align: true) .where(v > 2) .aggregate(n: count()) .emit(n: n)", 1199},
      {"stream S = A .fork(a: .window(5m, align: true) .aggregate(n: count()) .emit(n: n), b: .where(v < 0))", 1199},
      {"pattern P = SEQ(NOT A within 100s, A as a) partition by k\nstream S = P .emit(k: a.k)", 1100},
      {"stream S = left_join(A, B) .on(A.k == B.k) .window(100s) .emit(k: A.k, b: B.v)", 1100},
      {"stream H = A .partition_by(k) .window(1m, align: true) .aggregate(n: count())\n"
       "stream S = H .window(5m, align: true) .aggregate(n: sum(n)) .emit(n: n)",
       1199},
  };
  for (const auto& [rule, last] : last_partial_second) {
    SCOPED_TRACE(rule);
    Results changed, control;
    run_in_all_ways("", rule, changed);
    run_changed(rule, rule, {}, control);
    EXPECT_EQ(without(changed.whole, control.whole), Lines());
    EXPECT_NE(without(changed.partial, control.whole), Lines());
    EXPECT_LE(changed.last_partial_s, last);
    EXPECT_EQ(control.partial, Lines());
  }
}

/// Feeds the events of the seconds from `first` to `last`, which are the same in every call.
void feed_seconds(Engine& engine, std::int64_t first, std::int64_t last) {
  pattern::testing::Chance random(7);
  data::EpochBuilder builder(engine.projection()), skipped(engine.projection());
  builder.resume(engine.next_position(), engine.clock());
  for (std::int64_t second = 5; second <= last; second += 5) {
    add_event(second < first ? skipped : builder, second, random);
    if (builder.positions() == 30 || second == last) engine.feed(builder.finish());
  }
}

TEST(NewRule, equals_one_that_ran_all_along_after_a_backfill) {
  const auto plan_of = [](const std::string& rule) {
    return compile("main.vpl", std::string(unrelated) + rule, testing::every_extension(), {}).plan;
  };
  for (const std::string& rule :
       {totals("5m"), totals("7"), totals("5m, sliding: 1s"), totals("session: 90s"), totals("5m", watermark),
        std::string("stream S = left_join(A, B) .on(A.k == B.k) .window(100s) .emit(k: A.k, b: B.v)"),
        std::string("stream S = A as a -> B as b .within(5m) .partition_by(k) .emit(a: a.v, b: b.v)"),
        std::string("stream S = A .distinct(v, within: 2m) .partition_by(k) .throttle(30s) .emit(v: v)"),
        std::string("pattern P = SEQ(NOT A within 100s, A as a) partition by k\nstream S = P .emit(k: a.k)"),
        fmt::format("stream S = A as a -> NOT B .within(1m) .partition_by(k) {} .emit(k: a.k)", watermark),
        std::string("stream H = A .partition_by(k) .window(1m) .aggregate(n: count())\n"
                    "stream S = H .window(5m) .aggregate(n: sum(n)) .emit(n: n)")}) {
    Results control, muted;
    run_changed(rule, rule, {}, control);
    Engine history(plan_of(rule), {}, muted), running(plan_of(""), {}, muted);
    feed_seconds(history, 0, change_s);
    feed_seconds(running, change_s - 100, change_s);  // so it has fewer positions
    const Result<std::string> state = runtime::with_backfilled_streams(
        running.save(), {.state = history.save(), .streams = {"H", "S"}}, history.plan());
    ASSERT_TRUE(state) << rule;
    for (const EngineOptions& options : {EngineOptions(), EngineOptions{.partitions = 3}}) {
      Results changed;
      changed.is_recording = true;
      Engine engine(plan_of(rule), options, changed);
      ASSERT_TRUE(engine.load(*state)) << rule;
      EXPECT_EQ(engine.events(), running.events());
      feed_seconds(engine, change_s + 5, end_s);
      engine.finish();
      EXPECT_FALSE(changed.whole.empty()) << rule;
      EXPECT_EQ(std::tie(changed.whole, changed.partial), std::tie(control.whole, control.partial)) << rule;
    }
  }
}

TEST(NewRule, marks_nothing_that_begins_with_its_own_first_event) {
  for (const std::string& rule :
       {totals("5m"), totals("10"), std::string("stream S = join(A, B) .on(A.k == B.k) .window(100s) .emit(k: A.k)"),
        std::string("stream S = A as a -> NOT B .within(30s) .partition_by(k) .emit(k: a.k)"),
        fmt::format("stream S = A as a -> NOT B .within(30s) .partition_by(k) {} .emit(k: a.k)", watermark)}) {
    Results changed;
    run_in_all_ways("", rule, changed);
    EXPECT_FALSE(changed.whole.empty()) << rule;
    EXPECT_EQ(changed.partial, Lines()) << rule;
  }
}

TEST(NewRule, marks_an_existing_reader_of_a_reset_stream) {
  const auto program = [](std::string_view key) {
    return fmt::format(
        "stream H = A .partition_by({}) .window(1m, align: true) .aggregate(n: count())\n"
        "stream S = H .window(5m, align: true) .aggregate(n: sum(n)) .emit(n: n)",
        key);
  };
  Results changed, control;
  run_in_all_ways(program("v"), program("k"), changed);
  run_changed(program("k"), program("k"), {}, control);
  EXPECT_EQ(changed.partial.size(), 1U);
  EXPECT_EQ(without(changed.whole, control.whole), Lines());
}

TEST(NewRule, withholds_only_alerts_that_the_missing_events_could_disprove) {
  const std::string window =
      "A .window(5m, align: true) .aggregate(n: count(), s: sum(v), hi: max(v), lo: min(v), mean: avg(v), twice: 2 * "
      "s)";
  const std::string alert = " .alert(message: \"{timestamp}\")";
  const std::vector<std::pair<std::string, bool>> is_withheld{{"n > 3", false},         {"3 < n and hi >= 2", false},
                                                              {"lo < 5", false},        {"not (s < 4)", false},
                                                              {"twice - 1 > 4", false}, {"true", false},
                                                              {"n < 900", true},        {"hi < 10", true},
                                                              {"lo > 0", true},         {"mean > 0", true},
                                                              {"n != 900", true},       {"n > 3 and s < 900", true},
                                                              {"0 - n > -900", true},   {"s / n > 0", true}};
  for (const auto& [condition, withholds] : is_withheld) {
    const std::vector<std::string> rules{
        fmt::format("stream S = {} .where({}){}", window, condition, alert),
        fmt::format("stream T = {}\nstream S = T where {}{}", window, condition, alert),
        fmt::format("stream T = {} .where({}) .select(x: n)\nstream S = T{}", window, condition, alert),
        fmt::format("stream S = {} .fork(a: .where({}){}, b: .where(n < 0){})", window, condition, alert, alert)};
    for (const std::string& rule : rules) {
      Results changed, control;
      run_changed("", rule, {}, changed);
      run_changed(rule, rule, {}, control);
      EXPECT_EQ(changed.withheld, withholds ? 1U : 0U) << rule;
      EXPECT_EQ(changed.alerts.size() + changed.withheld, control.alerts.size()) << rule;
    }
  }
}

TEST(NewRule, withholds_absences) {
  for (const std::string rule :
       {"pattern P = SEQ(NOT A within 100s, A as a) partition by k\nstream S = P .alert(message: \"{timestamp}\")",
        "stream S = left_join(A, B) .on(A.k == B.k) .window(100s) .where(B.v == null) .alert(message: "
        "\"{timestamp}\")"}) {
    Results changed, control;
    run_in_all_ways("", rule, changed);
    run_changed(rule, rule, {}, control);
    EXPECT_GT(changed.withheld, 0U) << rule;
    EXPECT_EQ(without(changed.alerts, control.alerts), Lines()) << rule;
  }
}

TEST(AddedAggregate, is_marked_and_raises_its_alert) {
  const auto rule = [](std::string_view more) {
    return fmt::format(
        "stream S = A .window(5m, align: true) .aggregate(n: count(){}) .where(n < 900) .alert() .emit(n: n)", more);
  };
  Results changed;
  run_changed(rule(""), rule(", s: sum(v)"), {}, changed);
  EXPECT_EQ(changed.partial.size(), 1U);
  EXPECT_EQ(changed.withheld, 0U);
}

TEST(AddedWatermark, keeps_the_state) {
  for (const std::string_view rule :
       {"stream S = A as a -> B as b .within(100s) .partition_by(k) {} .emit(a: a.v, b: b.v)",
        "stream S = A as a -> NOT B .within(60s) .partition_by(k) {} .emit(k: a.k)",
        "stream S = A as a -> all A where v > a.v as m -> B .within(100s) .partition_by(k) {} .emit(n: count(m))",
        "stream S = join(A, B) .on(A.k == B.k) .window(100s) {} .emit(a: A.v, b: B.v)",
        "stream S = A {} .partition_by(k) .window(5m, align: true) .aggregate(m: median(v)) .emit(m: m)",
        "stream S = A {} .window(1d, align: true, zone: \"Asia/Tokyo\") .aggregate(n: count()) .emit(n: n)",
        "stream S = A {} .partition_by(k) .window(5m, sliding: 1m, align: true) .aggregate(n: count()) .emit(n: n)",
        "stream S = A {} .partition_by(k) .window(5m, align: true, empty: true) .aggregate(n: count()) .emit(n: n)",
        "stream S = A {} .partition_by(k) .window(session: 90s) .aggregate(n: count()) .emit(n: n)",
        "stream S = A {} .partition_by(k) .window(7) .aggregate(s: sum(v)) .emit(s: s)",
        "stream S = A {} .throttle(70s, per: k) .emit(k: k)"}) {
    SCOPED_TRACE(rule);
    const std::string plain = fmt::format(fmt::runtime(rule), ""), ordered = fmt::format(fmt::runtime(rule), watermark);
    // The events are in order, so the watermark only delays the results.
    Results added, widened, control, ordered_control;
    run_in_all_ways(plain, ordered, added);
    run_changed(plain, plain, {}, control);
    EXPECT_EQ(std::tie(added.fate, added.whole), std::tuple(Fate::goes_on, control.whole));
    run_changed(ordered, fmt::format(fmt::runtime(rule), ".watermark(out_of_order: 50s)"), {}, widened);
    run_changed(ordered, ordered, {}, ordered_control);
    EXPECT_EQ(std::tie(widened.fate, widened.whole), std::tuple(Fate::goes_on, ordered_control.whole));
  }
}

TEST(ChangedLength, keeps_the_state_and_marks_what_it_lacks) {
  const auto join = [](std::string_view window) {
    return fmt::format("stream S = left_join(A, B) .on(A.k == B.k) .window({}) .emit(a: A.v, b: B.v)", window);
  };
  struct Change {
    std::string before, after;
    bool lacks_rows;
  };
  for (const Change& change :
       std::vector<Change>{{totals("20m"), totals("25m"), false},
                           {totals("5m, align: true"), totals("15m, align: true"), false},
                           {totals("5m, align: true"), totals("10m, align: true"), true},
                           {totals("5m", watermark), totals("15m", watermark), false},
                           {totals("5m", watermark), totals("10m", watermark), true},
                           {totals("5m, sliding: 1s"), totals("2m, sliding: 1s"), false},
                           {totals("5m, sliding: 1s"), totals("8m, sliding: 1s"), true},
                           {totals("5m, sliding: 1m, align: true"), totals("8m, sliding: 1m, align: true"), true},
                           {totals("session: 10m"), totals("session: 20m"), false},
                           {join("100s"), join("30s"), false},
                           {join("10s"), join("100s"), true}}) {
    SCOPED_TRACE(change.after);
    Results changed, control;
    run_in_all_ways(change.before, change.after, changed);
    run_changed(change.after, change.after, {}, control);
    EXPECT_EQ(changed.fate, Fate::goes_on);
    EXPECT_EQ(without(changed.whole, control.whole), Lines());
    if (change.lacks_rows) EXPECT_NE(changed.partial, Lines());
    else EXPECT_EQ(without(control.whole, changed.whole), changed.partial);
  }
}

TEST(ChangedProgram, resets_windows_that_cannot_be_split_or_moved) {
  for (const auto& [before, after] :
       {std::pair(totals("10m"), totals("5m")), std::pair(totals("7m, align: true"), totals("8m, align: true")),
        std::pair(totals("session: 2m"), totals("session: 1m")), std::pair(totals("5m"), totals("5m", watermark)),
        std::pair(totals("5m, align: true", watermark), totals("5m, align: true"))}) {
    Results changed;
    run_changed(before, after, {}, changed);
    EXPECT_EQ(changed.fate, Fate::begins_anew) << after;
  }
}

}  // namespace
}  // namespace varpulis::engine
