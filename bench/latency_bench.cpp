// How long an event takes from its arrival until everything that it causes has come out. Events come one by one, each when the one before is done, or
// at a fixed rate: then all that have come meanwhile are the next epoch, as a live program takes them, and a delay counts for each of them. Counters:
// nanoseconds, writing the event into columns and reading the clock included, the median of what five runs say. Pauses of the machine count as ours;
// `nothing` shows them: events that no stream looks at.
#include <algorithm>
#include <chrono>

#include "bench/ticks.h"

namespace varpulis::bench {
namespace {

using Clock = std::chrono::steady_clock;
constexpr std::int64_t events = 200'000;

double at(std::vector<std::int64_t>& sorted, double share) {
  return static_cast<double>(sorted[static_cast<std::size_t>(share * static_cast<double>(sorted.size() - 1))]);
}

double median(std::vector<double> of) {
  std::ranges::sort(of);
  return of[of.size() / 2];
}

/// The argument: events per second that come; 0: one after the other. `feed` is called with each epoch.
template <typename Feed>
void arriving(benchmark::State& state, data::EpochBuilder& builder, std::uint64_t keys, Feed feed) {
  std::vector<std::string> symbols;
  for (std::uint64_t key = 0; key < keys; ++key) symbols.push_back(fmt::format("SYM{}", key));
  const std::chrono::nanoseconds between(state.range(0) == 0 ? 0 : ns_per_s / state.range(0));
  std::vector<double> p50, p99, p999;
  std::int64_t sent = 0;
  data::Epoch epoch;
  for (auto _ : state) {
    std::vector<std::int64_t> latencies;
    latencies.reserve(events);
    Random random;
    const Clock::time_point begin = Clock::now();
    for (std::int64_t taken = 0; taken < events;) {
      const Clock::time_point now = Clock::now();
      const std::int64_t come = between.count() == 0 ? taken + 1 : std::min<std::int64_t>(events, (now - begin) / between);
      if (come == taken) continue;
      for (std::int64_t i = taken; i < come; ++i) {
        const std::uint64_t bits = random.next();
        data::TypeBuilder& type = builder.type("Tick");
        if (auto* column = type.field("symbol")) column->text(type.row(), symbols[bits % keys]);
        if (auto* column = type.field("price")) column->real(type.row(), 40.0 + static_cast<double>(bits % 10'000) / 100.0);
        builder.end_event(type, {sent++ * ns_per_us});
      }
      builder.finish(epoch);
      feed(epoch);
      epoch.types.clear();
      const Clock::time_point done = Clock::now();
      for (; taken < come; ++taken) latencies.push_back(std::chrono::nanoseconds(done - (between.count() == 0 ? now : begin + between * (taken + 1))).count());
    }
    std::ranges::sort(latencies);
    p50.push_back(at(latencies, 0.5));
    p99.push_back(at(latencies, 0.99));
    p999.push_back(at(latencies, 0.999));
  }
  state.SetItemsProcessed(sent);
  state.counters["p50"] = median(p50);
  state.counters["p99"] = median(p99);
  state.counters["p999"] = median(p999);
}

void through(benchmark::State& state, const char* program, std::uint64_t keys) {
  const catalog::Catalog catalog = builtin_catalog();
  const engine::Compilation compilation = engine::compile("bench", program, catalog, {});
  if (!compilation.plan) fail("the program of the benchmark does not compile: " + compilation.diagnostics.all().front().message);
  CountingSink sink;
  engine::Engine engine(compilation.plan, {}, sink);
  data::EpochBuilder builder(compilation.plan->projection);
  arriving(state, builder, keys, [&](const data::Epoch& epoch) { engine.feed(epoch); });
  if (sink.outputs == 0) fail("nothing came out");
}

/// Alone, 100,000 and a million a second.
void rates(benchmark::internal::Benchmark* bench) { bench->Arg(0)->Arg(100'000)->Arg(1'000'000)->Iterations(5)->Unit(benchmark::kMillisecond); }

void nothing(benchmark::State& state) {
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  arriving(state, builder, 1000, [](const data::Epoch&) {});
}
BENCHMARK(nothing)->Apply(rates);

void filter(benchmark::State& state) { through(state, "stream S = Tick .where(price > 50) .emit(symbol: symbol, price: price)", 1000); }
BENCHMARK(filter)->Apply(rates);

void mean_of_the_last_100_by_symbol(benchmark::State& state) {
  through(state, "stream S = Tick .partition_by(symbol) .window(100, sliding: 1) .aggregate(mean: avg(price)) .emit(symbol: symbol, mean: mean)", 1000);
}
BENCHMARK(mean_of_the_last_100_by_symbol)->Apply(rates);

void sum_of_a_millisecond_by_symbol(benchmark::State& state) {
  through(state, "stream S = Tick .partition_by(symbol) .window(1ms) .aggregate(total: sum(price)) .emit(symbol: symbol, total: total)", 100);
}
BENCHMARK(sum_of_a_millisecond_by_symbol)->Apply(rates);

}  // namespace
}  // namespace varpulis::bench

BENCHMARK_MAIN();
