// count_if(condition): for how many events it is true.
#include "data/large_memory.h"
#include "functions/retractable.h"
#include "functions/window/argument.h"
#include "functions/window/run_script.h"
#include "state/keyed_items.h"

namespace varpulis::functions {
namespace {

class CountIf final : public catalog::Accumulator {
 public:
  void add(Arguments arguments) override {
    if (arguments[0].is_true()) ++count_;
  }
  [[nodiscard]] Value result() const override { return Value::integer(count_); }
  void reset() override { count_ = 0; }
  void save(state::SnapshotWriter& to) const override { to.put(count_); }
  Result<void> load(state::SnapshotReader& from) override { return from.get(count_); }

 private:
  std::int64_t count_ = 0;
};

class WindowedCountIf final : public catalog::WindowedAggregate {
 public:
  explicit WindowedCountIf(bool sliding) : sliding_(sliding) {}

  void run(const catalog::WindowScript& script, const catalog::WindowColumns& columns, data::ColumnBuilder& results,
           std::size_t first) override {
    if (counts_.size() < script.slots) data::resize(counts_, script.slots);
    run_script(script, Kernel{counts_.data(), argument(columns.added, 0), argument(columns.evicted, 0), results, first});
  }
  [[nodiscard]] bool wants_evicted() const override { return sliding_; }
  [[nodiscard]] std::uint64_t bytes() const override { return counts_.size() * sizeof(std::int64_t); }
  void save(state::SnapshotWriter& to) const override {
    state::put_slots(to, counts_, [&](std::int64_t count) { to.put(count); });
  }
  Result<void> load(state::SnapshotReader& from) override {
    std::uint64_t slots = 0;
    VARPULIS_CHECK(from.get(slots));
    counts_.clear();
    for (std::uint64_t slot = 0; slot < slots; ++slot) VARPULIS_CHECK(from.get(counts_.emplace_back()));
    return {};
  }

 private:
  struct Kernel {
    std::int64_t* counts;
    const Column* added;
    const Column* evicted;
    data::ColumnBuilder& results;
    std::size_t row;
    std::int64_t count = 0;

    static bool is_true(const Column* column, std::size_t i) {
      if (column == nullptr) return false;
      return column->kind == ColumnKind::boolean ? column->truth[i] : column->value(i).is_true();
    }
    void prefetch(std::uint32_t slot) const { __builtin_prefetch(&counts[slot], 1); }
    void enter(std::uint32_t slot) { count = counts[slot]; }
    void leave(std::uint32_t slot) const { counts[slot] = count; }
    void add(std::size_t i) { count += is_true(added, i) ? 1 : 0; }
    void evict(std::size_t i, std::uint32_t rows) {
      for (const std::size_t end = i + rows; i < end; ++i) count -= is_true(evicted, i) ? 1 : 0;
    }
    void emit() { results.integer(row++, count); }
    void clear() { count = 0; }
  };

  bool sliding_;
  data::LargeVector<std::int64_t> counts_;  // by slot
};

std::unique_ptr<catalog::Accumulator> make(Arguments) { return std::make_unique<CountIf>(); }
std::unique_ptr<catalog::WindowedAggregate> make_windowed(Arguments, bool sliding) { return std::make_unique<WindowedCountIf>(sliding); }

}  // namespace

AggregateDescriptor count_if_aggregate() {
  return {
      .name = "count_if",
      .parameters = {{.name = "condition",
                      .kind = ParameterKind::condition,
                      .summary = "The condition that an event must satisfy to be counted."}},
      .result = "int",
      .summary = "The number of events for which a condition is true.",
      .details =
          "Skips events for which the condition is false, null or has no value. Returns 0 if there are no events.",
      .example = "errors: count_if(status >= 500)",
      .make = &make,
      .make_windowed = &make_windowed,
      .make_retractable = &retractable_count_if,
      .ignores_order = true,
  };
}

}  // namespace varpulis::functions
