#include "functions/of_quantities.h"

#include <algorithm>

#include "data/amount.h"
#include "data/container_bytes.h"
#include "functions/window/row_kinds.h"
#include "state/keyed_items.h"

namespace varpulis::functions {
namespace {

using catalog::WindowScript;
using catalog::WindowStep;
using data::Quantities;
using data::Quantity;

Value result_of(Quantity kind, OfDurations of_durations, Value computed) {
  const bool stays = kind == Quantity::duration && of_durations != OfDurations::duration;
  return stays ? computed : Quantities::result(kind, std::move(computed));
}

class ListOfQuantities final : public catalog::Accumulator {
 public:
  ListOfQuantities(std::unique_ptr<Accumulator> numbers, OfDurations result)
      : numbers_(std::move(numbers)), result_(result) {}

  void add(Arguments arguments) override {
    const Value& given = data::for_calculation(arguments[0]);
    const Value number = given.kind() == Kind::timestamp ? given : quantities_.take(given);  // min and max take times
    const Quantity own = data::quantity_of(given);
    if (number.is_null() && (own == Quantity::number || own == Quantity::duration)) ++of_other_kind_;
    numbers_->add({&number, 1});
  }
  [[nodiscard]] Value result() const override {
    const Quantity kind = quantities_.kind();
    return result_of(kind, result_, kind == Quantity::duration ? numbers_->rounded_result() : numbers_->result());
  }
  [[nodiscard]] bool takes_numbers() const override { return true; }
  [[nodiscard]] std::uint64_t of_other_kind() const override { return of_other_kind_; }
  void reset() override {
    numbers_->reset();
    quantities_ = {};
    of_other_kind_ = 0;
  }
  void save(state::SnapshotWriter& to) const override {
    numbers_->save(to);
    to.put(static_cast<std::uint64_t>(quantities_.kind()));
    to.put(of_other_kind_);
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(numbers_->load(from));
    std::uint64_t kind = 0;
    VARPULIS_CHECK(from.get(kind));
    if (kind > static_cast<std::uint64_t>(Quantity::text))
      return Error(ErrorCode::invalid_data, "corrupt snapshot: unknown value type in the state of an aggregate");
    quantities_ = Quantities(static_cast<Quantity>(kind));
    return from.get(of_other_kind_);
  }

 private:
  std::unique_ptr<Accumulator> numbers_;
  OfDurations result_;
  Quantities quantities_;
  std::uint64_t of_other_kind_ = 0;
};

bool has_texts_or_durations(const Column& column) {
  if (column.kind == ColumnKind::text || column.kind == ColumnKind::duration) {
    for (std::size_t row = 0; row < column.rows; ++row) {
      if (!column.is_absent(row)) return true;
    }
  }
  return std::ranges::any_of(column.values, [](const Value& value) {
    const Quantity kind = data::quantity_of(value);
    return kind == Quantity::text || kind == Quantity::duration;
  });
}

/// Two aggregates side by side: one sees all rows and takes the numbers, the other sees the durations alone. The kinds of a window's rows,
/// which are followed from the first text or duration on, say whose result counts.
class WindowedQuantities final : public catalog::WindowedAggregate {
 public:
  WindowedQuantities(std::function<std::unique_ptr<NumberAggregate>()> make, bool sliding, OfDurations result)
      : make_(std::move(make)), numbers_(make_()), sliding_(sliding), result_(result) {}

  void run(const WindowScript& script, const catalog::WindowColumns& columns, data::ColumnBuilder& results,
           std::size_t first) override {
    const auto only = [](ColumnArguments given) { return given.empty() ? nullptr : data::for_calculation(given[0]); };
    const ColumnPtr added = only(columns.added), evicted = only(columns.evicted);
    const catalog::WindowColumns of_numbers{.added = {&added, 1}, .evicted = {&evicted, 1}};
    if (!durations_ && (added == nullptr || !has_texts_or_durations(*added)))
      return numbers_->run(script, of_numbers, results, first);
    if (!durations_) follow_kinds();
    data::ColumnBuilder builder;
    numbers_->run(script, of_numbers, builder, 0);
    const ColumnPtr from_numbers = builder.finish(script.emitted);
    Durations durations = follow(script, added.get(), evicted.get());
    const ColumnPtr joining = durations.added.finish(durations.script.added),
                    leaving = durations.evicted.finish(durations.evicted.rows());
    durations_->run(durations.script, {.added = {&joining, 1}, .evicted = {&leaving, 1}}, builder, 0);
    const ColumnPtr from_durations = builder.finish(durations.script.emitted);
    for (std::size_t i = 0, next = 0; i < script.emitted; ++i) {
      const Quantity kind = durations.kinds[i];
      results.value(first + i,
                    result_of(kind, result_,
                              kind == Quantity::duration ? from_durations->value(next++) : from_numbers->value(i)));
    }
  }
  [[nodiscard]] bool wants_evicted() const override { return numbers_->wants_evicted(); }
  [[nodiscard]] bool takes_numbers() const override { return true; }
  [[nodiscard]] OtherKind take_other_kind() override { return std::exchange(other_kind_, {}); }
  [[nodiscard]] bool has_missed(const Column& held) const override {
    return !durations_ && wants_evicted() && has_texts_or_durations(held);
  }
  [[nodiscard]] std::uint64_t bytes() const override {
    return numbers_->bytes() + (durations_ ? durations_->bytes() : 0) +
           data::nested_bytes(windows_,
                              [](const Window& window) { return data::allocation_bytes(window.rows.heap_bytes()); });
  }
  void save(state::SnapshotWriter& to) const override {
    if (state::in_any_shard(to, durations_ != nullptr)) {
      if (durations_) save_kinds(windows_, *durations_, to);
      else save_kinds(windows_of_numbers(), *make_(), to);
    }
    numbers_->save(to);
  }
  Result<void> load(state::SnapshotReader& from) override {
    windows_.clear();
    durations_.reset();
    if (state::SnapshotReader after = from; after.section(kinds_follow).ok()) {
      from = after;
      std::uint64_t windows = 0;
      VARPULIS_CHECK(from.get(windows));
      for (; windows > 0; --windows) {
        VARPULIS_CHECK(windows_.emplace_back().rows.load(from));
        VARPULIS_CHECK(from.get(windows_.back().ends_with_duration));
      }
      begin_durations();
      VARPULIS_CHECK(durations_->load(from));
    }
    return numbers_->load(from);
  }

 private:
  static constexpr std::string_view kinds_follow = "kinds";
  struct Window {
    RowKinds rows;
    bool ends_with_duration = false;
  };
  /// What a script means for the aggregate of durations.
  struct Durations {
    WindowScript script;
    data::ColumnBuilder added, evicted;  // nanoseconds
    std::vector<Quantity> kinds;         // by result of the whole script; for those of durations this script emits
  };

  void begin_durations() {
    durations_ = make_();
    durations_->round_results();
  }

  void follow_kinds() {
    begin_durations();
    windows_ = windows_of_numbers();
  }

  [[nodiscard]] std::vector<Window> windows_of_numbers() const {
    std::vector<Window> windows;
    for (const HeldRows& held : numbers_->held()) {
      RowKinds& rows = windows.emplace_back().rows;
      rows.add(Quantity::number, held.to_last_number);
      rows.add(Quantity::other, held.behind);
    }
    return windows;
  }

  static void save_kinds(const std::vector<Window>& windows, const NumberAggregate& durations,
                         state::SnapshotWriter& to) {
    to.section(kinds_follow);
    state::put_slots(to, windows, [&](const Window& window) {
      window.rows.save(to);
      to.put(window.ends_with_duration);
    });
    durations.save(to);
  }

  Durations follow(const WindowScript& script, const Column* added, const Column* evicted) {
    if (windows_.size() < script.slots) windows_.resize(script.slots);
    Durations durations;
    durations.script.slots = script.slots;
    std::size_t joined = 0, left = 0;
    for (const WindowStep& step : script.steps) {
      Window& window = windows_[step.slot];
      WindowStep own{.slot = step.slot};
      if ((step.what & WindowStep::add) != 0 && add(window, added->value(joined++), durations))
        own.what |= WindowStep::add;
      std::uint64_t leaving = step.evictions;
      for (std::uint32_t i = 0; wants_evicted() && i < step.evictions; ++i) {
        const Value value = evicted->value(left++);
        if (data::quantity_of(value) == Quantity::other) --leaving;
        if (value.kind() == Kind::duration)
          durations.evicted.value(durations.evicted.rows(), data::nanoseconds_of(value));
      }
      own.evictions = static_cast<std::uint32_t>(window.rows.evict(leaving));
      durations.script.evicted += own.evictions;
      if ((step.what & WindowStep::emit) != 0 && emit(window, durations)) own.what |= WindowStep::emit;
      if ((step.what & WindowStep::clear) != 0) {
        own.what |= WindowStep::clear;
        window = {};
      }
      if (own.what != 0 || own.evictions != 0) durations.script.steps.push_back(own);
    }
    return durations;
  }

  /// True: it is a duration.
  bool add(Window& window, const Value& value, Durations& durations) {
    const Quantity kind = data::quantity_of(value);
    // HeldRows says which rows an aggregate can tell of; the same are followed here. Where none leaves, one of each kind is enough.
    const bool is_followed = !sliding_ ? window.rows.rows_of(kind) == 0 : kind != Quantity::other || !wants_evicted();
    if (is_followed) window.rows.add(kind, 1);
    if ((kind == Quantity::number || kind == Quantity::duration) && kind != window.rows.kind()) ++other_kind_.rows;
    window.ends_with_duration = kind == Quantity::duration;
    if (window.ends_with_duration) durations.added.value(durations.script.added++, data::nanoseconds_of(value));
    return window.ends_with_duration;
  }

  /// True: the result is that of the durations.
  bool emit(const Window& window, Durations& durations) {
    if (window.rows.rows_of(Quantity::number) > 0 && window.rows.rows_of(Quantity::duration) > 0)
      other_kind_.results.push_back(durations.kinds.size());
    Quantity kind = window.rows.kind();
    if (kind == Quantity::duration && result_ == OfDurations::number_of_last && !window.ends_with_duration)
      kind = Quantity::text;  // null
    durations.kinds.push_back(kind);
    if (kind == Quantity::duration) ++durations.script.emitted;
    return kind == Quantity::duration;
  }

  std::function<std::unique_ptr<NumberAggregate>()> make_;
  std::unique_ptr<NumberAggregate> numbers_;
  std::unique_ptr<NumberAggregate> durations_;  // null: kinds are not followed yet
  std::vector<Window> windows_;                 // by slot
  bool sliding_;
  OfDurations result_;
  OtherKind other_kind_;
};

}  // namespace

std::unique_ptr<catalog::Accumulator> of_quantities(std::unique_ptr<catalog::Accumulator> of_numbers,
                                                    OfDurations result) {
  return std::make_unique<ListOfQuantities>(std::move(of_numbers), result);
}

std::unique_ptr<catalog::WindowedAggregate> windows_of_quantities(
    std::function<std::unique_ptr<NumberAggregate>()> make, bool sliding, OfDurations result) {
  return std::make_unique<WindowedQuantities>(std::move(make), sliding, result);
}

}  // namespace varpulis::functions
