// Aggregates OVER a frame that ends at the current row, or at its last peer. Each row passes on with their results.
#include <deque>

#include "catalog/key_use.h"
#include "data/compare.h"
#include "data/duration_text.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/saturated_time.h"
#include "ops/sql/column_adder.h"
#include "ops/sql/keyed_aggregates.h"
#include "ops/windows/argument_rings.h"

namespace varpulis::ops {
namespace {

std::vector<catalog::Parameter> over_parameters() {
  return {optional_parameter("by"),
          optional_parameter("rows", catalog::ParameterKind::integer),
          optional_parameter("range", catalog::ParameterKind::duration),
          optional_parameter("peers"),
          optional_parameter("in_time_order"),
          optional_parameter("sorted"),
          optional_parameter("groups")};
}

struct OverPlan {
  KeyedAggregatesPlan keyed;
  // How far the frame reaches back. Neither: to the first row of its key.
  std::optional<std::uint64_t> rows = {}, range = {};
  /// Consecutive rows with the same value are in each other's frames, and arrive in one batch. Null: there are none.
  catalog::ExpressionPtr peers = nullptr;
  bool in_time_order = false;
  bool is_sorted = false;     // an earlier operator has put the rows into the order of the frames
  bool emits_groups = false;  // the updates of GROUP BY, which are new events like all aggregates

  [[nodiscard]] bool evicts() const { return rows || range; }
};

class SqlOverSpec final : public ColumnAdderSpec,
                          public std::enable_shared_from_this<SqlOverSpec>,
                          public catalog::UsesKeys {
 public:
  SqlOverSpec(std::vector<std::string> names, OverPlan plan)
      : ColumnAdderSpec(std::move(names)), plan_(std::move(plan)) {}

  [[nodiscard]] const OverPlan& plan() const { return plan_; }
  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override;
  [[nodiscard]] std::string describe() const override {
    return fmt::format("over({}{}) .{}", frame_text(), plan_.peers ? ", peers: " + plan_.peers->text() : "",
                       plan_.keyed.describe());
  }
  void collect_fields(catalog::FieldUse& use) const override {
    plan_.keyed.collect_fields(use);
    if (plan_.peers) plan_.peers->collect_fields(use);
  }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    return {.needs_order = !plan_.is_sorted, .takes_timestamp_order = !plan_.is_sorted && plan_.in_time_order};
  }
  [[nodiscard]] catalog::Lineage lineage() const override { return {.begins = plan_.emits_groups}; }
  [[nodiscard]] catalog::KeyUse key_use() const override { return plan_.keyed.key_use(); }
  [[nodiscard]] catalog::StateScope state_scope() const override {
    using Scope = catalog::StateScope;
    if (!plan_.keyed.key) return {.hint = "add a key with PARTITION BY or GROUP BY"};
    return {.rows = Scope::Rows::of_one_key,
            .key = plan_.keyed.key->key,
            .keys = {plan_.keyed.key->key},
            .keeps_lists = true,
            .cross_key = plan_.range ? Scope::CrossKey::expiry : Scope::CrossKey::none,
            .hint = "declare a watermark"};
  }
  [[nodiscard]] catalog::ExpressionPtr grows_with() const override {
    return plan_.keyed.key && !plan_.range ? plan_.keyed.key->key : nullptr;
  }
  [[nodiscard]] std::uint32_t state_version() const override { return keyed_aggregates_version; }
  [[nodiscard]] std::string state_bound() const override { return fmt::format("one frame ({}) per key", frame_text()); }

 private:
  [[nodiscard]] std::string frame_text() const {
    if (plan_.rows) return fmt::format("rows: {}", *plan_.rows);
    return plan_.range ? "range: " + data::duration_literal(*plan_.range) : "unbounded";
  }

  OverPlan plan_;
};

class SqlOver final : public catalog::Operator {
 public:
  explicit SqlOver(std::shared_ptr<const SqlOverSpec> spec)
      : spec_(std::move(spec)), state_(plan_.keyed, plan_.evicts()), rings_(state_.fold.arguments()) {}

  void process(const data::Rows& incoming, catalog::OperatorContext& context, catalog::Emitter& out) override {
    data::Rows rows = data::compact(incoming);
    write_script(rows, context);
    const data::Rows results = aggregate(rows, context);
    for (const std::uint32_t slot : std::exchange(emptied_, {})) {
      if (frames_[slot].rows == 0) state_.keys.forget(slot);
    }
    state_.warning.measure(*this, state_.keys.size() + stored_.size(), rows, context);
    rows.keys = plan_.emits_groups ? results.keys : with_marks_of(*results.keys, rows.keys);
    out.emit(spec_->with_columns(std::move(rows), results.batch->columns));
  }

  void add_accounts(std::vector<catalog::BudgetAccount*>& to) override { to.push_back(&state_.account); }
  [[nodiscard]] catalog::StateUsage usage() const override {
    catalog::StateUsage usage{.keys = state_.keys.size(),
                              .rows = stored_.size(),
                              .bytes = state_.keys.bytes() + state_.fold.bytes() + frames_.size() * sizeof(Frame) +
                                       stored_.size() * sizeof(StoredRow)};
    for (const ArgumentRings& ring : rings_) usage.bytes += ring.bytes();
    return usage;
  }

  void save(state::SnapshotWriter& to) const override {
    state_.keys.save(to);
    state::put_slots(to, frames_, [&](const Frame& frame) {
      to.put(frame.rows);
      to.put(frame.time);
    });
    state::begin_table(to, state::TableKind::some_slots, stored_.size());
    for (const StoredRow& row : stored_) {
      const state::Record record(to, {.slot = row.slot, .order = {row.time, 0}});
      state::put_slot(to, row.slot);
      to.put(row.time);
    }
    state_.fold.save(to);
    for (const ArgumentRings& ring : rings_) ring.save(to);
  }

  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(state_.keys.load(from));
    VARPULIS_CHECK(load_frames(from));
    VARPULIS_CHECK(state_.fold.load(from));
    for (ArgumentRings& ring : rings_) VARPULIS_CHECK(ring.load(from));
    return {};
  }

 private:
  struct Frame {
    std::uint64_t rows = 0;
    std::int64_t time = EventTime::min().ns;  // of its latest row
  };
  struct StoredRow {
    std::int64_t time = 0;
    std::uint32_t slot = 0;
  };
  struct Captured final : catalog::Emitter {
    data::Rows rows;
    void emit(data::Rows results) override { rows = std::move(results); }
  };

  void write_script(const data::Rows& rows, catalog::OperatorContext& context) {
    const std::uint32_t* const slots = state_.keys.slots(rows, context);
    const auto slot_of = [slots](std::size_t i) { return slots == nullptr ? 0 : slots[i]; };
    state_.clear_script();
    state_.script.slots = state_.keys.slot_end();
    frames_.resize(std::max<std::size_t>(frames_.size(), state_.script.slots));
    if (!plan_.peers) {
      for (std::size_t i = 0; i < rows.size(); ++i) add(slot_of(i), catalog::WindowStep::emit, rows, i, context);
      return;
    }
    const data::ColumnPtr peers = evaluate(*plan_.peers, rows, context);
    for (std::size_t begin = 0, end = 0; begin < rows.size(); begin = end) {
      const data::Value first = peers->value(begin);
      // A late row misses the rows that time has already released, even if they are in the same batch.
      const auto is_peer = [&](std::size_t i) {
        return data::same_key(first, peers->value(i)) &&
               (!plan_.in_time_order || rows.position(i) == rows.position(begin));
      };
      for (++end; end < rows.size() && is_peer(end);) ++end;
      if (plan_.range) expire(earlier_by(rows.time(begin).ns, *plan_.range));
      const bool is_alone = end == begin + 1;
      for (std::size_t i = begin; i < end; ++i)
        add(slot_of(i), is_alone ? catalog::WindowStep::emit : 0, rows, i, context);
      for (std::size_t i = begin; i < end && !is_alone; ++i) state_.add_step(slot_of(i), catalog::WindowStep::emit);
    }
  }

  void add(std::uint32_t slot, std::uint8_t also, const data::Rows& rows, std::size_t i,
           catalog::OperatorContext& context) {
    Frame& frame = frames_[slot];
    const std::int64_t time = rows.keys->time[i];
    if (plan_.in_time_order && time < frame.time) report_disorder(rows, i, context.effects);
    frame.time = std::max(frame.time, time);
    const bool is_full = plan_.rows && frame.rows > *plan_.rows;
    if (!is_full) ++frame.rows;
    state_.add_step(slot, catalog::WindowStep::add | also, is_full ? 1 : 0);
    if (plan_.range) stored_.push_back({.time = frame.time, .slot = slot});
  }

  /// The rows of all keys expire together, so an idle key needs no memory.
  void expire(std::int64_t before) {
    for (; !stored_.empty() && stored_.front().time < before; stored_.pop_front()) {
      const std::uint32_t slot = stored_.front().slot;
      const bool is_last = --frames_[slot].rows == 0;
      state_.add_step(slot, is_last ? catalog::WindowStep::clear : 0, 1);
      if (!is_last) continue;
      frames_[slot] = {};
      emptied_.push_back(slot);
    }
  }

  data::Rows aggregate(const data::Rows& rows, catalog::OperatorContext& context) {
    std::vector<data::ColumnPtr> added = state_.fold.evaluate_arguments(rows, context), evicted(added.size());
    for (std::size_t a = 0; plan_.evicts() && a < added.size(); ++a) {
      if (state_.fold.wants_evicted(a)) evicted[a] = rings_[a].follow(state_.script, {}, added[a]).evicted;
    }
    Captured results;
    state_.fold.run(state_.script, added, evicted,
                    {.position = rows.keys->position,
                     .time = rows.keys->time,
                     .list = rows.keys->list,
                     .deadline = rows.keys->deadline,
                     .flags = rows.keys->flags,
                     .key = nullptr,
                     .span = {}},
                    context, results);
    return std::move(results.rows);
  }

  /// An aggregate marks a result that it has truncated.
  static data::KeysPtr with_marks_of(const data::Keys& results, const data::KeysPtr& own) {
    if (results.flags.empty()) return own;
    auto marked = std::make_shared<data::Keys>(*own);
    marked->flags = results.flags;
    return marked;
  }

  static void report_disorder(const data::Rows& rows, std::size_t i, catalog::Effects& effects) {
    effects.count(catalog::Counter::out_of_order);
    effects.warn_once(rows, i, "over out of order",
                      "OVER received a row that is older than an earlier row of its partition, and processes it in "
                      "arrival order. Hint: declare a watermark, or sort the input with --order time");
  }

  Result<void> load_frames(state::SnapshotReader& from) {
    frames_.clear();
    stored_.clear();
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    for (; count > 0; --count) {
      Frame& frame = frames_.emplace_back();
      VARPULIS_CHECK(from.get(frame.rows));
      VARPULIS_CHECK(from.get(frame.time));
    }
    VARPULIS_CHECK(from.get(count));
    for (; count > 0; --count) {
      std::uint64_t slot = 0;
      VARPULIS_CHECK(from.get(slot));
      if (slot >= frames_.size()) return Error(ErrorCode::invalid_data, "corrupt snapshot: a row has no frame");
      StoredRow& row = stored_.emplace_back(StoredRow{.slot = static_cast<std::uint32_t>(slot)});
      VARPULIS_CHECK(from.get(row.time));
    }
    return {};
  }

  std::shared_ptr<const SqlOverSpec> spec_;
  const OverPlan& plan_ = spec_->plan();
  KeyedAggregates state_;
  std::vector<ArgumentRings> rings_;    // by argument
  std::vector<Frame> frames_;           // by slot
  std::deque<StoredRow> stored_;        // of a range, in arrival order
  std::vector<std::uint32_t> emptied_;  // slots, in this batch
};

std::unique_ptr<catalog::Operator> SqlOverSpec::make() const { return std::make_unique<SqlOver>(shared_from_this()); }

catalog::OperatorSpecPtr bind_sql_over(const catalog::BoundCall& call, Diagnostics& diagnostics) {
  OverPlan plan{.keyed = KeyedAggregatesPlan(call, over_parameters(), diagnostics),
                .peers = expression_argument(call, "peers"),
                .in_time_order = call.find("in_time_order") != nullptr,
                .is_sorted = call.find("sorted") != nullptr,
                .emits_groups = call.find("groups") != nullptr};
  if (const catalog::BoundArgument* rows = call.find("rows"))
    plan.rows = static_cast<std::uint64_t>(rows->constant.as_integer());
  if (const catalog::BoundArgument* range = call.find("range")) plan.range = range->constant.as_duration();
  std::vector<std::string> names(plan.keyed.aggregates->items.size());
  std::ranges::transform(plan.keyed.aggregates->items, names.begin(), &AggregatePlan::Item::alias);
  return std::make_shared<SqlOverSpec>(std::move(names), std::move(plan));
}

}  // namespace

catalog::OperatorDescriptor sql_over_operator() {
  return {.name = "sql.over",
          .parameters = over_parameters(),
          .traits = {.open_arguments = true, .open_kind = catalog::ParameterKind::aggregate, .stateful = true},
          .bind = &bind_sql_over};
}

}  // namespace varpulis::ops
