#include "ops/event_time/event_time_window.h"

#include "catalog/deferred_arguments.h"
#include "catalog/key_use.h"
#include "catalog/look_ahead.h"
#include "catalog/missing_history.h"
#include "ops/event_time/deferred_aggregates.h"
#include "ops/event_time/event_time_window_operator.h"
#include "ops/windows/window_history.h"

namespace varpulis::ops {
namespace {

using catalog::AlignedWindows;
using catalog::CarriedField;
using catalog::EventTimeSettings;
using catalog::FieldUse;
using catalog::Operator;
using catalog::OperatorSpec;
using catalog::OperatorSpecPtr;
using catalog::PartitionKey;
using catalog::StateScope;
using catalog::WindowGrid;
using event_time_windows::EventTimeWindowPlan;
using event_time_windows::EventTimeWindows;

class EventTimeWindowSpec final : public OperatorSpec,
                                  public catalog::UsesHistory,
                                  public catalog::ConvertsState,
                                  public catalog::LooksAhead,
                                  public catalog::UsesKeys {
 public:
  /// Windows go on as lists.
  explicit EventTimeWindowSpec(std::shared_ptr<const EventTimeWindowPlan> plan) : plan_(std::move(plan)) {}
  EventTimeWindowSpec(std::shared_ptr<const EventTimeWindowPlan> plan, const AggregateSpec& aggregate)
      : plan_(std::move(plan)), aggregate_(aggregate.plan()), roots_(aggregate.roots()) {}

  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    const EventTimeWindow& window = plan_->window;
    const bool is_session = window.gap > 0;
    std::unique_ptr<ClosedWindows> closed = closed_windows();
    if (is_session)
      return std::make_unique<EventTimeWindows<SessionWindows>>(SessionWindows{.gap = window.gap}, *plan_,
                                                                std::move(closed));
    if (!grid().is_from_epoch()) {
      return std::make_unique<EventTimeWindows<GridWindows<LocalGrid>>>(
          GridWindows<LocalGrid>{.grid = LocalGrid(grid())}, *plan_, std::move(closed));
    }
    return std::make_unique<EventTimeWindows<GridWindows<UtcGrid>>>(GridWindows<UtcGrid>{.grid = utc_grid()}, *plan_,
                                                                    std::move(closed));
  }
  [[nodiscard]] std::string describe() const override {
    return aggregate_ ? fmt::format("{} {}", plan_->describe(), aggregate_->describe()) : plan_->describe();
  }
  void collect_fields(FieldUse& use) const override {
    if (plan_->partition) plan_->partition->key->collect_fields(use);
    if (aggregate_) aggregate_->collect_fields(use);
  }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    constexpr std::int64_t overlap_max = 16;
    const EventTimeWindow& window = plan_->window;
    const bool is_grid = window.gap == 0, overlaps = is_grid && grid().slide < grid().size;
    return {.passes_event = aggregate_ == nullptr,
            .needs_time = true,
            .holds_rows = true,
            .takes_timestamp_order = true,
            .orders_itself = plan_->under_watermark,
            .is_time_window = true,
            .aggregates = aggregate_ != nullptr,
            .ignores_order_in_window = aggregate_ && aggregate_->ignores_order(),
            .closes_keys_together = window.closes_keys_together(),
            .multiplies_rows = window.windows.empty.retained > 0 || (overlaps && !aggregate_) ||
                               (is_grid && grid().size / overlap_max > grid().slide),
            .waits_without_limit = !is_grid && !aggregate_,
            .longest_wait = window.longest_wait()};
  }
  [[nodiscard]] OperatorSpecPtr partitioned(const PartitionKey& key) const override {
    auto plan = std::make_shared<EventTimeWindowPlan>(*plan_);
    plan->partition = key;
    return std::make_shared<EventTimeWindowSpec>(std::move(plan));
  }
  [[nodiscard]] OperatorSpecPtr in_event_time(const EventTimeSettings& settings) const override {
    auto plan = std::make_shared<EventTimeWindowPlan>(*plan_);
    plan->under_watermark = true;
    plan->in_order = settings.allowed_lateness == 0;
    plan->per_key = settings.per_key > 0;
    return std::make_shared<EventTimeWindowSpec>(std::move(plan));
  }
  [[nodiscard]] OperatorSpecPtr with_time_per_key(const EventTimeSettings& settings) const override {
    if (!plan_->partition || closes_keys_together()) return nullptr;
    auto same = aggregate_ ? std::make_shared<EventTimeWindowSpec>(plan_, AggregateSpec(aggregate_, *roots_))
                           : std::make_shared<EventTimeWindowSpec>(plan_);
    return keyed_in_time(std::move(same), plan_->partition->key, settings);
  }
  [[nodiscard]] OperatorSpecPtr in_chain(const catalog::ChainPlace& place) const override {
    auto plan = std::make_shared<EventTimeWindowPlan>(*plan_);
    plan->has_delayed_input = place.follows_held_rows;
    plan->holds_every_row = place.has_waiting_readers;
    return aggregate_ ? std::make_shared<EventTimeWindowSpec>(std::move(plan), AggregateSpec(aggregate_, *roots_))
                      : std::make_shared<EventTimeWindowSpec>(std::move(plan));
  }
  [[nodiscard]] OperatorSpecPtr with_projection(const FieldUse& of_output) const override {
    if (!aggregate_) {
      if (plan_->tells_span || !reads_window_span(of_output)) return nullptr;
      auto plan = std::make_shared<EventTimeWindowPlan>(*plan_);
      plan->tells_span = true;
      return std::make_shared<EventTimeWindowSpec>(std::move(plan));
    }
    std::shared_ptr<const AggregatePlan> less = ops::with_projection(aggregate_, of_output);
    return less == nullptr ? nullptr : std::make_shared<EventTimeWindowSpec>(plan_, AggregateSpec(std::move(less), *roots_));
  }
  [[nodiscard]] catalog::KeyUse key_use() const override {
    if (aggregate_) return aggregate_->key_use();
    return {.keys = {plan_->partition ? plan_->partition->key : nullptr}};
  }
  [[nodiscard]] StateScope state_scope() const override {
    if (plan_->window.windows.empty.retained > 0)
      return {.hint = "`empty: true` combines all keys; remove it, or use it in a later stream"};
    if (!plan_->partition)
      return {.hint = "add `.partition_by` before the window, and combine the keys in a later stream"};
    const bool tumbles =
        plan_->under_watermark && plan_->window.gap == 0 && grid().is_from_epoch() && grid().size == grid().slide;
    return {.rows = StateScope::Rows::of_one_key,
            .keys = {plan_->partition->key},
            .inherits_turns = true,
            .cross_key = closes_keys_together() && !plan_->under_watermark ? StateScope::CrossKey::closing
                                                                           : StateScope::CrossKey::none,
            .orders_by_key = true,
            .tumbling_size = tumbles ? grid().size : 0};
  }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return aggregate_ ? carried_field(*aggregate_, field) : OperatorSpec::carried(field);
  }
  [[nodiscard]] const AlignedWindows* aligned_windows() const override { return plan_->window.aligned(); }
  [[nodiscard]] EventTime earliest_deadline(EventTime row) const override {
    if (!grid().is_from_epoch()) return {LocalGrid(grid()).end_after(row.ns)};
    return plan_->window.gap > 0 ? EventTime{later_by(row.ns, plan_->window.gap)}
                                 : EventTime{utc_grid().end_after(row.ns)};
  }
  [[nodiscard]] OperatorSpecPtr fused_with(const OperatorSpec& next) const override {
    const AggregateSpec* const aggregate = aggregate_ ? nullptr : aggregate_by_key(next, plan_->partition);
    return aggregate != nullptr ? std::make_shared<EventTimeWindowSpec>(plan_, *aggregate) : nullptr;
  }
  void look_ahead(std::span<catalog::BoundOperator> operators, const catalog::Globals& globals,
                  bool fast_paths) const override {
    if (operators.size() > 1 && fused_with(*operators[1].spec)) {
      // As in the fused operator, the aggregate has the marks of its window.
      auto plan = std::make_shared<EventTimeWindowPlan>(*plan_);
      plan->marks_of_rows = catalog::missing_history_marks();
      operators.front().spec = std::make_shared<EventTimeWindowSpec>(std::move(plan));
      return;
    }
    // Ranked windows put the rows of all keys into one list.
    const bool overlaps = plan_->window.gap == 0 && grid().slide < grid().size;
    if (!fast_paths || aggregate_ || !overlaps || closes_keys_together()) return;
    auto plan = std::make_shared<EventTimeWindowPlan>(*plan_);
    plan->digest = plan_digest(operators, plan_->partition, globals);
    if (plan->digest) operators.front().spec = std::make_shared<EventTimeWindowSpec>(std::move(plan));
  }
  /// Of the aggregates behind it: call by call (ops/windows/window_fold.h). Version 3 adds the last end and the empty windows of each key.
  [[nodiscard]] std::uint32_t state_version() const override {
    return window_state_version(plan_->partition, closes_keys_together() ? 3 : 2);
  }
  /// Other aggregates find the windows as they are.
  [[nodiscard]] std::string state_key() const override {
    const std::string key = partition_state_text(plan_->partition);
    std::string window = fmt::format("window({}) in event time{}{}", plan_->window.windows.text,
                                     plan_->window.is_ranked ? " for ranking" : "", key);
    if (!aggregate_) return window;
    return fmt::format("{} aggregate{}{}", window, key, defers_aggregates() ? catalog::deferred_arguments_mark : "");
  }
  [[nodiscard]] std::string state_bound() const override {
    return fmt::format("{} plus the out-of-order bound{}", plan_->holds,
                       plan_->partition ? fmt::format(" for each value of {}", plan_->partition->key->text()) : "");
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override {
    const catalog::HistoryUse use = window_history_use(plan_->window, true, slides());
    return aggregate_ ? aggregate_->history_use(use) : use;
  }
  [[nodiscard]] std::optional<catalog::StateConversion> conversion_from(const state::BlobName& saved) const override {
    if (const auto change = length_change(plan_->window, true, slides(), saved.key, state_key())) {
      const auto load = [](Operator& op, state::SnapshotReader& from) -> Result<void> {
        VARPULIS_CHECK(op.load(from));
        dynamic_cast<ContinuedWindows&>(op).lengthen();
        return {};
      };
      return catalog::StateConversion{.load = load, .missing_until = change->missing_until};
    }
    if (!continues_arrival_windows(saved)) return std::nullopt;
    return catalog::StateConversion{.load = [window = plan_->window](Operator& op, state::SnapshotReader& from) {
      return dynamic_cast<ContinuedWindows&>(op).load_arrival_windows(window, from);
    }};
  }

 private:
  [[nodiscard]] bool defers_aggregates() const { return aggregate_ && aggregate_->arguments_read_span; }
  [[nodiscard]] std::unique_ptr<ClosedWindows> closed_windows() const {
    if (!aggregate_) return released_windows(plan_->tells_span, plan_->marks_of_rows, plan_->digest);
    if (defers_aggregates()) return deferred_aggregates(aggregate_, *roots_);
    return aggregated_windows(aggregate_, *roots_, plan_->window.gap == 0 && grid().slide < grid().size);
  }
  [[nodiscard]] const WindowGrid& grid() const { return plan_->window.windows.grid; }
  [[nodiscard]] bool slides() const { return plan_->window.gap == 0 && grid().slide != grid().size; }
  /// Without `.watermark`, other windows begin at their first row, and `early` changes the form of the aggregates.
  [[nodiscard]] bool continues_arrival_windows(const state::BlobName& saved) const {
    const std::string& text = plan_->window.windows.text;
    const bool has_same_ends = plan_->window.gap > 0 || (plan_->window.is_aligned && !slides());
    return aggregate_ && !defers_aggregates() && has_same_ends && !closes_keys_together() &&
           text.find("early") == std::string::npos && saved.version == state_version() &&
           saved.key == fmt::format("window({}){}", text, partition_state_text(plan_->partition));
  }
  [[nodiscard]] UtcGrid utc_grid() const { return {.size = grid().size, .slide = grid().slide}; }

  std::shared_ptr<const EventTimeWindowPlan> plan_;
  std::shared_ptr<const AggregatePlan> aggregate_;
  std::optional<RootNumbers> roots_;
};

}  // namespace

OperatorSpecPtr event_time_window(const EventTimeWindow& window, std::string holds,
                                  std::optional<PartitionKey> partition) {
  auto plan = std::make_shared<EventTimeWindowPlan>(
      EventTimeWindowPlan{.window = window, .holds = std::move(holds), .partition = std::move(partition)});
  return std::make_shared<EventTimeWindowSpec>(std::move(plan));
}

}  // namespace varpulis::ops
