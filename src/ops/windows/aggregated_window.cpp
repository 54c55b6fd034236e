#include "ops/windows/aggregated_window.h"

#include "catalog/key_use.h"
#include "catalog/missing_history.h"
#include "data/result_marks.h"
#include "ops/windows/argument_rings.h"
#include "ops/windows/grouped_script.h"
#include "ops/windows/window_fold.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class AggregatedWindow final : public WindowedOperator {
 public:
  AggregatedWindow(const std::shared_ptr<const WindowPlan>& plan, std::shared_ptr<const AggregatePlan> aggregate,
                   RootNumbers roots)
      : WindowedOperator(plan, aggregate->tells_span),
        fold_(std::move(aggregate), roots, plan->policy->slides() || plan->policy->gives_early_results()),
        rings_(fold_.arguments()),
        slides_(plan->policy->slides()),
        rejoins_(plan->policy->rejoins()) {
    allow_fast_paths();  // without them a window is not fused with its aggregate
  }

  [[nodiscard]] StateUsage usage() const override {
    StateUsage usage{.keys = keys_in_use(), .rows = 0, .bytes = windows_bytes() + fold_.bytes()};
    for (const ArgumentRings& ring : rings_) {
      usage.rows += ring.values();
      usage.bytes += ring.bytes();
    }
    return usage;
  }
  void save(state::SnapshotWriter& to) const override {
    WindowedOperator::save(to);
    fold_.save(to);
    to.put(std::uint64_t{rings_.size()});
    for (std::size_t a = 0; a < rings_.size(); ++a) {
      to.put(fold_.argument_text(a));
      state::put_nested(to, rings_[a]);
    }
    const auto lacking = std::ranges::count_if(lacking_, [](std::uint64_t rows) { return rows > 0; });
    state::begin_table(to, state::TableKind::some_slots, static_cast<std::uint64_t>(lacking));
    for (std::uint32_t slot = 0; slot < lacking_.size(); ++slot) {
      if (lacking_[slot] == 0) continue;
      const state::Record record(to, {.slot = slot});
      state::put_slot(to, slot);
      to.put(lacking_[slot]);
    }
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(WindowedOperator::load(from));
    VARPULIS_CHECK(fold_.load(from));
    if (from.version() == 1) {
      for (ArgumentRings& ring : rings_) VARPULIS_CHECK(ring.load(from));
      for (std::size_t a = 0; a < rings_.size(); ++a) {
        if (has_ring(a) && fold_.has_missed(a, *rings_[a].all())) catch_up(std::vector<bool>(rings_.size(), true));
      }
      return {};
    }
    std::vector<bool> is_known(rings_.size(), false);
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    for (; count > 0; --count) {
      std::string_view text, bytes;
      VARPULIS_CHECK(from.get(text));
      VARPULIS_CHECK(from.get(bytes));
      std::size_t a = 0;
      while (a < rings_.size() && (is_known[a] || fold_.argument_text(a) != text)) ++a;
      if (a == rings_.size()) continue;
      state::SnapshotReader own(bytes, from.version());
      VARPULIS_CHECK(rings_[a].load(own));
      is_known[a] = true;
    }
    VARPULIS_CHECK(from.get(count));
    for (; count > 0; --count) {
      std::uint64_t slot = 0, rows = 0;
      VARPULIS_CHECK(from.get(slot));
      VARPULIS_CHECK(from.get(rows));
      if (slot >= slots()) return Error(ErrorCode::invalid_data, "corrupt snapshot: a window refers to an unknown key");
      lacking_.resize(slots());
      lacking_[slot] = rows;
    }
    catch_up(is_known);
    return {};
  }

 protected:
  void consume(const data::Rows& rows, WindowChanges& changes, OperatorContext& context, Emitter& out) override {
    if (changes.script.steps.empty()) return;
    if (!lacking_.empty()) mark_partial(changes);
    std::vector<data::ColumnPtr> added, evicted(fold_.arguments());
    if (rows.empty()) added.resize(fold_.arguments());
    else added = fold_.evaluate_arguments(rows, context);
    const bool is_grouped = slides_ && changes.joining.empty() && grouped_.group(changes.script);
    const WindowScript& script = is_grouped ? grouped_.script() : changes.script;
    for (std::size_t a = 0; is_grouped && a < added.size(); ++a) added[a] = grouped_.joining(added[a]);
    for (std::size_t a = 0; slides_ && a < added.size(); ++a) {
      if (!fold_.wants_evicted(a) && !rejoins_) continue;
      ArgumentRings::Moved moved = rings_[a].follow(script, changes.joining, added[a]);
      added[a] = std::move(moved.added);
      evicted[a] = std::move(moved.evicted);
    }
    WindowStamps stamps{.position = std::move(changes.position),
                        .time = std::move(changes.time),
                        .list = std::move(changes.list),
                        .deadline = changes.any_deadline ? std::move(changes.deadline) : data::Buffer<std::int64_t>(),
                        .flags = changes.any_flags ? std::move(changes.flags) : data::Buffer<std::uint8_t>(),
                        .key = fold_.plan().hides_partition() ? nullptr : emitted_keys(),
                        .span = {}};
    if (changes.tells_spans) stamps.span = {.start = time_column(std::move(changes.start)), .end = time_column(std::move(changes.end))};
    fold_.run(script, added, evicted, std::move(stamps), context, out, is_grouped ? grouped_.results() : std::span<const std::uint32_t>());
  }

 private:
  [[nodiscard]] bool has_ring(std::size_t argument) const { return slides_ && (fold_.wants_evicted(argument) || rejoins_); }

  /// What the program did not ask for when the state was saved begins with the rows that are in windows: with their values where another call has kept
  /// them, else without.
  void catch_up(const std::vector<bool>& is_known) {
    WindowChanges rows;
    rows.script.slots = slots();
    for (std::uint32_t slot = 0; slides_ && slot < slots(); ++slot) {
      for (std::uint64_t i = 0; i < rows_in(slot); ++i) rows.step(slot, WindowStep::add);
    }
    rows.script.added = static_cast<std::uint32_t>(rows.script.steps.size());
    std::vector<data::ColumnPtr> values(fold_.arguments());
    for (std::size_t a = 0; a < values.size(); ++a) {
      if (!has_ring(a)) continue;
      if (is_known[a] && rings_[a].values() == rows.script.added) {
        values[a] = rings_[a].all();
      } else {
        rings_[a] = {};
        static_cast<void>(rings_[a].follow(rows.script, {}, data::ColumnBuilder().finish(rows.script.added)));
      }
    }
    if (!fold_.catch_up(rows.script, values)) return;
    lacking_.assign(slots(), 0);
    for (std::uint32_t slot = 0; slot < slots(); ++slot) lacking_[slot] = rows_in(slot);
  }

  /// Results of windows with rows of which some call lacks values are partial, until these rows have left.
  void mark_partial(WindowChanges& changes) {
    std::size_t result = 0;
    for (const WindowStep& step : changes.script.steps) {
      const bool is_lacking = step.slot < lacking_.size() && lacking_[step.slot] > 0;
      if (is_lacking) lacking_[step.slot] -= std::min<std::uint64_t>(lacking_[step.slot], step.evictions);
      if ((step.what & WindowStep::emit) != 0) {
        if (is_lacking && lacking_[step.slot] > 0) {
          if (!changes.any_flags) changes.flags.resize(changes.slot.size(), 0);
          changes.any_flags = true;
          changes.flags[result] |= data::partial_result;
        }
        ++result;
      }
      if (is_lacking && (step.what & WindowStep::clear) != 0) lacking_[step.slot] = 0;
    }
    if (std::ranges::none_of(lacking_, [](std::uint64_t rows) { return rows > 0; })) lacking_.clear();
  }

  WindowFold fold_;
  GroupedScript grouped_;  // of the call at hand; kept for its memory
  std::vector<ArgumentRings> rings_;  // by argument; of those that are seen again
  std::vector<std::uint64_t> lacking_;  // by slot: the oldest rows, of which some call lacks values; empty: there are none
  bool slides_, rejoins_;
};

class AggregatedWindowSpec final : public OperatorSpec,
                                   public catalog::UsesHistory,
                                   public catalog::ConvertsState,
                                   public catalog::UsesKeys {
 public:
  AggregatedWindowSpec(std::shared_ptr<const WindowPlan> window, std::shared_ptr<const AggregatePlan> aggregate, RootNumbers roots)
      : window_(std::move(window)), aggregate_(std::move(aggregate)), roots_(roots) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<AggregatedWindow>(window_, aggregate_, roots_); }
  [[nodiscard]] std::string describe() const override { return fmt::format("{} {}", window_->describe(), aggregate_->describe()); }
  void collect_fields(FieldUse& use) const override { aggregate_->collect_fields(use); }
  [[nodiscard]] OperatorFlags flags() const override {
    OperatorFlags flags = window_->flags();
    flags.passes_event = false;
    flags.aggregates = true;
    flags.ignores_order_in_window = aggregate_->ignores_order();
    flags.waits_without_limit = false;
    if (const std::uint64_t wait = window_->policy->newest_row_wait(); wait > 0) flags.longest_wait = wait;
    return flags;
  }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    std::shared_ptr<const AggregatePlan> less = ops::with_projection(aggregate_, of_output);
    return less == nullptr ? nullptr : std::make_shared<AggregatedWindowSpec>(window_, std::move(less), roots_);
  }
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override { return window_->policy->earliest_deadline(time); }
  [[nodiscard]] const catalog::AlignedWindows* aligned_windows() const override {
    return window_->event_time ? window_->event_time->aligned() : nullptr;
  }
  [[nodiscard]] catalog::KeyUse key_use() const override { return aggregate_->key_use(); }
  [[nodiscard]] StateScope state_scope() const override { return window_->state_scope(); }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override { return carried_field(*aggregate_, field); }
  [[nodiscard]] ExpressionPtr grows_with() const override { return window_->kept_for_ever(); }
  [[nodiscard]] std::uint32_t state_version() const override { return window_state_version(window_->partition, 2); }
  /// Other aggregates find the windows as they are.
  [[nodiscard]] std::string state_key() const override { return window_->state_key(); }
  [[nodiscard]] std::string state_bound() const override {
    const std::string of_key = window_->partition ? fmt::format(" for each value of {}", window_->partition->key->text()) : "";
    if (window_->policy->slides()) return fmt::format("aggregate state for {}{}", window_->holds, of_key);
    return fmt::format("1 window of aggregates{}", of_key);
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override {
    return aggregate_->history_use(window_->history_use());
  }
  [[nodiscard]] std::optional<catalog::StateConversion> conversion_from(const state::BlobName& saved) const override {
    return window_->conversion_from(saved.key, state_key());
  }

 private:
  std::shared_ptr<const WindowPlan> window_;
  std::shared_ptr<const AggregatePlan> aggregate_;
  RootNumbers roots_;
};

}  // namespace

OperatorSpecPtr aggregated_window(std::shared_ptr<const WindowPlan> window, const AggregateSpec& aggregate) {
  return std::make_shared<AggregatedWindowSpec>(std::move(window), aggregate.plan(), aggregate.roots());
}

}  // namespace varpulis::ops
