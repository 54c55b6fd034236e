// Work for each piece of vector code, whose instructions count_instructions.py counts.
// usage: vector_work [NAME ROUNDS]. Prints the names, or a number that depends on all results.
#include <fmt/format.h>

#include <cstdlib>
#include <functional>
#include <map>
#include <numeric>

#include "expr/bits_where.h"
#include "formats/core_formats.h"
#include "formats/json/json_writer.h"
#include "input/record_source.h"
#include "journal/crc32c.h"
#include "pattern/chain/run_lists.h"
#include "sums/exact_sum.h"

namespace varpulis {
namespace {

#ifdef VARPULIS_PLAIN
constexpr bool is_plain = true;
#else
constexpr bool is_plain = false;
#endif
constexpr std::uint32_t items = 1024;  // of one round

using Round = std::function<std::uint64_t()>;

/// `form` has places for a time, a name, a decimal and an integer.
std::string lines_of(std::string_view form) {
  std::string text;
  for (std::uint32_t i = 0; i < items; ++i) {
    text += fmt::format(fmt::runtime(form), 1'700'000'000'000 + i, i % 3 == 0 ? "IBM" : "GLOBEX", 40.25 + i % 100,
                        100 + i % 900);
    text += '\n';
  }
  return text;
}

std::string json_lines() {
  return lines_of(
      R"({{"event_type": "Tick", "timestamp": {}, "symbol": "{}", "price": {}, "volume": {}, "exchange": "XNAS"}})");
}

/// Reads one round of lines at each call, for three rounds. What a reader finds out at the beginning is done before.
std::function<data::Epoch()> reader_of(const std::string& header, const std::string& lines,
                                       const codec::FormatDescriptor* format) {
  static const data::Projection projection = data::Projection::all();
  codec::ReaderOptions options{.format = format};
  if (format == &codec::csv_format()) options.decode.event_type = "Tick";
  options.csv.column_types = {
      {"timestamp", "int"}, {"symbol", "str"}, {"price", "float"}, {"volume", "int"}, {"exchange", "str"}};
  const std::shared_ptr source =
      codec::RecordSource::open(options, codec::memory_source(header + lines + lines + lines + lines)).value();
  auto read = [source, builder = std::make_shared<data::EpochBuilder>(projection)] {
    static_cast<void>(source->decode(*builder, items).value());
    return builder->finish();
  };
  read();
  return read;
}

Round reading(const std::string& header, const std::string& lines, const codec::FormatDescriptor* format) {
  return [read = reader_of(header, lines, format)] {
    const std::size_t rows = read().types.at(0).size();
    VARPULIS_ASSERT(rows == items);
    return rows;
  };
}

Round writing() {
  const auto read = reader_of("", json_lines(), &codec::json_lines_format());
  return [read, epoch = read()] {
    std::string out;
    codec::make_json_lines_writer()->write(epoch.types.at(0), 0, items, out);
    return out.size();
  };
}

Round checking() {
  return [text = json_lines()] { return is_plain ? journal::crc32c_by_table(text) : journal::crc32c(text); };
}

template <typename T>
std::vector<T> numbers() {
  std::vector<T> made(items);
  for (std::uint32_t i = 0; i < items; ++i) made[i] = static_cast<T>(i * 37 % 101);
  return made;
}

template <typename T>
Round comparing() {
  return [values = numbers<T>()] {
    const T* const column = values.data();
    data::Bitmap bits = expr::bits_where(values.size(), [column](std::size_t row) { return column[row] > 50; });
    return std::accumulate(bits.words(), bits.words() + items / 64, std::uint64_t{0});
  };
}

Round summing() {
  return [values = numbers<double>()] {
    double high = 0, low = 0;
    const auto add = [&](double value) { return sums::ExactSum::accumulate(high, low, value); };
    const bool is_exact = is_plain ? std::ranges::all_of(values, add)
                                   : sums::ExactSum::accumulate(high, low, values.data(), values.size());
    return is_exact ? static_cast<std::uint64_t>(high + low) : 0;
  };
}

Round finding_runs() {
  const auto hash_of = [](std::uint32_t run) { return pattern::RunLists::hash(run * 2654435761U, 1); };
  const auto lists = std::make_shared<pattern::RunLists>();
  for (std::uint32_t run = 1; run <= items; ++run)
    static_cast<void>(lists->find_or_add(hash_of(run), run, [](std::uint32_t) { return false; }));
  return [lists, hash_of] {
    std::uint64_t sum = 0;
    for (std::uint32_t run = 1; run <= items; ++run) sum += lists->likely_first(hash_of(run));
    return sum;
  };
}

std::map<std::string, Round (*)()> kinds_of_work() {
  return {
      {"read_json", [] { return reading("", json_lines(), &codec::json_lines_format()); }},
      {"read_csv",
       [] {
         return reading("timestamp,symbol,price,volume,exchange\n", lines_of("{},{},{},{},XNAS"), &codec::csv_format());
       }},
      {"read_evt",
       [] {
         return reading("", lines_of(R"(@{} Tick {{ symbol: "{}", price: {}, volume: {}, exchange: "XNAS" }})"),
                        &codec::evt_format());
       }},
      {"write_json", writing},
      {"checksum", checking},
      {"compare_floats", comparing<double>},
      {"compare_ints", comparing<std::int64_t>},
      {"sum", summing},
      {"find_runs", finding_runs},
  };
}

}  // namespace
}  // namespace varpulis

int main(int count, char** arguments) {
  const auto kinds = varpulis::kinds_of_work();
  if (count != 3 || !kinds.contains(arguments[1])) {
    for (const auto& [name, make] : kinds) fmt::print("{}\n", name);
    return count == 1 ? 0 : 2;
  }
  const varpulis::Round round = kinds.at(arguments[1])();
  std::uint64_t sum = 0;
  for (auto left = std::strtol(arguments[2], nullptr, 10); left > 0; --left) sum += round();
  fmt::print("{}\n", sum);
}
