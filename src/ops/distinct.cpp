// .distinct(), .distinct(e), .distinct(e, per: k): pass an event unless its key was seen before. At the memory budget or at
// `max_keys`, the least recently seen key is evicted, which is counted and reported.
#include "catalog/key_use.h"
#include "ops/rows/budget_warning.h"
#include "ops/rows/explicit_cap.h"
#include "ops/rows/foreign_times.h"
#include "ops/rows/key_budget.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/row_time_operator.h"
#include "state/keyed_store.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

/// Each row as an array of its fields' names and values, in its order: the key of `.distinct()`.
data::ColumnPtr whole_rows(const data::Rows& rows) {
  auto column = std::make_shared<data::Column>();
  column->kind = data::ColumnKind::dynamic;
  column->rows = static_cast<std::uint32_t>(rows.size());
  const data::Batch& batch = *rows.batch;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    data::Array fields;
    batch.for_each_field(rows.row(i), [&](std::size_t c) {
      fields.push_back(data::Value::text(batch.schema->name(c)));
      fields.push_back(batch.columns[c]->value(rows.row(i)));
    });
    column->values.push_back(data::Value::array(std::move(fields)));
  }
  return column;
}

class Distinct final : public RowTimeOperator {
 public:
  /// No key: the whole row. No per: one memory for all. `within`: how long a key is remembered after it was seen last, ns; none: until it is evicted.
  Distinct(ExpressionPtr key, ExpressionPtr per, std::optional<std::uint64_t> within,
           std::optional<std::uint64_t> keys_max)
      : key_(std::move(key)),
        per_(std::move(per)),
        within_(within),
        keys_max_(keys_max),
        keys_(per_ ? 2 : 1, within ? 1 : 0) {}

  void advance(TimeSteps, const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    if (!rows.empty()) return process(rows, context, out);
    for (const std::int64_t time : other_shards_times(rows, context)) observe({time});
  }

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    process_at(rows, {}, EventTime::max(), context, out);
  }

  /// `now` is empty unless the input is delayed: then a row does not expire keys that an older result may still need.
  void process_at(const data::Rows& rows, std::span<std::int64_t> now, EventTime, OperatorContext& context,
                  Emitter& out) override {
    if (rows.empty()) return;
    std::vector<data::ColumnPtr> columns;
    if (per_) columns = evaluate_keys({&per_, 1}, rows, context);
    columns.push_back(key_ ? evaluate_keys({&key_, 1}, rows, context).front() : whole_rows(rows));
    const data::Buffer<std::uint64_t> hashes = keys_.hashes(columns, rows.size());
    const std::vector<std::int64_t> foreign = other_shards_times(rows, context);
    data::Bitmap keep(rows.size(), false);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (!foreign.empty()) observe({foreign[i]});
      const bool counts = within_ && !context.epoch.is_outlier(rows.position(i), rows.time(i));
      if (counts) observe(now.empty() ? rows.time(i) : std::min(rows.time(i), EventTime{now[i]}));
      const state::StoredKeys::Found found = keys_.find_or_add(columns, i, hashes[i]);
      keys_.touch(found.id);
      if (within_) {
        KeyTimes& times = keys_[found.id];
        if (found.added || is_over(times.seen, rows.time(i))) keep.set(i);
        times = {.seen = found.added ? rows.time(i) : std::max(times.seen, rows.time(i)), .touched = clock_};
        if (counts && !now.empty()) times.touched = std::max(clock_, times.seen);
      } else if (found.added) {
        keep.set(i);
      }
      if (found.added) evict(rows, i, context);
    }
    if (!foreign.empty()) observe({foreign.back()});
    if (within_) warning_.measure(*this, keys_.size(), rows, context);
    data::Rows kept = rows.where(keep);
    if (!kept.empty()) out.emit(std::move(kept));
  }

  void add_accounts(std::vector<BudgetAccount*>& to) override { to.push_back(&account_); }
  [[nodiscard]] StateUsage usage() const override {
    return {.keys = keys_.size(), .rows = 0, .bytes = keys_.resident_bytes()};
  }
  void save(state::SnapshotWriter& to) const override {
    // Without timestamps, the rank from the newest key approximates the order of use across shards.
    auto rank = -static_cast<std::int64_t>(keys_.size());
    keys_.save(
        to, [&](std::uint32_t id) { return state::MergeOrder{within_ ? keys_[id].touched.ns : 0, rank++}; },
        [&](std::uint32_t id) {
          if (!within_) return;
          to.put(keys_[id].seen);
          to.put(keys_[id].touched);
        });
    if (within_) state::put_max(to, clock_.ns);
    account_.save(to);
  }
  Result<void> load(state::SnapshotReader& from) override {
    clock_ = EventTime::min();
    VARPULIS_CHECK(keys_.load(from, [&](std::uint32_t id) {
      keys_.touch(id);
      return within_ ? load_times(keys_[id], from) : Result<void>();
    }));
    if (within_ && from.version() > 1) VARPULIS_CHECK(from.get(clock_));
    return account_.load(from, budgeted_bytes());
  }

 private:
  struct KeyTimes {
    EventTime seen;  // the latest timestamp of the key
    EventTime
        touched;  // `clock_` at its last row; ascends in the order of use, so expiry does not depend on other keys' state
  };

  Result<void> load_times(KeyTimes& times, state::SnapshotReader& from) {
    VARPULIS_CHECK(from.get(times.seen));
    if (from.version() > 1) return from.get(times.touched);
    // In version 1, a key expired only after all keys before it.
    clock_ = std::max(clock_, times.seen);
    times.touched = clock_;
    return {};
  }
  [[nodiscard]] std::vector<std::int64_t> other_shards_times(const data::Rows& rows,
                                                             const OperatorContext& context) const {
    if (!within_) return {};
    return latest_foreign_times(rows.size(), [&](std::size_t i) { return rows.position(i); }, context);
  }
  [[nodiscard]] std::uint64_t budgeted_bytes() const { return within_ ? 0 : keys_.budgeted_bytes(); }
  /// With `within:` the time bounds the keys, so only `max_keys` evicts.
  void evict(const data::Rows& rows, std::size_t i, OperatorContext& context) {
    const auto is_capped = [this] { return keys_max_ && keys_.size() > *keys_max_; };
    while (is_capped() || (!within_ && exceeds_budget(keys_, account_, rows.position(i), context))) {
      if (!std::exchange(has_evicted_, true)) {
        const std::string limit = is_capped() ? fmt::format("`max_keys: {}`", *keys_max_)
                                              : fmt::format("its memory budget of {} MB",
                                                            account_.limit(rows.position(i), context) / 1'000'000);
        context.effects.warn_once(
            rows, i, "distinct forgets",
            fmt::format(
                ".distinct reached {} and evicts the least recently seen keys, which can then pass again. Hint: "
                "raise the limit, or expire keys with `within:`",
                limit));
      }
      keys_.erase(keys_.oldest());
      context.effects.count(Counter::forgotten_key);
    }
    account_.record(budgeted_bytes(), rows.position(i), context);
    warning_.check(budgeted_bytes(), rows, i, context);
  }
  /// Whether a key that was seen last at `seen` is forgotten.
  [[nodiscard]] bool is_over(EventTime seen, EventTime now) const {
    return now >= seen && static_cast<std::uint64_t>(now.ns) - static_cast<std::uint64_t>(seen.ns) >= *within_;
  }
  /// Takes the timestamp of a row of any shard.
  void observe(EventTime now) {
    clock_ = std::max(clock_, now);
    while (keys_.oldest() != state::StoredKeys::none && is_over(keys_[keys_.oldest()].touched, now))
      keys_.erase(keys_.oldest());
  }

  ExpressionPtr key_, per_;
  std::optional<std::uint64_t> within_, keys_max_;
  BudgetAccount account_;
  BudgetWarning warning_{
      account_, within_ ? ".distinct stores all keys of its `within:` period. Hint: shorten it, set `max_keys:`"
                        : ".distinct stores up to 100,000 keys regardless of the budget. Hint: set `max_keys:`"};
  bool has_evicted_ = false;
  state::KeyedStore<KeyTimes> keys_;    // without `within_`, a key has no state
  EventTime clock_ = EventTime::min();  // the latest timestamp of all rows so far
};

class DistinctSpec final : public OperatorSpec, public catalog::UsesKeys {
 public:
  /// `within`: a constant duration.
  DistinctSpec(ExpressionPtr key, ExpressionPtr per, ExpressionPtr within, std::optional<std::uint64_t> keys_max,
               bool has_delayed_input = false)
      : key_(std::move(key)),
        per_(std::move(per)),
        within_(std::move(within)),
        keys_max_(keys_max),
        has_delayed_input_(has_delayed_input) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    return std::make_unique<Distinct>(
        key_, per_, within_ ? std::optional(within_->constant()->as_duration()) : std::nullopt, keys_max_);
  }
  [[nodiscard]] std::string describe() const override {
    std::vector<std::string> arguments;
    if (key_) arguments.push_back(key_->text());
    if (per_) arguments.push_back("per: " + per_->text());
    if (within_) arguments.push_back("within: " + within_->text());
    if (keys_max_) arguments.push_back(fmt::format("max_keys: {}", *keys_max_));
    return fmt::format("distinct({})", fmt::join(arguments, ", "));
  }
  void collect_fields(FieldUse& use) const override {
    key_ ? key_->collect_fields(use) : static_cast<void>(use.everything = true);
    if (per_) per_->collect_fields(use);
  }
  [[nodiscard]] OperatorFlags flags() const override { return {.needs_time = has_delayed_input_, .needs_order = true}; }
  [[nodiscard]] OperatorSpecPtr in_chain(const ChainPlace& place) const override {
    if (!within_ || !place.has_delayed_input) return nullptr;
    return std::make_shared<DistinctSpec>(key_, per_, within_, keys_max_, true);
  }
  /// With another time it goes on from the keys that it knows.
  [[nodiscard]] std::string state_key() const override {
    return fmt::format("distinct({}{}){}", key_ ? key_->text() : "", per_ ? " per " + per_->text() : "", within_ ? " for a time" : "");
  }
  [[nodiscard]] std::string state_bound() const override {
    if (keys_max_) return fmt::format("at most {} keys", *keys_max_);
    return within_ ? fmt::format("the keys of the last {}", within_->text())
                   : std::string("all keys, up to the memory budget");
  }
  [[nodiscard]] std::size_t budget_shares() const override { return within_ == nullptr ? 1 : 0; }
  [[nodiscard]] catalog::KeyUse key_use() const override { return {.keys = {per_, key_}}; }
  [[nodiscard]] StateScope state_scope() const override {
    if (keys_max_) return {.hint = "remove `max_keys`, which limits all keys together"};
    if (!key_ && !per_) return {.hint = "name the key fields, or add `per:`"};
    StateScope scope{
        .rows = StateScope::Rows::of_one_key,
        .keys = {per_, key_},
        .keeps_lists = true,
        .cross_key = within_ ? StateScope::CrossKey::expiry : StateScope::CrossKey::none,
        .reads_foreign_rows = within_ != nullptr,
        .hint =
            "make `.distinct` the first operator of a stream that follows no window or timeout, or use `.watermark` "
            "without `.allowed_lateness` before any window, or move the operator to a separate program"};
    std::erase(scope.keys, nullptr);
    return scope;
  }
  [[nodiscard]] data::Rows rows_for_other_shards(const data::Rows& rows) const override { return rows; }
  [[nodiscard]] std::uint32_t state_version() const override { return within_ ? 2 : 1; }

 private:
  ExpressionPtr key_, per_, within_;
  std::optional<std::uint64_t> keys_max_;
  bool has_delayed_input_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  const BoundArgument* key = call.find("key");
  const BoundArgument* per = call.find("per");
  const BoundArgument* within = call.find("within");
  return std::make_shared<DistinctSpec>(
      key == nullptr ? nullptr : key->expression, per == nullptr ? nullptr : per->expression,
      within == nullptr ? nullptr : within->expression, explicit_cap(call, "max_keys", diagnostics));
}

}  // namespace

OperatorDescriptor distinct_operator() {
  return {
      .name = "distinct",
      .topic = OperatorTopic::choose_events,
      .parameters = {{.name = "key",
                      .kind = ParameterKind::expression,
                      .required = false,
                      .summary = "The deduplication key. Put several keys in brackets: `[user, country]`. Default: the "
                                 "whole event, including "
                                 "field order."},
                     {.name = "per",
                      .kind = ParameterKind::expression,
                      .required = false,
                      .named = true,
                      .summary = "Deduplicates separately for each value of this expression."},
                     {.name = "within",
                      .kind = ParameterKind::duration,
                      .required = false,
                      .named = true,
                      .summary = "How long a key is retained after it was last seen. Default: indefinitely."},
                     {.name = "max_keys",
                      .kind = ParameterKind::integer,
                      .required = false,
                      .named = true,
                      .summary = "The maximum number of keys to store. Default: as many as the memory budget allows."}},
      .summary = "Passes an event only if its key was not seen before.",
      .details =
          "Keys are compared with `==`: 1 and 1.0 are the same key, 1 and \"1\" are not. Events with a missing key "
          "form one group, and events "
          "with a null key another. At `max_keys` or the memory budget, the least recently seen key is evicted and "
          "counted. With `within:` the "
          "budget does not apply.",
      .example = "stream Seen = Login .distinct(user) .emit(user: user)",
      .example_input = R"(
          @0s Login {user: "ann"}
          @1m Login {user: "bob"}
          @2m Login {user: "ann"}
      )",
      .traits = {.stateful = true, .before_arrow = BeforeArrow::applies_to_first_step},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
