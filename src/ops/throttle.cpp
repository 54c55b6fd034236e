// .throttle(d, per: e): passes a row, then none of its key for the time d; the next one tells how many were held back.
#include "catalog/carried_key.h"
#include "data/column_builder.h"
#include "ops/lookups/added_fields.h"
#include "ops/rows/budget_warning.h"
#include "ops/rows/key_budget.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/saturated_time.h"
#include "state/keyed_store.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

constexpr std::string_view suppressed_field = "_suppressed";
constexpr std::string_view expiry_section = "expiry";

// Without a watermark, an idle key suppresses late rows until both have passed. They are measured on the whole input,
// so that shards agree.
constexpr std::uint64_t late_rows_grace = 10 * ns_per_minute, late_rows_positions = keys_guaranteed;

struct ThrottlePlan {
  std::uint64_t time = 0;            // ns
  std::vector<ExpressionPtr> keys;   // none: all rows are of one
  ExpressionPtr partition;           // null: none
  std::string description;
  bool overrides_key = false;  // `per:` replaces a key to which earlier releases added it
  bool expires_keys = false;   // a watermark rejects the late rows that an idle key could still suppress
};

class Throttle final : public Operator {
 public:
  explicit Throttle(std::shared_ptr<const ThrottlePlan> plan) : plan_(std::move(plan)), keys_(std::max<std::size_t>(plan_->keys.size(), 1)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    std::vector<data::ColumnPtr> columns = evaluate_keys(plan_->keys, rows, context);
    if (columns.empty()) columns.push_back(data::repeat(data::Value::boolean(true), rows.size()));
    const data::Buffer<std::uint64_t> hashes = keys_.hashes(columns, rows.size());
    data::Bitmap keep(rows.size(), false);
    data::ColumnBuilder suppressed;
    std::size_t passed = 0;
    bool any = false;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      forget(rows, i, context);
      account_.record(keys_.budgeted_bytes(), rows.position(i), context);
      warning_.check(keys_.budgeted_bytes(), rows, i, context);
      const state::StoredKeys::Found found = keys_.find_or_add(columns, i, hashes[i]);
      State& state = keys_[found.id];
      if (!found.added && !is_over(state, rows.time(i)) && !has_expired(state, rows.position(i), context.epoch)) {
        ++state.suppressed;
        continue;
      }
      if (state.suppressed > 0) {
        suppressed.integer(passed, static_cast<std::int64_t>(state.suppressed));
        any = true;
      }
      state = {.passed = rows.time(i), .suppressed = 0};
      // The engine clock says nothing about a stream that lags behind it.
      if (later_by(state.passed.ns, late_rows_grace) >= context.epoch.clock[rows.position(i)])
        state.expires_at = context.epoch.first_position + rows.position(i) + late_rows_positions;
      keys_.touch(found.id);
      keep.set(i);
      ++passed;
    }
    if (passed == 0) return;
    data::Rows kept = rows.where(keep);
    if (any) {
      static const std::string name(suppressed_field);
      kept = compact(kept);
      const data::ColumnPtr column = suppressed.finish(passed);
      kept.batch = with_fields(*kept.batch, {&name, 1}, {&column, 1});
    }
    out.emit(std::move(kept));
  }

  void add_accounts(std::vector<BudgetAccount*>& to) override { to.push_back(&account_); }
  [[nodiscard]] StateUsage usage() const override {
    return {.keys = keys_.size(), .rows = 0, .bytes = keys_.resident_bytes()};
  }
  void save(state::SnapshotWriter& to) const override {
    const auto order_of = [this](std::uint32_t id) { return state::MergeOrder{keys_[id].passed.ns, 0}; };
    keys_.save(to, order_of, [&](std::uint32_t id) {
      to.put(keys_[id].passed);
      to.put(keys_[id].suppressed);
    });
    account_.save(to);
    if (plan_->expires_keys || plan_->keys.empty()) return;
    to.section(expiry_section);  // earlier releases ignore it
    state::begin_table(to, state::TableKind::keyed, keys_.size());
    keys_.for_each([&](std::uint32_t id) {
      const state::Record record(to, {.key = keys_.key(id), .order = order_of(id)});
      to.put(keys_[id].expires_at);
    });
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(keys_.load(from, [&](std::uint32_t id) {
      keys_.touch(id);
      return from.get_numbers(keys_[id].passed.ns, keys_[id].suppressed);
    }));
    VARPULIS_CHECK(account_.load(from, keys_.budgeted_bytes()));
    if (from.at_end() || !state::SnapshotReader(from).section(expiry_section)) return {};
    VARPULIS_CHECK(from.section(expiry_section));
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    if (count != keys_.size())
      return Error(ErrorCode::invalid_data, "corrupt snapshot: the expiry of .throttle does not match its keys");
    for (std::uint32_t id = 0; id < count; ++id) VARPULIS_CHECK(from.get(keys_[id].expires_at));
    return {};
  }

 private:
  struct State {
    EventTime passed = EventTime::min();
    std::uint64_t suppressed = 0;  // since then
    std::uint64_t expires_at = UINT64_MAX;  // the first position at which it may expire

    [[nodiscard]] bool may_expire() const { return suppressed == 0 && expires_at != UINT64_MAX; }
  };
  [[nodiscard]] bool is_over(const State& state, EventTime now) const {
    return now >= state.passed && static_cast<std::uint64_t>(now.ns) - static_cast<std::uint64_t>(state.passed.ns) >= plan_->time;
  }

  [[nodiscard]] bool has_expired(const State& state, std::uint32_t position, const data::Epoch& epoch) const {
    return !plan_->expires_keys && !plan_->keys.empty() && state.suppressed == 0 &&
           epoch.first_position + position >= state.expires_at &&
           is_over(state, {earlier_by(epoch.clock[position], late_rows_grace)});
  }

  /// An idle key that has a count to report stays until the budget evicts it. The others only suppress late rows.
  void forget(const data::Rows& rows, std::size_t i, OperatorContext& context) {
    using Queue = state::StoredKeys::Queue;
    const auto has_idle_key = [&](Queue queue) {
      return keys_.oldest(queue) != state::StoredKeys::none && is_over(keys_[keys_.oldest(queue)], rows.time(i));
    };
    while (has_idle_key(Queue::active)) {
      const State& oldest = keys_[keys_.oldest()];
      if (plan_->expires_keys ? oldest.suppressed > 0 : !oldest.may_expire()) {
        keys_.touch(keys_.oldest(), Queue::idle);
        continue;
      }
      if (!plan_->expires_keys && !has_expired(oldest, rows.position(i), context.epoch)) {
        if (!exceeds_budget(keys_, account_, rows.position(i), context)) break;
        context.effects.count(Counter::throttle_key_expired);
      }
      keys_.erase(keys_.oldest());
    }
    while (has_idle_key(Queue::idle) && exceeds_budget(keys_, account_, rows.position(i), context)) {
      context.effects.count(Counter::forgotten_key);
      context.effects.warn_once(rows, i, "throttle forgets",
                                fmt::format(".throttle reached its memory budget of {} MB and evicts the oldest idle "
                                            "keys, whose next events lack `_suppressed` and pass even if they are "
                                            "late. Hint: throttle by fewer keys, or raise --max-state-memory",
                                            account_.limit(rows.position(i), context) / 1'000'000));
      keys_.erase(keys_.oldest(Queue::idle));
    }
  }

  std::shared_ptr<const ThrottlePlan> plan_;
  state::KeyedStore<State> keys_;  // by the time of passing; idle keys that do not expire have a queue of their own
  BudgetAccount account_;
  BudgetWarning warning_{account_,
                         ".throttle stores all throttled keys, and up to 100,000 idle ones, regardless of the budget. "
                         "Hint: throttle by fewer keys"};
};

class ThrottleSpec final : public OperatorSpec {
 public:
  explicit ThrottleSpec(ThrottlePlan plan) : plan_(std::make_shared<const ThrottlePlan>(std::move(plan))) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Throttle>(plan_); }
  [[nodiscard]] std::string describe() const override { return plan_->description; }
  void collect_fields(FieldUse& use) const override {
    for (const ExpressionPtr& key : plan_->keys) key->collect_fields(use);
  }
  [[nodiscard]] std::vector<std::string> fields_added() const override { return {std::string(suppressed_field)}; }
  [[nodiscard]] OperatorFlags flags() const override { return {.needs_order = true}; }
  [[nodiscard]] OperatorSpecPtr partitioned(const PartitionKey& partition) const override {
    ThrottlePlan plan = *plan_;
    if (plan.partition) plan.keys.erase(plan.keys.begin());
    if (const InheritedKey* const inherited = InheritedKey::of(*partition.key);
        inherited != nullptr && !plan.keys.empty()) {
      if (inherited->origin().is_of_pattern) return nullptr;
      // The same key twice has the same effect as once, and keeps its saved state.
      plan.overrides_key = inherited->origin().is_hidden || inherited->text() != plan.keys.front()->text();
      if (plan.overrides_key) return std::make_shared<ThrottleSpec>(std::move(plan));
    }
    plan.partition = partition.key;
    plan.keys.insert(plan.keys.begin(), partition.key);
    return std::make_shared<ThrottleSpec>(std::move(plan));
  }
  [[nodiscard]] OperatorSpecPtr in_event_time(const EventTimeSettings& settings) const override {
    ThrottlePlan plan = *plan_;
    plan.expires_keys = settings.allowed_lateness == 0;
    return std::make_shared<ThrottleSpec>(std::move(plan));
  }
  /// With another time it goes on from the keys that it knows.
  [[nodiscard]] std::string state_key() const override {
    std::string keys;
    for (const ExpressionPtr& key : plan_->keys)
      keys += fmt::format("{}{}", keys.empty() ? " per " : ", ", key_state_text(*key));
    if (plan_->overrides_key) keys += overridden_key_mark;
    return "throttle" + keys;
  }
  [[nodiscard]] std::string state_bound() const override {
    return plan_->keys.empty() ? std::string("1 counter") : "the throttled keys, and idle keys up to the memory budget";
  }
  [[nodiscard]] std::size_t budget_shares() const override { return plan_->keys.empty() ? 0 : 1; }
  [[nodiscard]] StateScope state_scope() const override {
    if (plan_->keys.empty()) return {.hint = "throttle each key separately with `per:`"};
    return {.rows = StateScope::Rows::of_one_key,
            .key = plan_->keys.front(),
            .keys = plan_->keys,
            .keeps_lists = true,
            .cross_key = plan_->expires_keys ? StateScope::CrossKey::expiry : StateScope::CrossKey::none};
  }

 private:
  std::shared_ptr<const ThrottlePlan> plan_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) {
  ThrottlePlan plan;
  plan.time = call.find("time")->constant.as_duration();
  plan.description = fmt::format("throttle({}", call.find("time")->expression->text());
  if (const BoundArgument* per = call.find("per")) {
    plan.keys.push_back(per->expression);
    plan.description += fmt::format(", per: {}", per->expression->text());
  }
  plan.description += ")";
  return std::make_shared<ThrottleSpec>(std::move(plan));
}

}  // namespace

OperatorDescriptor throttle_operator() {
  return {
      .name = "throttle",
      .topic = OperatorTopic::choose_events,
      .parameters = {{.name = "time",
                      .kind = ParameterKind::duration,
                      .summary = "How long to suppress events after one has passed."},
                     {.name = "per",
                      .kind = ParameterKind::expression,
                      .required = false,
                      .named = true,
                      .summary = "Throttles separately for each value of this expression."}},
      .summary = "Passes an event, then suppresses further events for a period.",
      .details =
          "If events were suppressed, the next event that passes has their count in the field `_suppressed`. The "
          "period is measured in "
          "event time. Under `.partition_by`, each key is throttled separately. After a pattern, a window or another "
          "operator that has used the key, `per:` replaces it; otherwise both apply.",
      .example =
          "stream Hot = Reading .where(celsius > 90) .throttle(10m, per: unit)"
          " .emit(unit: unit, more: coalesce(_suppressed, 0))",
      .example_input = R"(
          @0s Reading {unit: "P1", celsius: 93}
          @5m Reading {unit: "P1", celsius: 95}
          @12m Reading {unit: "P1", celsius: 94}
      )",
      .traits = {.stateful = true, .before_arrow = BeforeArrow::applies_to_first_step},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
