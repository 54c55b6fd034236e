// The cost of `.watermark(per_key:)` on ordered events. The argument selects no watermark, a shared one, or time per key.
#include "bench/program_run.h"

namespace varpulis::bench {
namespace {

/// Each of 1,000 devices starts a job every two seconds, and finishes nine of ten within a second.
constexpr std::int64_t devices = 1'000, jobs = 500;

std::vector<data::Epoch> fleet(const data::Projection& projection) {
  EpochList epochs(projection);
  for (std::int64_t i = 0; i < 2 * jobs * devices; ++i) {
    const bool is_start = i / devices % 2 == 0;
    if (!is_start && i % 10 == 0) continue;
    data::TypeBuilder& type = epochs.type(is_start ? "Start" : "Done");
    if (auto* column = type.field("device")) column->integer(type.row(), i % devices);
    if (auto* column = type.field("v")) column->integer(type.row(), i);
    epochs.end_event(type, {i * ns_per_ms});
  }
  return epochs.finish();
}

void with_time(benchmark::State& state, std::string_view source, std::string_view rest, std::uint64_t expected) {
  constexpr std::array watermarks = {"", ".watermark(out_of_order: 0s)", ".watermark(per_key: 1m)"};
  const char* const watermark = watermarks.at(static_cast<std::size_t>(state.range(0)));
  run(state, fmt::format("stream S = {} {} .partition_by(device) {}", source, watermark, rest), expected, &fleet);
}

void sequence(benchmark::State& state) {
  with_time(state, "Start as s -> Done as d", ".within(1500ms) .emit(from: s.v, to: d.v)", jobs * devices * 9 / 10);
}
BENCHMARK(sequence)->DenseRange(0, 2)->Unit(benchmark::kMillisecond);

/// The input ends before half of the last deadlines.
void absence(benchmark::State& state) {
  with_time(state, "Start as s -> NOT Done", ".within(1500ms) .emit(v: s.v)", jobs * devices / 10 - devices / 20);
}
BENCHMARK(absence)->DenseRange(0, 2)->Unit(benchmark::kMillisecond);

void window(benchmark::State& state) {
  with_time(state, "Start", ".window(20s, align: true) .aggregate(total: sum(v)) .emit(total: total)",
            jobs * devices / 10);
}
BENCHMARK(window)->DenseRange(0, 2)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace varpulis::bench

BENCHMARK_MAIN();
