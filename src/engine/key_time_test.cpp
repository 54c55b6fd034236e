// Properties of `.watermark(per_key:)` and of outliers. The oracle is the engine without either, on sorted events.
#include <gtest/gtest.h>

#include <random>

#include "engine/compile.h"
#include "engine/testing/every_extension.h"
#include "engine/testing/transcript.h"

namespace varpulis::engine {
namespace {

using random_programs::first_difference;
using random_programs::Transcript;

constexpr std::int64_t per_key_ms = 20'000, fast_key = 99;

struct FleetEvent {
  char type = 'A';
  std::int64_t ms = 0, arrival_ms = 0, key = 0, number = 0;
};
using Fleet = std::vector<FleetEvent>;

/// `{}` stands for the watermark.
constexpr std::array keyed_rules = {
    "A as a -> B as b {} .partition_by(k) .within(2s) .emit(k: a.k, a: a.n, b: b.n)",
    "A as a -> B as b {} .partition_by(k) .stnm() .within(2s) .emit(k: a.k, a: a.n, b: b.n)",
    "A as a -> NOT B {} .partition_by(k) .within(2s) .emit(k: a.k, a: a.n)",
    "A as a -> NOT A {} .partition_by(k) .within(1s) .emit(k: a.k, a: a.n)",
    "A as a -> NOT C -> B as b {} .partition_by(k) .within(3s) .emit(k: a.k, a: a.n, b: b.n)",
    "A as a -> B as b -> NOT C {} .partition_by(k) .within(3s) .emit(k: a.k, a: a.n, b: b.n)",
    "A as a -> all B as b -> C as c {} .partition_by(k) .longest() .within(3s) .emit(k: a.k, a: a.n, c: c.n)",
    "A as a -> all B as b {} .partition_by(k) .longest() .within(2s) .emit(k: a.k, a: a.n, b: b.n)",
    "A {} .partition_by(k) .window(1s) .aggregate(c: count(), s: sum(n), k: last(k)) .emit(k: k, c: c, s: s)",
    "merge(A, B) {} .partition_by(k) .window(2s, sliding: 500ms) .aggregate(f: first(n), s: sum(n), k: last(k))"
    " .emit(k: k, f: f, s: s)",
    "A {} .where(n % 5 > 0) .partition_by(k) .window(session: 700ms) .aggregate(s: sum(n), k: last(k))"
    " .emit(k: k, s: s)",
};
constexpr std::array other_keyed_rules = {
    "A {} .partition_by(k) .window(3) .aggregate(s: sum(n), k: last(k)) .emit(k: k, s: s)",
    "A {} .distinct(k, within: 2s) .emit(k: k, n: n)",
    "A {} .throttle(2s, per: k) .emit(k: k, n: n)",
    "join(A, B) {} .on(A.k == B.k) .window(1s) .emit(k: A.k, a: A.n, b: B.n)",
    "join(A, B) {} .on(A.k == B.k, pairs: all) .window(1s) .emit(k: A.k, a: A.n, b: B.n)",
    "left_join(A, B) {} .on(A.k == B.k, unmatched: at_expiry) .window(1s) .emit(k: A.k, a: A.n)",
    "A as a -> B where k == a.k as b {} .within(2s) .emit(k: a.k, a: a.n, b: b.n)",
    "A as a -> NOT B where k == a.k {} .within(2s) .emit(k: a.k, a: a.n)",
    "A as a -> all B as b -> C as c {} .partition_by(k) .subsets() .within(1s) .emit(k: a.k, a: a.n, c: c.n)",
};

class FleetMaker {
 public:
  explicit FleetMaker(std::uint32_t seed) : seed_(seed) {}
  std::int64_t below(std::int64_t end) { return static_cast<std::int64_t>(random_()) % end; }

  /// Timestamps often fall on a deadline. `has_ties`: they may also equal each other.
  Fleet sorted(bool has_ties) {
    Fleet events;
    const std::int64_t keys = 1 + below(6);
    for (std::int64_t number = 0, ms = 100'000; number < 200; ++number) {
      ms += below(60) == 0 ? 25'000 : 100 * (below(3) + (has_ties ? 0 : 1));
      const char type = "AABBC"[below(5)];
      events.push_back({.type = type, .ms = ms, .arrival_ms = ms, .key = below(keys), .number = number});
    }
    return events;
  }

  /// Each key is punctual, slow by a constant, or uploads at intervals. `jitter_ms` also disorders a key's own events.
  Fleet delayed(Fleet events, std::int64_t delay_end, std::int64_t jitter_ms) {
    std::array<std::pair<std::int64_t, std::int64_t>, 6> habits;
    for (auto& [kind, delay] : habits) {
      kind = below(3);
      delay = 1 + below(delay_end - 1);
    }
    for (FleetEvent& event : events) {
      const auto [kind, delay] = habits.at(static_cast<std::size_t>(event.key));
      const std::int64_t sent = event.ms + below(jitter_ms + 1);
      event.arrival_ms = kind == 0 ? sent : kind == 1 ? sent + delay : (sent / delay + 1) * delay;
    }
    std::ranges::stable_sort(events, {}, &FleetEvent::arrival_ms);
    return events;
  }

  Fleet with_fast_device(const Fleet& others) {
    Fleet events;
    const std::int64_t lead =
        std::array<std::int64_t, 3>{1'500, 20'000, 7'200'000}.at(static_cast<std::size_t>(below(3)));
    for (const FleetEvent& event : others) {
      events.push_back(event);
      if (below(6) == 0) events.push_back({.type = "ABC"[below(3)], .ms = event.ms + lead, .key = fast_key});
    }
    return events;
  }

 private:
  std::uint32_t seed_;
  std::mt19937 random_{seed_};
};

struct FleetRun {
  EngineOptions options = {};
  std::uint32_t epoch_size = 1'000;
  std::size_t restart_every = SIZE_MAX;  // epochs
};

constexpr std::size_t fleet_run_count = 6;
FleetRun fleet_run(std::size_t variant, FleetMaker& maker) {
  FleetRun run{.epoch_size = static_cast<std::uint32_t>(1 + maker.below(30))};
  if (variant == 0) run.epoch_size = 1;
  if (variant >= 2 && (variant == 2 || maker.below(2) == 0))
    run.restart_every = static_cast<std::size_t>(1 + maker.below(4));
  run.options.step_everything = variant == 3;
  run.options.workers = variant == 4 ? 3 : 1;
  run.options.partitions = variant == 5 ? 3 : 1;
  return run;
}

/// Stands for the guard of a live input that has recognized the fast device.
struct KnownOutliers final : data::TimeGuard {
  Times check(std::string_view /*type*/, EventTime timestamp) override {
    if (!is_outlier) trusted = timestamp;
    return {timestamp, trusted};
  }
  bool is_outlier = false;
  EventTime trusted;
};

void add_fleet_event(data::EpochBuilder& builder, const FleetEvent& event) {
  data::TypeBuilder& type = builder.type(std::string(1, event.type));
  for (const auto& [name, value] : {std::pair("k", event.key), std::pair("n", event.number)}) {
    if (data::ColumnBuilder* const column = type.wanted() ? type.field(name) : nullptr)
      column->integer(type.row(), value);
  }
  builder.end_event(type, {event.ms * ns_per_ms});
}

std::vector<std::string> fleet_results(const std::string& program, const Fleet& events, const FleetRun& run = {}) {
  const Compilation compilation = compile("main.vpl", program, testing::every_extension(), {});
  EXPECT_NE(compilation.plan, nullptr) << program << compilation.diagnostics.all().back().message;
  if (!compilation.plan) return {};
  Transcript transcript;
  auto engine = std::make_unique<Engine>(compilation.plan, run.options, transcript);
  const data::Projection projection = engine->projection();
  data::EpochBuilder builder(projection);
  KnownOutliers guard;
  builder.set_guard(&guard);
  std::size_t epochs = 0;
  for (const FleetEvent& event : events) {
    guard.is_outlier = event.key == fast_key;
    add_fleet_event(builder, event);
    if (builder.positions() < run.epoch_size) continue;
    engine->feed(builder.finish());
    if (++epochs % run.restart_every != 0) continue;
    const std::string snapshot = engine->save();
    engine = std::make_unique<Engine>(compilation.plan, run.options, transcript);
    EXPECT_TRUE(engine->load(snapshot));
  }
  if (builder.positions() > 0) engine->feed(builder.finish());
  engine->finish();
  return transcript.lines;
}

std::string fleet_program(std::string_view rule, std::string_view watermark) {
  return "stream S = " + fmt::format(fmt::runtime(rule), watermark) + "\n";
}

/// Omits the flags, because `_inferred` depends on what advanced the time.
std::vector<std::string> as_set(std::vector<std::string> lines) {
  for (std::string& line : lines) line.erase(line.find('{') - 2, 2);
  std::ranges::sort(lines);
  return lines;
}

TEST(KeyTime, delayed_keys_give_the_results_of_the_sorted_file) {
  std::size_t results = 0, wrong_without = 0;
  constexpr std::uint32_t seeds = 660;
  for (std::uint32_t seed = 0; seed < seeds; ++seed) {
    FleetMaker maker(seed);
    const std::string_view rule = keyed_rules.at(seed % keyed_rules.size());
    const bool has_jitter = maker.below(2) == 0;
    const Fleet sorted = maker.sorted(!has_jitter), delayed = maker.delayed(sorted, per_key_ms, has_jitter ? 1'000 : 0);
    const std::string shared_time = fleet_program(rule, ".watermark(out_of_order: 0s)");
    const std::string program =
        fleet_program(rule, has_jitter ? ".watermark(out_of_order: 1s, per_key: 20s)" : ".watermark(per_key: 20s)");
    const std::vector<std::string> expected = as_set(fleet_results(shared_time, sorted));
    const FleetRun run = fleet_run(seed % fleet_run_count, maker);
    ASSERT_EQ(first_difference(as_set(fleet_results(program, delayed, run)), expected), "")
        << program << "seed " << seed;
    results += expected.size();
    wrong_without += as_set(fleet_results(shared_time, delayed)) == expected ? 0U : 1U;
  }
  EXPECT_GT(results, 20 * seeds);
  EXPECT_GT(wrong_without, seeds / 2);
}

TEST(KeyTime, results_and_their_order_do_not_depend_on_the_execution) {
  constexpr std::array watermarks = {".watermark(per_key: 5s)", ".watermark(out_of_order: 1s, per_key: 5s)",
                                     ".watermark(out_of_order: 300ms, per_key: 5s) .allowed_lateness(500ms)"};
  std::size_t results = 0;
  for (std::uint32_t seed = 0; seed < 132; ++seed) {
    FleetMaker maker(seed);
    std::string program =
        fleet_program(keyed_rules.at(seed % keyed_rules.size()), watermarks.at(seed % watermarks.size()));
    if (maker.below(2) == 0)
      program += "stream T = S .watermark(out_of_order: 5s) .window(4s) .aggregate(c: count()) .emit(c: c)\n";
    Fleet events = maker.delayed(maker.sorted(true), 8'000, 1'500);
    if (maker.below(3) == 0) events = maker.with_fast_device(events);
    const std::vector<std::string> expected = fleet_results(program, events);
    results += expected.size();
    for (std::size_t variant = 0; variant < fleet_run_count; ++variant) {
      ASSERT_EQ(first_difference(fleet_results(program, events, fleet_run(variant, maker)), expected), "")
          << program << "seed " << seed << ", variant " << variant;
    }
  }
  EXPECT_GT(results, 3'000U);
}

std::vector<std::string> without_fast_device(std::vector<std::string> lines) {
  std::erase_if(lines, [](const std::string& line) {
    return line.find(fmt::format("\"k\": Int({})", fast_key)) != std::string::npos;
  });
  return as_set(std::move(lines));
}

TEST(Outliers, change_no_result_of_another_key) {
  std::vector<std::string> programs;
  for (const std::string_view watermark : {"", ".watermark(out_of_order: 1s)"}) {
    for (const std::string_view rule : keyed_rules) programs.push_back(fleet_program(rule, watermark));
    for (const std::string_view rule : other_keyed_rules) programs.push_back(fleet_program(rule, watermark));
  }
  for (const std::string_view rule : keyed_rules) programs.push_back(fleet_program(rule, ".watermark(per_key: 20s)"));
  for (std::uint32_t seed = 0; seed < 4 * programs.size(); ++seed) {
    FleetMaker maker(seed);
    const std::string& program = programs[seed % programs.size()];
    const Fleet others = maker.sorted(true), events = maker.with_fast_device(others);
    const std::vector<std::string> found = fleet_results(program, events);
    ASSERT_FALSE(found.empty()) << program;
    EXPECT_EQ(first_difference(without_fast_device(found), as_set(fleet_results(program, others))), "")
        << program << "seed " << seed;
    for (std::size_t variant = 0; variant < fleet_run_count; ++variant) {
      EXPECT_EQ(first_difference(fleet_results(program, events, fleet_run(variant, maker)), found), "")
          << program << "seed " << seed << ", variant " << variant;
    }
  }
}

}  // namespace
}  // namespace varpulis::engine
