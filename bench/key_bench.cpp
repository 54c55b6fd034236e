// A million keys (workload W11a): the sum of each key, keys being integers or texts of 12 bytes, uniform or by Zipf's law. Each key has
// one window, which comes out at the end. `bytes_per_key` is what the operators keep before that.
// And the mean of every five events of a key, of 50,000 keys and of a million.
#include "bench/key_choice.h"

namespace varpulis::bench {
namespace {

constexpr std::int64_t events = 4'000'000;

std::vector<data::Epoch> events_of(const data::Projection& projection, const std::vector<std::uint32_t>& chosen) {
  EpochList epochs(projection);
  for (std::size_t i = 0; i < chosen.size(); ++i) {
    data::TypeBuilder& type = epochs.type("Tick");
    if (auto* column = type.field("symbol")) column->text(type.row(), fmt::format("SYMBOL{:06}", chosen[i]));
    if (auto* column = type.field("id")) column->integer(type.row(), chosen[i]);
    if (auto* column = type.field("price")) column->real(type.row(), 40.0 + static_cast<double>(i % 10'000) / 100.0);
    epochs.end_event(type, {static_cast<std::int64_t>(i) * ns_per_us});
  }
  return epochs.finish();
}

/// What the stream keeps for a key when everything has arrived.
double bytes_per_key(const std::shared_ptr<const plan::Plan>& plan, const std::vector<data::Epoch>& epochs) {
  CountingSink sink;
  engine::Engine engine(plan, {}, sink);
  for (const data::Epoch& epoch : epochs) engine.feed(epoch);
  const catalog::StateUsage usage = engine.statistics().streams.front().state;
  return static_cast<double>(usage.bytes) / static_cast<double>(usage.keys);
}

/// The argument: a hundred times the exponent.
void sum_by(benchmark::State& state, const char* key) {
  const std::vector<std::uint32_t> chosen = choose_keys(events, static_cast<double>(state.range(0)) / 100);
  std::vector<bool> seen(key_count);
  for (const std::uint32_t each : chosen) seen[each] = true;
  const auto expected = static_cast<std::uint64_t>(std::ranges::count(seen, true));
  const std::string program =
      fmt::format("stream S = Tick .partition_by({0}) .window(1h) .aggregate(total: sum(price)) .emit({0}: {0}, total: total)", key);
  run(state, program, expected, [&](const data::Projection& projection) { return events_of(projection, chosen); });
  const catalog::Catalog catalog = builtin_catalog();
  const auto plan = engine::compile("bench", program, catalog, {}).plan;
  state.counters["bytes_per_key"] = bytes_per_key(plan, events_of(plan->projection, chosen));
}

void sum_by_integer(benchmark::State& state) { sum_by(state, "id"); }
BENCHMARK(sum_by_integer)->Arg(0)->Arg(99)->Unit(benchmark::kMillisecond);
void sum_by_text(benchmark::State& state) { sum_by(state, "symbol"); }
BENCHMARK(sum_by_text)->Arg(0)->Arg(99)->Unit(benchmark::kMillisecond);

/// The argument: how many keys there are. It divides key_count, so that they stay equally likely.
void mean_of_five(benchmark::State& state) {
  std::vector<std::uint32_t> chosen = choose_keys(events, 0);
  std::vector<std::uint32_t> events_of_key(key_count);
  std::uint64_t expected = 0;
  for (std::uint32_t& key : chosen) {
    key %= static_cast<std::uint32_t>(state.range(0));
    if (++events_of_key[key] % 5 == 0) ++expected;
  }
  const std::string program =
      "stream S = Tick .partition_by(symbol) .window(5) .aggregate(mean: avg(price)) .emit(symbol: symbol, mean: mean)";
  run(state, program, expected, [&](const data::Projection& projection) { return events_of(projection, chosen); });
}
BENCHMARK(mean_of_five)->Arg(50'000)->Arg(1'000'000)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace varpulis::bench

BENCHMARK_MAIN();
