// Short, fixed workloads, one for each kind of rule, for `./dev bench --compare`: it counts the instructions that the engine needs for them in two
// trees, so that other work on the machine does not matter. It copies this file and the header that it needs into the older tree.
#include <benchmark/benchmark.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "bench/epoch_list.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "engine/epoch_size.h"
#include "library/builtin_catalog.h"
#include "os/memory.h"

using namespace varpulis;

/// The part that is counted: valgrind knows it by this name.
extern "C" [[gnu::noinline]] void varpulis_counted(engine::Engine& engine, const std::vector<data::Epoch>& epochs) {
  for (const data::Epoch& epoch : epochs) engine.feed(epoch);
  engine.finish();
}

namespace {

struct Workload {
  std::string_view name;
  std::string (*program)();
  std::uint64_t types = 1;   // of events: A, B and so on, or T0, T1 and so on if there are more than 26
  std::uint64_t ids = 1;     // values of the field `id`
  std::int64_t events = 100'000;
};

std::string of_each(int streams, std::string (*stream)(int)) {
  std::string program;
  for (int i = 0; i < streams; ++i) program += fmt::format("stream R{} = {}\n", i, stream(i));
  return program;
}

// Events are a microsecond apart.
constexpr Workload workloads[] = {
    {.name = "filter",
     .program =
         [] {
           return std::string("stream S = A .where(price > 90 and v < 500) .emit(price: price, cost: price * v)");
         }},
    {.name = "tumbling_window",
     .program =
         [] {
           return std::string(
               "stream S = A .partition_by(id) .window(1ms) .aggregate(n: count(), total: sum(price)) .emit(id: id, n: "
               "n, total: total)");
         },
     .ids = 100},
    {.name = "sliding_window",
     .program =
         [] {
           return std::string(
               "stream S = A .window(100us, sliding: 10us) .aggregate(low: min(price), mean: avg(price)) .emit(low: "
               "low, mean: mean)");
         }},
    {.name = "session_window",
     .program =
         [] {
           return std::string(
               "stream S = A .partition_by(id) .window(session: 100us) .aggregate(n: count(), total: sum(price)) "
               ".emit(n: n, total: total)");
         },
     .ids = 100},
    {.name = "watermark_window",
     .program =
         [] {
           return std::string(
               "stream S = A .watermark(out_of_order: 10us) .partition_by(id) .window(1ms) .aggregate(total: "
               "sum(price)) .emit(total: total)");
         },
     .ids = 100},
    {.name = "join",
     .program =
         [] {
           return std::string(
               "stream S = join(A, B) .on(A.id == B.id) .window(5ms) .where(A.v < B.v) .emit(id: A.id, a: A.v, b: "
               "B.v)");
         },
     .types = 2,
     .ids = 100},
    {.name = "sequence",
     .program =
         [] {
           return std::string(
               "stream S = A as a -> B where id == a.id as b .within(10ms) .emit(id: a.id, from: a.v, to: b.v)");
         },
     .types = 2,
     .ids = 100},
    {.name = "watermark_sequence",
     .program =
         [] {
           return std::string(
               "stream S = A as a -> B where id == a.id as b .within(10ms) .watermark(out_of_order: 10us) .emit(id: "
               "a.id, to: b.v)");
         },
     .types = 2,
     .ids = 100,
     .events = 10'000},  // its deadlines are run one by one
    {.name = "watermark_keyed",
     .program =
         [] {
           return std::string(
               "stream S = A as a -> B as b .watermark(out_of_order: 100us) .partition_by(id) .within(200us) .emit(id: "
               "a.id, to: b.v)");
         },
     .types = 2,
     .ids = 100},  // many partial matches time out while rows wait
    {.name = "chain",
     .program =
         [] {
           return std::string(
               "stream W = A .partition_by(id) .window(1ms) .aggregate(total: sum(price))\n"
               "stream S = W as w -> B as b .partition_by(id) .within(5ms) .emit(total: w.total, v: b.v)");
         },
     .types = 2,
     .ids = 100},
    {.name = "repeated_step",
     .program =
         [] {
           return std::string(
               "stream S = A as a -> all B as b -> C as c .within(1ms) .emit(v: a.v, n: count(b), total: sum(b.v))");
         },
     .types = 3},
    {.name = "selection",
     .program =
         [] {
           return std::string(
               "stream S = A as a -> B as b -> C as c .within(20us) .selection(any) .emit(a: a.v, c: c.v)");
         },
     .types = 4},
    {.name = "trend",
     .program =
         [] {
           return of_each(10, [](int i) {
             return fmt::format("{} as s -> all K as b .window({}us) .trend_aggregate(n: count_trends()) .emit(n: n)",
                                static_cast<char>('A' + i), 90 + i);
           });
         },
     .types = 11},
    {.name = "thousand_filters",
     .program =
         [] {
           return of_each(1000, [](int i) {
             return fmt::format("A .where(id == {} and price > {}) .emit(price: price)", i, 40 + i % 100);
           });
         },
     .ids = 1000},
    {.name = "thousand_sequences",
     .program =
         [] {
           return of_each(1000, [](int i) {
             return fmt::format("T{} as a -> T{} as b -> T{} as c .within(100us) .emit(a: a.v, c: c.v)", i % 100,
                                (i * 7 + 1) % 100, (i * 31 + 2) % 100);
           });
         },
     .types = 100},
};

std::string type_name(const Workload& workload, std::uint64_t type) {
  return workload.types <= 26 ? std::string(1, static_cast<char>('A' + type)) : fmt::format("T{}", type);
}

std::vector<data::Epoch> epochs_of(const Workload& workload, const plan::Plan& plan) {
  bench::EpochList epochs(plan.projection, static_cast<std::uint32_t>(engine::epoch_events(plan.stages.size())));
  bench::Random random;
  for (std::int64_t i = 0; i < workload.events; ++i) {
    const std::uint64_t bits = random.next();
    data::TypeBuilder& type = epochs.type(type_name(workload, (bits >> 40U) % workload.types));
    if (auto* column = type.field("id")) column->integer(type.row(), static_cast<std::int64_t>(bits % workload.ids));
    if (auto* column = type.field("v")) column->integer(type.row(), static_cast<std::int64_t>((bits >> 20U) % 1000));
    if (auto* column = type.field("price")) column->real(type.row(), 40.0 + static_cast<double>((bits >> 10U) % 10'000) / 100.0);
    epochs.end_event(type, {i * ns_per_us});
  }
  return epochs.finish();
}

class CountingSink : public engine::OutputSink {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    benchmark::DoNotOptimize(rows.batch->columns.front().get() + begin);
    outputs += count;
  }
  void print(std::string_view) override {}
  void log(catalog::LogLevel, std::string_view, std::string_view) override {}
  void alert(std::string_view, std::string_view, std::string_view) override {}
  void warning(std::string_view, std::string_view) override {}
  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) override {}
  std::uint64_t outputs = 0;
};

[[noreturn]] void fail(const std::string& message) {
  fmt::print(stderr, "{}\n", message);
  std::exit(1);
}

void run(const Workload& workload) {
  os::keep_freed_memory();
  const catalog::Catalog catalog = builtin_catalog();
  const engine::Compilation compilation = engine::compile("bench", workload.program(), catalog, {});
  if (!compilation.plan)
    fail("the program of the workload does not compile: " + compilation.diagnostics.all().front().message);
  const std::vector<data::Epoch> epochs = epochs_of(workload, *compilation.plan);
  CountingSink sink;
  engine::Engine engine(compilation.plan, {.workers = 1}, sink);
  varpulis_counted(engine, epochs);
  fmt::print("{}\n", sink.outputs);
}

}  // namespace

/// With the name of a workload: runs it and prints how many outputs it gave. Without: lists them.
int main(int count, char** arguments) {
  if (count < 2) {
    for (const Workload& each : workloads) fmt::print("{}\n", each.name);
    return 0;
  }
  const auto* const found = std::ranges::find(workloads, std::string_view(arguments[1]), &Workload::name);
  if (found == std::end(workloads)) fail(fmt::format("there is no workload '{}'", arguments[1]));
  run(*found);
  return 0;
}
