// sum(x) and avg(x).
#include "data/as_reals.h"
#include "data/container_bytes.h"
#include "data/large_memory.h"
#include "data/quantity.h"
#include "functions/inputs.h"
#include "functions/of_quantities.h"
#include "functions/retractable.h"
#include "functions/window/argument.h"
#include "functions/window/growing_sums.h"
#include "functions/window/number_view.h"
#include "functions/window/run_script.h"
#include "state/keyed_items.h"
#include "sums/exact_sum.h"

namespace varpulis::functions {
namespace {

using sums::ExactSum;
using sums::Sum;

class Total : public catalog::Accumulator {
 public:
  void add(Arguments arguments) final {
    if (is_numeric_input(arguments[0])) sum_.add(arguments[0]);
  }
  [[nodiscard]] Value result() const override { return sum_.value(); }
  [[nodiscard]] Value rounded_result() const override { return Value::real(sum_.total()); }
  void reset() final { sum_.reset(); }
  void save(state::SnapshotWriter& to) const final { sum_.save(to); }
  Result<void> load(state::SnapshotReader& from) final { return sum_.load(from); }

 protected:
  [[nodiscard]] const Sum& sum() const { return sum_; }

 private:
  Sum sum_;
};

class Average final : public Total {
 public:
  [[nodiscard]] Value result() const override {
    return sum().count() == 0 ? Value::null() : Value::real(sum().total() / static_cast<double>(sum().count()));
  }
  [[nodiscard]] Value rounded_result() const override { return result(); }
};

using Wanted = SumResult;

template <Wanted wanted>
void append(data::ColumnBuilder& results, std::size_t row, double total, std::uint64_t count) {
  if constexpr (wanted == Wanted::total) results.real(row, total);
  else if (count == 0) results.null(row);
  else results.real(row, total / static_cast<double>(count));
}

/// Any sum. `rounds`: see NumberAggregate::round_results().
template <Wanted Which>
void append(data::ColumnBuilder& results, std::size_t row, const ExactSum& sum, bool rounds) {
  if (Which == Wanted::total && !rounds && sum.integers != 0) results.value(row, sum.value());
  else append<Which>(results, row, sum.total(), sum.count);
}

/// The same for several windows with as many numbers in each; there are some. Uses up the totals.
template <Wanted wanted>
void append(data::ColumnBuilder& results, std::size_t row, std::span<double> totals, std::uint64_t count) {
  if constexpr (wanted == Wanted::average) {
    const auto n = static_cast<double>(count);
    for (double& total : totals) total /= n;
  }
  results.reals(row, totals);
}

/// Complete float columns: two doubles and the count are in registers.
template <Wanted wanted>
struct RealsKernel {
  ExactSum* sums;
  const double* added;
  const double* evicted;
  data::ColumnBuilder& results;
  std::size_t row;
  bool rounds;
  std::uint32_t at = 0;
  double high = 0, low = 0;
  std::uint64_t count = 0;

  /// Nothing else is in the sum; asked for when a window comes out, not at every row.
  [[nodiscard]] bool usual() const {
    const ExactSum& sum = sums[at];
    return ExactSum::is_usual(sum.rest, sum.infinities) && sum.integers == 0;
  }

  void prefetch(std::uint32_t slot) const { __builtin_prefetch(&sums[slot], 1); }
  void enter(std::uint32_t slot) {
    const ExactSum& sum = sums[slot];
    at = slot;
    high = sum.high;
    low = sum.low;
    count = sum.count;
  }
  void leave(std::uint32_t slot) const {
    ExactSum& sum = sums[slot];
    sum.high = high;
    sum.low = low;
    sum.count = count;
  }
  void add_run(std::size_t i, std::size_t rows) {
    constexpr std::size_t piece_max = 256;
    for (const std::size_t end = i + rows; i < end;) {
      const std::size_t piece = std::min(piece_max, end - i);
      double next_high = high, next_low = low;
      if (ExactSum::accumulate(next_high, next_low, added + i, piece)) {
        high = next_high;
        low = next_low;
        count += piece;
        i += piece;
      } else {
        for (std::size_t k = 0; k < piece; ++k) add(i++);
      }
    }
  }
  void add(std::size_t i) {
    if (ExactSum::accumulate(high, low, added[i])) {
      ++count;
    } else {
      leave(at);
      sums[at].add_unusual(added[i]);
      enter(at);
    }
  }
  void evict(std::size_t i, std::uint32_t rows) {
    for (const std::size_t end = i + rows; i < end; ++i) {
      if (ExactSum::accumulate(high, low, -evicted[i])) {
        --count;
      } else {
        leave(at);
        sums[at].remove_unusual(evicted[i]);
        enter(at);
      }
    }
  }
  void slide_run(std::size_t i, std::size_t left, std::size_t rows) {
    constexpr std::size_t piece_max = 64;
    double totals[piece_max];
    for (const std::size_t end = i + rows; i < end;) {
      // As long as every number can be added and taken away in the usual way, the count stays; without any there is no average.
      const std::size_t piece = usual() && count > 0 ? std::min(piece_max, end - i) : 0;
      double next_high = high, next_low = low;  // so that the address of these two goes nowhere
      const std::size_t done = ExactSum::slide(next_high, next_low, added + i, evicted + left, piece, totals);
      high = next_high;
      low = next_low;
      append<wanted>(results, row, {totals, done}, count);
      row += done;
      i += done;
      left += done;
      if (i == end || (done == piece && piece > 0)) continue;
      add(i++);
      evict(left++, 1);
      emit();
    }
  }
  void emit() {
    if (usual()) return append<wanted>(results, row++, high + low, count);
    leave(at);
    append<wanted>(results, row++, sums[at], rounds);
  }
  void clear() {
    if (usual()) {
      high = low = 0;
      count = 0;
    } else {
      sums[at].release();
      enter(at);
    }
  }
};

/// Complete int columns.
template <Wanted wanted>
struct IntegersKernel {
  ExactSum* sums;
  const std::int64_t* added;
  const std::int64_t* evicted;
  data::ColumnBuilder& results;
  std::size_t row;
  bool rounds;
  std::uint32_t at = 0;
  decltype(ExactSum::integers) integers = 0;
  std::uint64_t count = 0;

  [[nodiscard]] bool usual() const {
    const ExactSum& sum = sums[at];
    return ExactSum::is_usual(sum.rest, sum.infinities) && sum.high == 0 && sum.low == 0;
  }

  void prefetch(std::uint32_t slot) const { __builtin_prefetch(&sums[slot], 1); }
  void enter(std::uint32_t slot) {
    const ExactSum& sum = sums[slot];
    at = slot;
    integers = sum.integers;
    count = sum.count;
  }
  void leave(std::uint32_t slot) const {
    sums[slot].integers = integers;
    sums[slot].count = count;
  }
  void add_run(std::size_t i, std::size_t rows) {
    count += rows;
    for (const std::size_t end = i + rows; i < end; ++i) integers += added[i];
  }
  void add(std::size_t i) {
    integers += added[i];
    ++count;
  }
  void evict(std::size_t i, std::uint32_t rows) {
    count -= rows;
    for (const std::size_t end = i + rows; i < end; ++i) integers -= evicted[i];
  }
  void slide_run(std::size_t i, std::size_t left, std::size_t rows) {
    constexpr std::size_t piece_max = 64;
    // Twice `piece_max` numbers and a sum fit into 64 bits; for a total, into the 53 that a float holds exactly.
    constexpr std::uint64_t number_end = std::uint64_t{1} << (wanted == Wanted::total ? 45U : 54U);
    constexpr std::int64_t sum_end = std::int64_t{1} << (wanted == Wanted::total ? 52U : 62U);
    const auto is_beyond = [](std::int64_t x) { return (static_cast<std::uint64_t>(x) + number_end) & ~(2 * number_end - 1); };
    std::int64_t sums_after[piece_max];
    double totals[piece_max];
    for (const std::size_t end = i + rows; i < end;) {
      const std::size_t piece = usual() && count > 0 && integers < sum_end && integers > -sum_end ? std::min(piece_max, end - i) : 0;
      std::uint64_t beyond = 0;
      for (std::size_t k = 0; k < piece; ++k) beyond |= is_beyond(added[i + k]) | is_beyond(evicted[left + k]);
      if (piece == 0 || beyond != 0) {
        add(i++);
        evict(left++, 1);
        emit();
        continue;
      }
      auto sum = static_cast<std::int64_t>(integers);
      for (std::size_t k = 0; k < piece; ++k) {
        sum += added[i + k] - evicted[left + k];
        sums_after[k] = sum;
      }
      integers = sum;
      data::as_reals(sums_after, piece, totals);
      append<wanted>(results, row, {totals, piece}, count);
      row += piece;
      i += piece;
      left += piece;
    }
  }
  void emit() {
    const auto low = static_cast<std::int64_t>(integers);
    const bool is_plain = usual() && low == integers && (wanted == Wanted::average || data::is_small_integer(low));
    if (is_plain) return append<wanted>(results, row++, static_cast<double>(low), count);
    leave(at);
    append<wanted>(results, row++, sums[at], rounds);
  }
  void clear() {
    if (usual()) {
      integers = 0;
      count = 0;
    } else {
      sums[at].release();
      enter(at);
    }
  }
};

/// Everything else.
template <Wanted wanted>
struct TaggedKernel {
  ExactSum* sums;
  NumberView added;
  NumberView evicted;
  data::ColumnBuilder& results;
  std::size_t row;
  bool rounds;
  ExactSum* sum = nullptr;

  void prefetch(std::uint32_t slot) const { __builtin_prefetch(&sums[slot], 1); }
  void enter(std::uint32_t slot) { sum = &sums[slot]; }
  void leave(std::uint32_t) const {}
  void add(std::size_t i) {
    if (added.kinds[i] == Number::Kind::integer) sum->add(static_cast<std::int64_t>(added.words[i]));
    else if (added.kinds[i] == Number::Kind::real) sum->add(std::bit_cast<double>(added.words[i]));
  }
  void evict(std::size_t i, std::uint32_t rows) {
    for (const std::size_t end = i + rows; i < end; ++i) {
      if (evicted.kinds[i] == Number::Kind::integer) sum->remove(static_cast<std::int64_t>(evicted.words[i]));
      else if (evicted.kinds[i] == Number::Kind::real) sum->remove(std::bit_cast<double>(evicted.words[i]));
    }
  }
  void emit() { append<wanted>(results, row++, *sum, rounds); }
  void clear() { sum->release(); }
};

/// Of windows that rows leave, or that go on after a result.
template <Wanted wanted>
class SlidingSums final : public NumberAggregate {
 public:
  ~SlidingSums() override { release_all(); }

  void run(const catalog::WindowScript& script, const catalog::WindowColumns& columns, data::ColumnBuilder& results,
           std::size_t first) override {
    if (sums_.size() < script.slots) data::resize(sums_, script.slots);
    views_.read(argument(columns.added, 0), argument(columns.evicted, 0));
    const auto& [added, evicted] = std::pair(views_.added, views_.evicted);
    switch (added.words == nullptr ? evicted.shape : added.shape) {
      case NumberView::Shape::reals:
        run_script(script,
                   RealsKernel<wanted>{sums_.data(), reinterpret_cast<const double*>(added.words),
                                       reinterpret_cast<const double*>(evicted.words), results, first, rounds_});
        break;
      case NumberView::Shape::integers:
        run_script(script, IntegersKernel<wanted>{sums_.data(), reinterpret_cast<const std::int64_t*>(added.words),
                                                  reinterpret_cast<const std::int64_t*>(evicted.words), results, first,
                                                  rounds_});
        break;
      case NumberView::Shape::tagged:
        run_script(script, TaggedKernel<wanted>{sums_.data(), added, evicted, results, first, rounds_});
    }
  }
  void round_results() override { rounds_ = true; }
  [[nodiscard]] bool wants_evicted() const override { return true; }
  [[nodiscard]] std::uint64_t bytes() const override {
    return data::nested_bytes(sums_, [](const ExactSum& sum) { return sum.heap_bytes(); });
  }
  [[nodiscard]] std::vector<HeldRows> held() const override {
    std::vector<HeldRows> held;
    for (const ExactSum& sum : sums_) held.push_back({.to_last_number = sum.count});
    return held;
  }
  void save(state::SnapshotWriter& to) const override {
    state::put_slots(to, sums_, [&](const ExactSum& sum) { sum.save(to); });
  }
  Result<void> load(state::SnapshotReader& from) override {
    release_all();
    std::uint64_t slots = 0;
    VARPULIS_CHECK(from.get(slots));
    for (std::uint64_t slot = 0; slot < slots; ++slot) VARPULIS_CHECK(sums_.emplace_back().load(from));
    return {};
  }

 private:
  void release_all() {
    for (ExactSum& sum : sums_) sum.release();
    sums_.clear();
  }
  data::LargeVector<ExactSum> sums_;  // by slot
  NumberViews views_;
  bool rounds_ = false;
};

template <typename Kind>
std::unique_ptr<catalog::Accumulator> make(Arguments) {
  return of_quantities(std::make_unique<Kind>());
}

template <Wanted wanted>
std::unique_ptr<catalog::WindowedAggregate> make_windowed(Arguments, bool sliding) {
  if (!sliding) return windows_of_quantities([] { return growing_sums(wanted); }, false);
  return windows_of_quantities([] { return std::make_unique<SlidingSums<wanted>>(); }, true);
}

}  // namespace

AggregateDescriptor sum_aggregate() {
  return {
      .name = "sum",
      .parameters = {{.name = "x", .summary = "The numbers to add."}},
      .result = "float",
      .summary = "The sum of the numbers.",
      .details =
          "Skips null, NaN, missing values and other types. The sum is exact and rounded to a float once, so it "
          "depends neither on event order "
          "nor on events that have left a sliding window. Returns 0 if there are no values, null if there are only "
          "strings, and a duration for "
          "durations. An integer sum that a float cannot represent exactly is an int; beyond 64 bits, it causes an "
          "evaluation error and is null.",
      .example = "total: sum(ms)",
      .make = &make<Total>,
      .make_windowed = &make_windowed<Wanted::total>,
      .make_retractable = &retractable_sum,
      .ignores_order = true,
  };
}

AggregateDescriptor avg_aggregate() {
  return {
      .name = "avg",
      .parameters = {{.name = "x", .summary = "The numbers to average."}},
      .result = "float",
      .summary = "The arithmetic mean of the numbers.",
      .details =
          "Skips null, NaN, missing values and other types. Values are added as in sum(). Returns null if there are no "
          "values, and a "
          "duration for durations.",
      .example = "mean: avg(ms)",
      .make = &make<Average>,
      .make_windowed = &make_windowed<Wanted::average>,
      .make_retractable = &retractable_avg,
      .ignores_order = true,
  };
}

}  // namespace varpulis::functions
