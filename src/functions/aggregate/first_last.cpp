// first(x) and last(x): x in the first and in the last event.
#include "data/container_bytes.h"
#include "data/large_memory.h"
#include "functions/inputs.h"
#include "functions/window/by_position.h"
#include "state/keyed_items.h"

namespace varpulis::functions {
namespace {

class First final : public catalog::Accumulator {
 public:
  void add(Arguments arguments) override {
    if (any_) return;
    any_ = true;
    if (!arguments[0].is_missing()) value_ = arguments[0];
  }
  [[nodiscard]] Value result() const override { return value_; }
  void reset() override {
    any_ = false;
    value_ = Value::null();
  }
  void save(state::SnapshotWriter& to) const override {
    to.put(any_);
    to.put(value_);
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(from.get(any_));
    return from.get(value_);
  }

 private:
  bool any_ = false;
  Value value_ = Value::null();
};

class Last final : public catalog::Accumulator {
 public:
  void add(Arguments arguments) override { value_ = arguments[0].is_missing() ? Value::null() : arguments[0]; }
  [[nodiscard]] Value result() const override { return value_; }
  void reset() override { value_ = Value::null(); }
  void save(state::SnapshotWriter& to) const override { to.put(value_); }
  Result<void> load(state::SnapshotReader& from) override { return from.get(value_); }

 private:
  Value value_ = Value::null();
};

/// Of a window. The rows of a stretch are left in their column until the stretch ends: only the last one counts.
class WindowedLast final : public catalog::WindowedAggregate {
 public:
  void run(const catalog::WindowScript& script, const catalog::WindowColumns& columns, data::ColumnBuilder& results,
           std::size_t first) override {
    if (states_.size() < script.slots) data::resize(states_, script.slots);
    const data::Column* const column = columns.added.empty() ? nullptr : columns.added[0].get();
    const bool defers = column != nullptr && column->kind == data::ColumnKind::text;
    if (defers) deferred_.rows.resize(states_.size(), Kernel::none);
    const ValueReader added(argument(columns.added, 0));
    run_script(script, Kernel{states_.data(), added, results, first, defers ? &deferred_ : nullptr});
    for (const std::uint32_t slot : deferred_.slots) {
      const std::size_t newest = std::exchange(deferred_.rows[slot], Kernel::none);
      if (newest != Kernel::none) states_[slot].value = added.null_if_missing(newest);
    }
    deferred_.slots.clear();
  }
  [[nodiscard]] std::uint64_t bytes() const override {
    return deferred_.rows.size() * sizeof(std::size_t) +
           data::nested_bytes(states_, [](const State& state) { return data::owned_bytes(state.value); });
  }
  void save(state::SnapshotWriter& to) const override {
    state::put_slots(to, states_, [&](const State& state) {
      to.put(state.value);
      to.put(state.rows);
    });
  }
  Result<void> load(state::SnapshotReader& from) override {
    states_.clear();
    std::uint64_t slots = 0;
    VARPULIS_CHECK(from.get(slots));
    for (std::uint64_t i = 0; i < slots; ++i) {
      State& state = states_.emplace_back();
      VARPULIS_CHECK(from.get(state.value));
      VARPULIS_CHECK(from.get(state.rows));
    }
    return {};
  }

 private:
  struct State {
    Value value = Value::null();
    std::uint64_t rows = 0;
  };
  /// Copying a string may allocate, so only the last one of each window is copied, at the end of the batch.
  struct Deferred {
    data::LargeVector<std::size_t> rows;  // by slot: the newest row of the batch, or Kernel::none
    std::vector<std::uint32_t> slots;     // those that may have one
  };
  struct Kernel {
    static constexpr std::size_t none = ~std::size_t{0};
    State* states;
    ValueReader added;
    data::ColumnBuilder& results;
    std::size_t row;
    Deferred* deferred;  // null: values are copied at once
    State* state = nullptr;
    std::size_t newest = none;  // row of the column
    std::uint64_t rows = 0;

    void prefetch(std::uint32_t slot) const {
      __builtin_prefetch(&states[slot], 1);
      if (deferred != nullptr) __builtin_prefetch(&deferred->rows[slot], 1);
    }
    void enter(std::uint32_t slot) {
      state = &states[slot];
      rows = state->rows;
      newest = deferred == nullptr ? none : deferred->rows[slot];
    }
    void leave(std::uint32_t slot) const {
      state->rows = rows;
      if (deferred != nullptr) {
        if (std::exchange(deferred->rows[slot], newest) == none) deferred->slots.push_back(slot);
      } else if (newest != none) {
        state->value = added.null_if_missing(newest);
      }
    }
    void add(std::size_t i) {
      newest = i;
      ++rows;
    }
    void evict(std::size_t, std::uint32_t leaving) { rows -= leaving; }
    void emit() {
      if (rows == 0) results.null(row++);
      else if (newest != none) added.append(newest, results, row++);
      else results.value(row++, state->value);
    }
    void clear() {
      rows = 0;
      newest = none;
      state->value = Value::null();
    }
  };

  data::LargeVector<State> states_;  // by slot
  Deferred deferred_;
};

std::unique_ptr<catalog::WindowedAggregate> make_windowed_first(Arguments, bool sliding) {
  return std::make_unique<WindowedValues<FromFirst, Distance>>(Distance{.rows = 0, .sliding = sliding});
}
std::unique_ptr<catalog::WindowedAggregate> make_windowed_last(Arguments, bool) { return std::make_unique<WindowedLast>(); }
std::unique_ptr<catalog::Accumulator> make_first(Arguments) { return std::make_unique<First>(); }
std::unique_ptr<catalog::Accumulator> make_last(Arguments) { return std::make_unique<Last>(); }

}  // namespace

AggregateDescriptor first_aggregate() {
  return {
      .name = "first",
      .parameters = {{.name = "x", .summary = "Any value."}},
      .result = "the type of x",
      .summary = "The value of x in the first event.",
      .details =
          "Preserves the type. Returns null if there are no events or the first event lacks x, even if later events "
          "have it.",
      .example = "earliest: first(ms)",
      .make = &make_first,
      .make_windowed = &make_windowed_first,
  };
}

AggregateDescriptor last_aggregate() {
  return {
      .name = "last",
      .parameters = {{.name = "x", .summary = "Any value."}},
      .result = "the type of x",
      .summary = "The value of x in the last event.",
      .details =
          "Preserves the type. Returns null if there are no events or the last event lacks x, even if earlier events "
          "have it.",
      .example = "latest: last(ms)",
      .make = &make_last,
      .make_windowed = &make_windowed_last,
  };
}

}  // namespace varpulis::functions
