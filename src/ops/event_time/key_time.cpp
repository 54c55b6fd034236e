#include "ops/event_time/key_time.h"

#include "catalog/key_use.h"
#include "catalog/late_observer.h"
#include "catalog/look_ahead.h"
#include "catalog/missing_history.h"
#include "catalog/shown_state.h"
#include "ops/event_time/key_clocks.h"
#include "ops/event_time/released_rows.h"
#include "ops/event_time/waiting_budget.h"
#include "ops/rows/foreign_rows.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/nesting_operator.h"
#include "ops/rows/saturated_time.h"
#include "ops/rows/time_merge.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using catalog::AlignedWindows;
using catalog::CarriedField;
using catalog::Deadline;
using catalog::Emitter;
using catalog::EventTimeSettings;
using catalog::ExpressionPtr;
using catalog::FieldUse;
using catalog::Firing;
using catalog::LateObserver;
using catalog::Lineage;
using catalog::Operator;
using catalog::OperatorContext;
using catalog::OperatorSpec;
using catalog::OperatorSpecPtr;
using catalog::PatternPtr;
using catalog::StateScope;
using catalog::StateUsage;
using catalog::TimeStep;
using catalog::TimeSteps;

struct KeyTimePlan {
  OperatorSpecPtr inner;
  ExpressionPtr key;
  std::uint64_t out_of_order = 0, allowed_lateness = 0;
};

/// Each call first decides which rows go on and when, and then replays these actions on the inner operator, which so
/// receives one batch.
class KeyTime final : public NestingOperator, public catalog::ShowsState {
 public:
  explicit KeyTime(KeyTimePlan plan)
      : plan_(std::move(plan)),
        has_keyless_rows_(plan_.inner->state_scope().cross_key == StateScope::CrossKey::cancellation),
        inner_(plan_.inner->make()),
        keyed_(dynamic_cast<KeyTimed&>(*inner_)),
        clocks_(plan_.out_of_order) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    clocks_.raise_floor(context.time.ns);
    run({}, rows, context, out);
  }

  void advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    if (context.notes == nullptr || context.notes->foreign_rows.empty()) return run(steps, rows, context, out);
    split_at_foreign_rows(
        steps, rows, context, [&](TimeSteps part, const data::Rows& own) { run(part, own, context, out); },
        [&](const data::Rows& row) {
          if (!is_late(row.time(0).ns, clocks_.floor())) keyed_.take_foreign_row(row, context, out);
        });
  }

  [[nodiscard]] std::optional<Deadline> next_deadline() override {
    std::optional<Deadline> own = inner_->next_deadline();
    const std::optional<std::uint32_t> slot = clocks_.first_slot(release_limit(own));
    if (!slot) return own;
    const KeyClocks::Held& first = *clocks_.first_of(*slot);
    return Deadline{.time = {first.time}, .first = turn_of(first)};
  }

  void process_deadline(const Firing& firing, OperatorContext& context, Emitter& out) override {
    const std::optional<Deadline> own = inner_->next_deadline();
    if (const std::optional<std::uint32_t> slot = clocks_.first_slot(release_limit(own))) {
      release_at_floor(*slot, firing, context);
      return replay({}, context, out);
    }
    // Held rows up to the floor are still to come.
    const EventTime floor = std::exchange(context.time, own ? std::min(context.time, own->time) : context.time);
    keyed_.fire(firing, context, out);
    context.time = floor;
  }

  [[nodiscard]] EventTime output_time_lower_bound() override {
    const EventTime own = inner_->output_time_lower_bound();
    const std::optional<std::uint32_t> slot = clocks_.first_slot(own.ns);
    return slot ? EventTime{clocks_.first_of(*slot)->time} : own;
  }

  /// Only outliers are still held. They do not advance the floor.
  void finish(OperatorContext& context, Emitter& out) override {
    const std::uint32_t position = std::max<std::uint32_t>(context.epoch.positions, 1) - 1;
    while (const std::optional<std::uint32_t> slot = clocks_.first_slot(EventTime::max().ns))
      release_at_floor(*slot, {.position = position, .deadline = {clocks_.first_of(*slot)->time}}, context);
    replay({}, context, out);
    inner_->finish(context, out);
  }

  void show_state(catalog::StateViewer& viewer, OperatorContext& context) override {
    if (auto* const inner = dynamic_cast<catalog::ShowsState*>(inner_.get())) inner->show_state(viewer, context);
  }

  void add_accounts(std::vector<catalog::BudgetAccount*>& to) override {
    if (plan_.out_of_order > 0) to.push_back(&budget_.account());
  }
  [[nodiscard]] StateUsage usage() const override {
    StateUsage usage = inner_->usage();
    usage.rows += clocks_.held_rows();
    usage.bytes += clocks_.bytes();
    return usage;
  }
  void save(state::SnapshotWriter& to) const override {
    inner_->save(to);
    state::put_max(to, arrivals_);
    clocks_.save(to);
    budget_.account().save(to);
  }
  Result<void> load(state::SnapshotReader& from) override {
    clocks_ = KeyClocks(plan_.out_of_order);
    VARPULIS_CHECK(inner_->load(from));
    VARPULIS_CHECK(from.get(arrivals_));
    VARPULIS_CHECK(clocks_.load(from));
    return budget_.account().load(from, 0);
  }

 private:
  struct Action {
    enum class Kind : std::uint8_t { floor, last_floor, row, key };
    Kind kind = Kind::row;
    bool inferred = false;
    std::uint32_t index = 0;  // the position of a floor; the index of a released row, or of the key's arriving row
    std::int64_t time = 0;
  };

  [[nodiscard]] bool is_late(std::int64_t time, std::int64_t watermark) const {
    return time < earlier_by(watermark, plan_.allowed_lateness);
  }
  /// The latest held row that precedes a deadline. A window ends before a row at its end, a timeout after it.
  [[nodiscard]] static std::int64_t release_limit(const std::optional<Deadline>& next) {
    return next ? earlier_by(next->time.ns, next->inclusive ? 1 : 0) : EventTime::max().ns;
  }
  /// Below all positions, so that a released row precedes the timeouts of its time.
  [[nodiscard]] static std::int64_t turn_of(const KeyClocks::Held& row) {
    return INT64_MIN + static_cast<std::int64_t>(row.arrival);
  }

  /// Writes in place: copying a temporary with narrow fields stalls store forwarding.
  void add_action(Action::Kind kind, std::uint32_t index, std::int64_t time, bool inferred = false) {
    Action& action = actions_.emplace_back();
    action.kind = kind;
    action.inferred = inferred;
    action.index = index;
    action.time = time;
  }

  void run(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) {
    data::Buffer<std::uint32_t> slots;
    data::Rows keyless;
    if (!rows.empty()) {
      // The inner operator reports the rows that lack the key.
      key_ = evaluate_key(*plan_.key, rows, context, [](std::size_t) { return false; });
      hashes_ = clocks_.hashes({&key_, 1}, rows.size());
      slots = clocks_.slots({&key_, 1}, hashes_);
      if (has_keyless_rows_) keyless = plan_.inner->rows_for_other_shards(rows);
    }
    std::size_t next_keyless = 0;
    const auto take = [&](std::uint32_t i) {
      // A negated event without the key concerns all keys, so no clock applies to it.
      if (next_keyless == keyless.size() || keyless.row(next_keyless) != rows.row(i))
        return arrive(rows, i, slots[i], context);
      ++next_keyless;
      pass_on(i | ReleasedRows::arriving, rows, i, clocks_.floor());
    };
    for_each_position(
        steps, rows.size(), [&](std::uint32_t i) { return rows.position(i); },
        [&](const TimeStep& step) { raise_floor(step, context); }, take);
    if (!late_.empty()) context.effects.late(rows.where(std::exchange(late_, {})));
    if (!held_rows_.empty()) clocks_.store().fill(rows, held_rows_, held_ids_);
    replay(rows, context, out);
    key_.reset();
    clocks_.forget_passed();
  }

  void raise_floor(const TimeStep& step, const OperatorContext& context) {
    while (clocks_.held_rows() > 0) {
      const std::optional<std::uint32_t> slot = clocks_.first_slot(step.time.ns);
      if (!slot) break;
      const std::int64_t time = clocks_.first_of(*slot)->time;
      add_action(Action::Kind::floor, step.position, time, step.inferred);
      release_at_floor(*slot, {.position = step.position, .deadline = {time}, .inferred = step.inferred}, context);
    }
    clocks_.raise_floor(step.time.ns);
    add_action(context.end_of_input ? Action::Kind::last_floor : Action::Kind::floor, step.position, step.time.ns,
               step.inferred);
  }

  void release_at_floor(std::uint32_t slot, const Firing& firing, const OperatorContext& context) {
    const KeyClocks::Held row = clocks_.take_first_of(slot);
    const auto index = static_cast<std::uint32_t>(released_.size());
    if (context.notes != nullptr) context.notes->add(context.next_list + index, {row.time}, turn_of(row));
    add_action(Action::Kind::row, index, row.time);
    released_.push_back(
        {.row = row.id, .position = firing.position, .deadline = firing.deadline.ns, .inferred = firing.inferred});
  }

  void arrive(const data::Rows& rows, std::uint32_t i, std::uint32_t slot, OperatorContext& context) {
    const std::int64_t time = rows.time(i).ns, before = clocks_.time_of(slot);
    if (is_late(time, before)) return reject(rows, i, before, context);
    clocks_.see(slot, time);
    const std::int64_t now = clocks_.time_of(slot);
    for (const KeyClocks::Held* first = nullptr; (first = clocks_.first_of(slot)) != nullptr && first->time <= now;) {
      const KeyClocks::Held row = clocks_.take_first_of(slot);
      pass_on(row.id, rows, i, row.time);
    }
    if (time <= now) return pass_on(i | ReleasedRows::arriving, rows, i, now);
    const std::uint64_t position = context.epoch.first_position + rows.position(i);
    arrivals_ = std::max(arrivals_, position * ReleasedRows::arrivals_per_position);
    held_rows_.push_back(i);
    held_ids_.push_back(clocks_.store().reserve());
    clocks_.hold(slot, {.time = time, .arrival = arrivals_++, .id = held_ids_.back()});
    if (now > before) add_action(Action::Kind::key, i, now);
    release_early(budget_.excess(clocks_.held_rows(), rows, i, context), rows, i);
  }

  void release_early(std::uint64_t count, const data::Rows& rows, std::uint32_t cause) {
    for (; count > 0; --count) {
      const std::optional<std::uint32_t> slot = clocks_.first_slot(EventTime::max().ns);
      if (!slot) return;
      const KeyClocks::Held row = clocks_.take_first_of(*slot);
      pass_on(row.id, rows, cause, row.time);
    }
  }

  /// `cause`: the arriving row with which it goes on.
  void pass_on(std::uint32_t row, const data::Rows& rows, std::uint32_t cause, std::int64_t key_time) {
    add_action(Action::Kind::row, static_cast<std::uint32_t>(released_.size()), key_time);
    released_.push_back(
        {.row = row, .position = rows.position(cause), .deadline = rows.deadline(cause), .inferred = false});
    passed_at_once_ += (row & ReleasedRows::arriving) != 0 ? 1U : 0U;
  }

  void reject(const data::Rows& rows, std::uint32_t i, std::int64_t watermark, const OperatorContext& context) {
    if (late_.empty()) late_ = data::Bitmap(rows.size(), false);
    late_.set(i);
    if (LateObserver* const observer = context.evaluation.late_observer)
      observer->late(context.stream, rows, i, {watermark});
  }

  void replay(const data::Rows& rows, OperatorContext& context, Emitter& out) {
    const bool is_unchanged = passed_at_once_ == rows.size() && released_.size() == rows.size();
    const data::Rows passed = released_.empty() ? data::Rows()
                              : is_unchanged    ? rows
                                                : released_.gather(clocks_.store(), rows, context);
    const bool end_of_input = context.end_of_input;
    keyed_.allow_groups(out);
    keyed_.begin_batch(passed, context);
    for (const Action& action : actions_) {
      context.end_of_input = action.kind == Action::Kind::last_floor;
      if (action.kind == Action::Kind::row) {
        keyed_.take_keyed(action.index, {action.time}, context);
      } else if (action.kind != Action::Kind::key) {
        keyed_.reach_floor({.position = action.index, .time = {action.time}, .inferred = action.inferred}, context);
      } else {
        keyed_.reach_key(
            {.key = {&key_, 1},
             .row = action.index,
             .hash = hashes_[action.index],
             .firing = {.position = rows.position(action.index), .deadline = {rows.deadline(action.index)}},
             .time = {action.time}},
            context);
      }
    }
    context.end_of_input = end_of_input;
    keyed_.end_batch(passed, context, out);
    keyed_.drop_fired_deadlines();
    actions_.clear();
    released_.clear();
    held_rows_.clear();
    held_ids_.clear();
    passed_at_once_ = 0;
  }

  const KeyTimePlan plan_;
  const bool has_keyless_rows_;
  const std::unique_ptr<Operator> inner_;
  KeyTimed& keyed_;
  KeyClocks clocks_;
  WaitingBudget budget_;
  std::uint64_t arrivals_ = 0;
  // Of one call:
  data::ColumnPtr key_;
  data::Buffer<std::uint64_t> hashes_;
  std::vector<Action> actions_;
  ReleasedRows released_;
  std::size_t passed_at_once_ = 0;
  std::vector<std::uint32_t> held_rows_, held_ids_;  // arriving rows that are held, and their ids in the store
  data::Bitmap late_;                                // of the arriving rows; empty: none is late
};

class KeyTimeSpec final : public OperatorSpec,
                          public catalog::UsesHistory,
                          public catalog::LooksAhead,
                          public catalog::UsesKeys {
 public:
  explicit KeyTimeSpec(KeyTimePlan plan) : plan_(std::move(plan)), inner_(*plan_.inner) {}

  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<KeyTime>(plan_); }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    catalog::OperatorFlags flags = inner_.flags();
    flags.needs_time = flags.orders_itself = flags.has_time_per_key = true;
    flags.holds_rows = flags.holds_rows || plan_.out_of_order > 0;
    return flags;
  }
  [[nodiscard]] std::string describe() const override { return inner_.describe() + " with a time per key"; }
  [[nodiscard]] std::string state_key() const override { return inner_.state_key() + " with a time per key"; }
  [[nodiscard]] std::string state_bound() const override {
    return inner_.state_bound() + ", and the time of each key within `per_key`";
  }
  [[nodiscard]] EventTime earliest_deadline(EventTime row) const override {
    return plan_.out_of_order > 0 ? row : inner_.earliest_deadline(row);
  }
  [[nodiscard]] OperatorSpecPtr in_chain(const catalog::ChainPlace& place) const override {
    KeyTimePlan changed = plan_;
    changed.inner = inner_.in_chain(place);
    return changed.inner ? std::make_shared<KeyTimeSpec>(std::move(changed)) : nullptr;
  }
  [[nodiscard]] OperatorSpecPtr fused_with(const OperatorSpec& next) const override {
    KeyTimePlan changed = plan_;
    changed.inner = inner_.fused_with(next);
    return changed.inner ? std::make_shared<KeyTimeSpec>(std::move(changed)) : nullptr;
  }
  void look_ahead(std::span<catalog::BoundOperator> operators, const catalog::Globals& globals,
                  bool fast_paths) const override {
    const auto* const inner = dynamic_cast<const catalog::LooksAhead*>(&inner_);
    if (inner == nullptr) return;
    KeyTimePlan changed = plan_;
    operators.front().spec = plan_.inner;
    inner->look_ahead(operators, globals, fast_paths);
    changed.inner = operators.front().spec;
    operators.front().spec = std::make_shared<KeyTimeSpec>(std::move(changed));
  }
  [[nodiscard]] Lineage lineage() const override { return inner_.lineage(); }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    KeyTimePlan changed = plan_;
    changed.inner = inner_.with_projection(of_output);
    return changed.inner ? std::make_shared<KeyTimeSpec>(std::move(changed)) : nullptr;
  }
  [[nodiscard]] catalog::KeyUse key_use() const override { return catalog::key_use_of(inner_); }
  [[nodiscard]] StateScope state_scope() const override {
    // Rows that the floor releases share a position, by which shards could not order their timeouts.
    if (plan_.out_of_order > 0 && inner_.pattern() && inner_.holds_rows())
      return {.hint = "remove `out_of_order` from `.watermark` if each key's events arrive in order"};
    return inner_.state_scope();
  }

  void collect_fields(FieldUse& use) const override { inner_.collect_fields(use); }
  [[nodiscard]] FieldUse fields_read(FieldUse of_output) const override {
    return inner_.fields_read(std::move(of_output));
  }
  [[nodiscard]] const AlignedWindows* aligned_windows() const override { return inner_.aligned_windows(); }
  [[nodiscard]] PatternPtr pattern() const override { return inner_.pattern(); }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return inner_.carried(field);
  }
  [[nodiscard]] data::Rows rows_for_other_shards(const data::Rows& rows) const override {
    return inner_.rows_for_other_shards(rows);
  }
  [[nodiscard]] std::size_t budget_shares() const override { return plan_.out_of_order > 0 ? 1 : 0; }
  [[nodiscard]] std::uint32_t state_version() const override { return inner_.state_version(); }
  [[nodiscard]] ExpressionPtr grows_with() const override { return inner_.grows_with(); }
  [[nodiscard]] catalog::HistoryUse history_use() const override {
    const auto* const inner = dynamic_cast<const catalog::UsesHistory*>(&inner_);
    return inner == nullptr ? catalog::HistoryUse() : inner->history_use();
  }

 private:
  KeyTimePlan plan_;
  const OperatorSpec& inner_;
};

}  // namespace

OperatorSpecPtr keyed_in_time(OperatorSpecPtr inner, ExpressionPtr key, const EventTimeSettings& settings) {
  return std::make_shared<KeyTimeSpec>(KeyTimePlan{.inner = std::move(inner),
                                                   .key = std::move(key),
                                                   .out_of_order = settings.out_of_order,
                                                   .allowed_lateness = settings.allowed_lateness});
}

}  // namespace varpulis::ops
