// GROUP BY whose groups only grow: without a window until the input ends, or in the steps of CUMULATE.
#include "catalog/longest_wait.h"
#include "catalog/timed_operator.h"
#include "data/duration_text.h"
#include "ops/sql/column_adder.h"
#include "ops/sql/keyed_aggregates.h"
#include "ops/sql/window_grid.h"

namespace varpulis::ops {
namespace {

std::vector<catalog::Parameter> group_parameters() {
  constexpr catalog::ParameterKind duration = catalog::ParameterKind::duration;
  return {optional_parameter("by"), optional_parameter("size", duration), optional_parameter("step", duration),
          optional_parameter("offset", duration)};
}

struct GroupPlan {
  KeyedAggregatesPlan keyed;
  std::int64_t size = 0, step = 0, offset = 0;  // ns, of CUMULATE; otherwise 0

  [[nodiscard]] bool cumulates() const { return size > 0; }
};

class SqlGroup final : public catalog::TimedOperator {
 public:
  explicit SqlGroup(std::shared_ptr<const GroupPlan> plan) : plan_(std::move(plan)), state_(plan_->keyed, false) {}

  void begin_batch(const data::Rows& rows, catalog::OperatorContext& context) override {
    rows_ = &rows;
    slots_ = rows.empty() ? nullptr : state_.keys.slots(rows, context);
    times_.resize(std::max<std::size_t>(times_.size(), state_.keys.slot_end()), unused);
    state_.clear_script();
  }

  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) override {
    for (std::uint32_t i = begin; i < end; ++i) {
      const std::uint32_t slot = slots_ == nullptr ? 0 : slots_[i];
      if (plan_->cumulates() && !move_to_step_of(i, context)) {
        late_.push_back(i);
        released_.push_back(slot);
        continue;
      }
      if (times_[slot] == unused) groups_.push_back(slot);
      times_[slot] = std::max({times_[slot], rows_->time(i).ns, unused + 1});
      state_.add_step(slot, catalog::WindowStep::add);
    }
  }

  void take_deadline(const catalog::Firing& firing, catalog::OperatorContext& context) override {
    end_step(firing, context);
  }

  void end_batch(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    const data::Rows taken = without_late(rows, context);
    std::vector<data::ColumnPtr> added(state_.fold.arguments());
    if (!taken.empty()) added = state_.fold.evaluate_arguments(taken, context);
    if (plan_->keyed.aggregates->tells_span)
      stamps_.span = {.start = time_column(std::move(starts_)), .end = time_column(std::move(ends_))};
    starts_ = {};
    ends_ = {};
    state_.script.slots = state_.keys.slot_end();
    state_.fold.run(state_.script, added, {}, std::exchange(stamps_, {}), context, out);
    for (const std::uint32_t slot : std::exchange(released_, {})) {
      if (times_[slot] == unused) state_.keys.forget(slot);
    }
    state_.warning.measure(*this, groups_.size(), rows, context);
  }

  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override {
    if (!plan_->cumulates() || groups_.empty()) return std::nullopt;
    return catalog::Deadline{.time = {step_end_}};
  }
  [[nodiscard]] EventTime output_time_lower_bound() override {
    if (groups_.empty()) return EventTime::max();
    return plan_->cumulates() ? EventTime{step_end_ - 1} : EventTime::min();
  }

  void finish(catalog::OperatorContext& context, catalog::Emitter& out) override {
    const catalog::Firing end{.position = std::max<std::uint32_t>(context.epoch.positions, 1) - 1,
                              .deadline = EventTime::max()};
    while (plan_->cumulates() && !groups_.empty()) fire(end, context, out);
    if (plan_->cumulates()) return;
    const data::Rows none;
    begin_batch(none, context);
    // Without keys, there is one group even if there are no rows.
    if (groups_.empty() && !plan_->keyed.key && !has_finished_) groups_.push_back(0);
    has_finished_ = true;
    emit_groups(end, true, context);
    end_batch(none, context, out);
  }

  void add_accounts(std::vector<catalog::BudgetAccount*>& to) override { to.push_back(&state_.account); }
  [[nodiscard]] catalog::StateUsage usage() const override {
    return {.keys = groups_.size(),
            .bytes = state_.keys.bytes() + state_.fold.bytes() + times_.size() * sizeof(std::int64_t) +
                     groups_.size() * sizeof(std::uint32_t)};
  }

  void save(state::SnapshotWriter& to) const override {
    state_.keys.save(to);
    state_.fold.save(to);
    to.put(has_finished_);
    to.put(start_);
    to.put(step_end_);
    to.put(std::uint64_t{groups_.size()});
    for (const std::uint32_t slot : groups_) {
      to.put(std::uint64_t{slot});
      to.put(times_[slot]);
    }
  }

  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(state_.keys.load(from));
    VARPULIS_CHECK(state_.fold.load(from));
    VARPULIS_CHECK(from.get(has_finished_));
    VARPULIS_CHECK(from.get(start_));
    VARPULIS_CHECK(from.get(step_end_));
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    groups_.clear();
    times_.assign(state_.keys.slot_end(), unused);
    for (; count > 0; --count) {
      std::uint64_t slot = 0;
      VARPULIS_CHECK(from.get(slot));
      if (slot >= times_.size()) return Error(ErrorCode::invalid_data, "corrupt snapshot: a group has no key");
      groups_.push_back(static_cast<std::uint32_t>(slot));
      VARPULIS_CHECK(from.get(times_[slot]));
    }
    return {};
  }

 private:
  static constexpr std::int64_t unused = INT64_MIN;

  /// False if the row is late: all windows that cover it have been emitted.
  bool move_to_step_of(std::uint32_t i, catalog::OperatorContext& context) {
    const std::int64_t time = rows_->time(i).ns;
    // A row that a reorder operator releases precedes the deadlines of its time.
    while (!groups_.empty() && time >= step_end_)
      end_step({.position = rows_->position(i), .deadline = {rows_->deadline(i)}}, context);
    if (time < start_) return false;
    if (!groups_.empty()) return true;
    start_ = grid_point_before(time, plan_->size, plan_->offset);
    step_end_ = later_by(start_, static_cast<std::uint64_t>(((time - start_) / plan_->step + 1) * plan_->step));
    return true;
  }

  void end_step(const catalog::Firing& firing, catalog::OperatorContext& context) {
    const bool is_last = step_end_ >= later_by(start_, static_cast<std::uint64_t>(plan_->size));
    emit_groups(firing, is_last, context);
    if (is_last) start_ = step_end_;
    else step_end_ = later_by(step_end_, static_cast<std::uint64_t>(plan_->step));
  }

  void emit_groups(const catalog::Firing& firing, bool clears, catalog::OperatorContext& context) {
    for (const std::uint32_t slot : groups_) {
      state_.add_step(slot,
                      clears ? catalog::WindowStep::emit | catalog::WindowStep::clear : catalog::WindowStep::emit);
      stamps_.position.push_back(firing.position);
      stamps_.deadline.push_back(firing.deadline.ns);
      stamps_.list.push_back(context.next_list++);
      stamps_.flags.push_back(firing.inferred ? data::Keys::inferred : std::uint8_t{0});
      stamps_.time.push_back(plan_->cumulates() ? step_end_ - 1 : times_[slot] == unused ? 0 : times_[slot]);
      starts_.push_back(start_);
      ends_.push_back(step_end_);
      if (clears) times_[slot] = unused;
    }
    if (!clears) return;
    released_.insert(released_.end(), groups_.begin(), groups_.end());
    groups_.clear();
  }

  data::Rows without_late(const data::Rows& rows, catalog::OperatorContext& context) {
    if (late_.empty()) return rows;
    data::Bitmap is_late(rows.size(), false);
    for (const std::uint32_t i : std::exchange(late_, {})) is_late.set(i);
    context.effects.late(rows.where(is_late));
    is_late.invert();
    return rows.where(is_late);
  }

  std::shared_ptr<const GroupPlan> plan_;
  KeyedAggregates state_;
  std::vector<std::uint32_t> groups_;                      // the slots that have rows, in the order of their first rows
  std::vector<std::int64_t> times_;                        // by slot: of the latest row
  std::int64_t start_ = INT64_MIN, step_end_ = INT64_MIN;  // of the next window of CUMULATE
  bool has_finished_ = false;
  // Of one batch:
  const data::Rows* rows_ = nullptr;
  const std::uint32_t* slots_ = nullptr;
  std::vector<std::uint32_t> late_, released_;  // rows, and slots whose keys may be forgotten
  WindowStamps stamps_;
  data::Buffer<std::int64_t> starts_, ends_;
};

class SqlGroupSpec final : public catalog::OperatorSpec {
 public:
  explicit SqlGroupSpec(GroupPlan plan) : plan_(std::make_shared<const GroupPlan>(std::move(plan))) {}

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override { return std::make_unique<SqlGroup>(plan_); }
  [[nodiscard]] std::string describe() const override {
    const auto text = [](std::int64_t ns) { return data::duration_literal(static_cast<std::uint64_t>(ns)); };
    if (!plan_->cumulates()) return "at_end() ." + plan_->keyed.describe();
    return fmt::format("cumulate({}, step: {}, offset: {}) .{}", text(plan_->size), text(plan_->step),
                       text(plan_->offset), plan_->keyed.describe());
  }
  void collect_fields(catalog::FieldUse& use) const override { plan_->keyed.collect_fields(use); }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    if (!plan_->cumulates())
      return {.passes_event = false, .holds_rows = true, .needs_order = true, .longest_wait = catalog::unbounded_wait};
    return {.passes_event = false,
            .needs_time = true,
            .holds_rows = true,
            .needs_order = true,
            .takes_timestamp_order = true,
            .multiplies_rows = true};
  }
  [[nodiscard]] catalog::Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] EventTime earliest_deadline(EventTime row) const override {
    return plan_->cumulates() ? row : EventTime::max();
  }
  [[nodiscard]] catalog::StateScope state_scope() const override {
    return {.hint = "group by TUMBLE, HOP or SESSION instead"};
  }
  [[nodiscard]] std::uint32_t state_version() const override { return keyed_aggregates_version; }
  [[nodiscard]] std::string state_bound() const override { return "the aggregates of each group"; }

 private:
  std::shared_ptr<const GroupPlan> plan_;
};

catalog::OperatorSpecPtr bind_sql_group(const catalog::BoundCall& call, Diagnostics& diagnostics) {
  return std::make_shared<SqlGroupSpec>(GroupPlan{.keyed = KeyedAggregatesPlan(call, group_parameters(), diagnostics),
                                                  .size = duration_argument(call, "size"),
                                                  .step = duration_argument(call, "step"),
                                                  .offset = duration_argument(call, "offset")});
}

}  // namespace

catalog::OperatorDescriptor sql_group_operator() {
  return {.name = "sql.group",
          .parameters = group_parameters(),
          .traits = {.open_arguments = true, .open_kind = catalog::ParameterKind::aggregate, .stateful = true},
          .bind = &bind_sql_group};
}

}  // namespace varpulis::ops
