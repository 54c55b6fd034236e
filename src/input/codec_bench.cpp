// The codecs alone: events of six fields from bytes to columns and back. "scan" reads the same bytes without building anything, as the
// search for input order does; "checksum" is the cost of touching the bytes at all. Counters: events and bytes per second.
#include <benchmark/benchmark.h>
#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>

#include "formats/json/json_writer.h"
#include "input/reader.h"
#include "input/record_source.h"

namespace varpulis {
namespace {

constexpr int events = 20'000;  // a few megabytes: memory effects of larger inputs are the kernel's
constexpr std::size_t epoch_events = 8192;

std::string json_lines() {
  std::string text;
  for (int i = 0; i < events; ++i) {
    text += fmt::format(
        "{{\"event_type\": \"StockTick\", \"timestamp\": \"2024-01-01T00:{:02}:{:02}.{:03}Z\", \"symbol\": \"{}\", "
        "\"price\": {}.{:02}, "
        "\"volume\": {}, \"exchange\": \"XNAS\", \"bid\": {}.5, \"ask\": {}.75}}\n",
        i / 60'000 % 60, i / 1000 % 60, i % 1000, i % 3 == 0 ? "IBM" : "GLOBEX", 40 + i % 100, i % 90 + 10,
        100 + i % 900, 40 + i % 7, 41 + i % 7);
  }
  return text;
}

std::string evt() {
  std::string text;
  for (int i = 0; i < events; ++i) {
    text += fmt::format(
        "@{} StockTick {{ symbol: \"{}\", price: {}.{:02}, volume: {}, exchange: \"XNAS\", bid: {}.5, ask: {}.75 }}\n",
        i, i % 3 == 0 ? "IBM" : "GLOBEX", 40 + i % 100, i % 90 + 10, 100 + i % 900, 40 + i % 7, 41 + i % 7);
  }
  return text;
}

std::string csv() {
  std::string text = "timestamp,symbol,price,volume,exchange,bid,ask\n";
  for (int i = 0; i < events; ++i) {
    text += fmt::format("2024-01-01T00:{:02}:{:02}.{:03}Z,{},{}.{:02},{},XNAS,{}.5,{}.75\n", i / 60'000 % 60, i / 1000 % 60, i % 1000,
                        i % 3 == 0 ? "IBM" : "GLOBEX", 40 + i % 100, i % 90 + 10, 100 + i % 900, 40 + i % 7, 41 + i % 7);
  }
  return text;
}

std::string text_of(const codec::FormatDescriptor* format) {
  if (format == &codec::csv_format()) return csv();
  return format == &codec::evt_format() ? evt() : json_lines();
}

class ViewSource final : public codec::ByteSource {
 public:
  explicit ViewSource(std::string_view bytes) : bytes_(bytes) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    const std::size_t count = std::min(size, bytes_.size());
    std::memcpy(to, bytes_.data(), count);
    bytes_.remove_prefix(count);
    return count;
  }
  bool ready(int /*wait_ms*/) override { return true; }

 private:
  std::string_view bytes_;
};

std::unique_ptr<codec::RecordSource> open(std::string_view text, const codec::FormatDescriptor* format,
                                          bool is_quick = true) {
  codec::ReaderOptions options;
  options.decode.fast_paths = is_quick;
  options.format = format;
  if (format == &codec::csv_format()) options.decode.event_type = "StockTick";
  return codec::RecordSource::open(options, std::make_unique<ViewSource>(text)).value();
}

void finish(benchmark::State& state, std::size_t bytes) {
  state.SetItemsProcessed(state.iterations() * events);
  state.SetBytesProcessed(state.iterations() * static_cast<std::int64_t>(bytes));
}

std::vector<data::Epoch> read_all(std::string_view text, const data::Projection& projection) {
  std::vector<data::Epoch> epochs;
  auto source = open(text, &codec::json_lines_format());
  data::EpochBuilder builder(projection);
  for (bool more = true; more;) {
    more = *source->decode(builder, epoch_events);
    epochs.push_back(builder.finish());
  }
  return epochs;
}

/// `is_quick`: not each line by itself.
void decode(benchmark::State& state, const codec::FormatDescriptor* format, bool is_projected, bool is_quick) {
  const std::string text = text_of(format);
  data::Projection projection = data::Projection::all();
  if (is_projected) {
    projection = {};
    projection.add_field("StockTick", "symbol");
    projection.add_field("StockTick", "price");
  }
  for (auto _ : state) {
    auto source = open(text, format, is_quick);
    data::EpochBuilder builder(projection);
    for (bool more = true; more;) {
      more = *source->decode(builder, epoch_events);
      benchmark::DoNotOptimize(builder.finish());
    }
    if (source->faults().counts.events != events) std::abort();
  }
  finish(state, text.size());
}

void scan(benchmark::State& state, const codec::FormatDescriptor* format) {
  const std::string text = text_of(format);
  for (auto _ : state) {
    auto source = open(text, format);
    std::vector<codec::Record> records;
    std::size_t count = 0;
    do {
      records.clear();
      if (!source->scan(records, epoch_events, true).ok()) std::abort();
      count += records.size();
    } while (!records.empty());
    if (count != events) std::abort();
  }
  finish(state, text.size());
}

void encode(benchmark::State& state) {
  const data::Projection projection = data::Projection::all();
  const std::vector<data::Epoch> epochs = read_all(json_lines(), projection);
  auto writer = codec::make_json_lines_writer();
  std::string out;
  std::size_t bytes = 0;
  for (auto _ : state) {
    bytes = 0;
    for (const data::Epoch& epoch : epochs) {
      out.clear();
      for (const data::Rows& rows : epoch.types) writer->write(rows, 0, rows.size(), out);
      bytes += out.size();
    }
  }
  finish(state, bytes);
}

/// From bytes to bytes: events with four decimals of so many places, written as they were read or (`is_copied` is false) anew.
void pass(benchmark::State& state, bool is_copied) {
  const auto places = static_cast<int>(state.range(0));
  std::string text;
  for (int i = 0; i < events; ++i) {
    text += fmt::format("{{\"event_type\": \"Fix\", \"timestamp\": {}, \"vehicle\": \"V{}\"", 1'700'000'000'000 + i, i % 50);
    for (int k = 0; k < 4; ++k) text += fmt::format(", \"{}\": {:.{}f}", std::string(3, static_cast<char>('a' + k)), static_cast<double>(i % 97 * 4 + k) + 1 / 3.0, places);
    text += "}\n";
  }
  data::Projection projection = data::Projection::all();
  if (!is_copied) {
    projection = {};
    projection.add_everything("Fix");
  }
  auto writer = codec::make_json_lines_writer();
  std::string out;
  for (auto _ : state) {
    auto source = open(text, &codec::json_lines_format());
    data::EpochBuilder builder(projection);
    for (bool more = true; more;) {
      more = *source->decode(builder, epoch_events);
      out.clear();
      for (const data::Rows& rows : builder.finish().types) writer->write(rows, 0, rows.size(), out);
      benchmark::DoNotOptimize(out.data());
    }
  }
  finish(state, text.size());
}

void checksum(benchmark::State& state) {
  const std::string text = json_lines();
  for (auto _ : state) {
    std::uint64_t sum = 0;
    for (std::size_t i = 0; i + 8 <= text.size(); i += 8) {
      std::uint64_t word = 0;
      std::memcpy(&word, text.data() + i, 8);
      sum = (sum ^ word) * 0x9E3779B97F4A7C15U;
    }
    benchmark::DoNotOptimize(sum);
  }
  finish(state, text.size());
}

BENCHMARK_CAPTURE(decode, json, &codec::json_lines_format(), false, true)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, json_by_itself, &codec::json_lines_format(), false, false)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, json_two_fields, &codec::json_lines_format(), true, true)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, json_two_fields_by_itself, &codec::json_lines_format(), true, false)
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, evt, &codec::evt_format(), false, true)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, evt_by_itself, &codec::evt_format(), false, false)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, evt_two_fields, &codec::evt_format(), true, true)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, evt_two_fields_by_itself, &codec::evt_format(), true, false)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, csv, &codec::csv_format(), false, true)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, csv_by_itself, &codec::csv_format(), false, false)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, csv_two_fields, &codec::csv_format(), true, true)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(decode, csv_two_fields_by_itself, &codec::csv_format(), true, false)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(scan, json, &codec::json_lines_format())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(scan, evt, &codec::evt_format())->Unit(benchmark::kMillisecond);
BENCHMARK(encode)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(pass, copied, true)->Arg(1)->Arg(2)->Arg(4)->Arg(7)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(pass, anew, false)->Arg(1)->Arg(2)->Arg(4)->Arg(7)->Unit(benchmark::kMillisecond);
BENCHMARK(checksum)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace varpulis
