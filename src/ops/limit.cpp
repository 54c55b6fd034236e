// .limit(n, per: e), .first(): pass the first n rows of all, or of each key. Stateful, order-preserving.
#include "catalog/row_limit.h"
#include "data/text.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/key_evaluation.h"
#include "state/keyed_store.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class Limit final : public Operator {
 public:
  explicit Limit(std::uint64_t rows_max) : rows_max_(rows_max) {}
  void process(const data::Rows& rows, OperatorContext&, Emitter& out) override {
    if (passed_ >= rows_max_) return;
    const std::size_t passing = std::min<std::uint64_t>(rows_max_ - passed_, rows.size());
    passed_ += passing;
    if (passing > 0) out.emit(rows.slice(0, passing));
  }
  [[nodiscard]] StateUsage usage() const override { return {.keys = 0, .rows = 0, .bytes = sizeof(passed_)}; }
  void save(state::SnapshotWriter& to) const override { to.put(passed_); }
  /// Version 1 holds how many are left of the greatest number.
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(from.get(passed_));
    if (from.version() == 1) passed_ = rows_max_ - std::min(passed_, rows_max_);
    return {};
  }

 private:
  std::uint64_t rows_max_;
  std::uint64_t passed_ = 0;
};

class LimitPerKey final : public Operator {
 public:
  LimitPerKey(std::uint64_t rows_max, ExpressionPtr per) : rows_max_(rows_max), per_(std::move(per)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    const std::vector<data::ColumnPtr> columns = evaluate_keys({&per_, 1}, rows, context);
    const data::Buffer<std::uint32_t> ids = passed_.find_or_add(columns, rows.size());
    data::Bitmap keep(rows.size(), false);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (passed_[ids[i]] >= rows_max_) continue;
      ++passed_[ids[i]];
      keep.set(i);
    }
    data::Rows kept = rows.where(keep);
    if (!kept.empty()) out.emit(std::move(kept));
  }

  [[nodiscard]] StateUsage usage() const override {
    return {.keys = passed_.size(), .rows = 0, .bytes = passed_.resident_bytes()};
  }
  void save(state::SnapshotWriter& to) const override {
    passed_.save(to, [&](std::uint32_t id) { to.put(passed_[id]); });
  }
  Result<void> load(state::SnapshotReader& from) override {
    return passed_.load(from, [&](std::uint32_t id) { return from.get(passed_[id]); });
  }

 private:
  std::uint64_t rows_max_;
  ExpressionPtr per_;
  state::KeyedStore<std::uint64_t> passed_;
};

/// Behind `.order_by` on the rows of a window: the first rows of each list, or those of each key in it.
class LimitOfWindow final : public Operator {
 public:
  LimitOfWindow(std::uint64_t rows_max, ExpressionPtr per) : rows_max_(rows_max), per_(std::move(per)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    std::vector<data::ColumnPtr> columns;
    data::Buffer<std::uint64_t> hashes;
    if (per_) {
      columns = evaluate_keys({&per_, 1}, rows, context);
      hashes = data::KeyTable(1).hashes(columns, rows.size());
    }
    data::Bitmap keep(rows.size(), false);
    for_each_list(rows, [&](std::size_t begin, std::size_t end) {
      if (!per_) {
        for (std::size_t i = begin; i < std::min<std::uint64_t>(end, begin + rows_max_); ++i) keep.set(i);
        return;
      }
      data::KeyTable keys{1};
      std::vector<std::uint64_t> passed;
      for (std::size_t i = begin; i < end; ++i) {
        const std::uint32_t id = keys.find_or_add(columns, i, hashes[i]).id;
        passed.resize(keys.id_end(), 0);
        if (passed[id] == rows_max_) continue;
        ++passed[id];
        keep.set(i);
      }
    });
    data::Rows kept = rows.where(keep);
    if (!kept.empty()) out.emit(std::move(kept));
  }
  /// It keeps nothing; in version 1 such a limit counted over all windows.
  Result<void> load(state::SnapshotReader& from) override {
    if (from.version() > 1) return {};
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    std::vector<data::Value> key(1);
    for (std::uint64_t i = 0; per_ && i < count; ++i) {
      std::uint64_t passed = 0;
      VARPULIS_CHECK(load_key(key, from));
      VARPULIS_CHECK(from.get(passed));
    }
    return {};
  }

 private:
  std::uint64_t rows_max_;
  ExpressionPtr per_;
};

class LimitSpec final : public RowLimitSpec {
 public:
  LimitSpec(std::string name, std::uint64_t rows_max, ExpressionPtr per, bool of_each_window)
      : name_(std::move(name)), rows_max_(rows_max), per_(std::move(per)), of_each_window_(of_each_window) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    if (of_each_window_) return std::make_unique<LimitOfWindow>(rows_max_, per_);
    if (per_) return std::make_unique<LimitPerKey>(rows_max_, per_);
    return std::make_unique<Limit>(rows_max_);
  }
  [[nodiscard]] std::string describe() const override {
    const std::string rows = name_ == "first" ? "" : fmt::format("{}", rows_max_);
    if (!per_) return fmt::format("{}({})", name_, rows);
    return fmt::format("{}({}{}per: {})", name_, rows, rows.empty() ? "" : ", ", per_->text());
  }
  void collect_fields(FieldUse& use) const override {
    if (per_) per_->collect_fields(use);
  }
  // Windows are in the order that `.order_by` gave them.
  [[nodiscard]] OperatorFlags flags() const override { return {.needs_order = !of_each_window_}; }
  [[nodiscard]] ExpressionPtr grows_with() const override { return of_each_window_ ? nullptr : per_; }
  [[nodiscard]] std::uint32_t state_version() const override { return 2; }
  /// Another number goes on from those that have passed.
  [[nodiscard]] std::string state_key() const override {
    return fmt::format("limit{}{}", per_ ? " per " + per_->text() : "", of_each_window_ ? " of each window" : "");
  }
  [[nodiscard]] std::string state_bound() const override {
    if (of_each_window_) return "none";
    return per_ ? fmt::format("1 counter per value of {}", per_->text()) : "1 counter";
  }
  [[nodiscard]] std::optional<RowLimit> input_limit(const std::optional<RowLimit>&) const override {
    if (!of_each_window_ || per_) return std::nullopt;
    return RowLimit{.rows = rows_max_, .keys = {}};
  }
  [[nodiscard]] StateScope state_scope() const override {
    if (of_each_window_) return StateScope::nothing();
    if (!per_) return {.hint = "limit each key separately with `.limit(n, per: key)`"};
    return {.rows = StateScope::Rows::of_one_key, .key = per_, .keys = {per_}, .keeps_lists = true};
  }

 private:
  std::string name_;
  std::uint64_t rows_max_;
  ExpressionPtr per_;
  bool of_each_window_;
};

ExpressionPtr per_of(const BoundCall& call) {
  const BoundArgument* per = call.find("per");
  return per == nullptr ? nullptr : per->expression;
}

OperatorSpecPtr bind_limit(const BoundCall& call, Diagnostics& diagnostics) {
  const BoundArgument* rows = call.find("rows");
  if (rows == nullptr || rows->constant.kind() != data::Kind::integer || rows->constant.as_integer() < 0) {
    const SourceSpan at = rows == nullptr ? call.at : rows->at;
    const std::string found = rows == nullptr ? "nothing" : data::display(rows->constant);
    diagnostics.error("E154", at, fmt::format("limit() needs a row count of 0 or more, found {}", found)).help =
        "specify the number of rows to pass, as in `.limit(10)`";
    return nullptr;
  }
  return std::make_shared<LimitSpec>(call.name, static_cast<std::uint64_t>(rows->constant.as_integer()), per_of(call),
                                     call.find("of_each_window") != nullptr);
}

OperatorSpecPtr bind_first(const BoundCall& call, Diagnostics&) {
  return std::make_shared<LimitSpec>(call.name, 1, per_of(call), call.find("of_each_window") != nullptr);
}

constexpr Parameter per_parameter = {.name = "per",
                                     .kind = ParameterKind::expression,
                                     .required = false,
                                     .named = true,
                                     .summary = "Counts separately for each value of this expression."};

}  // namespace

OperatorDescriptor limit_operator() {
  return {
      .name = "limit",
      .topic = OperatorTopic::choose_events,
      .parameters = {{.name = "rows",
                      .kind = ParameterKind::integer,
                      .summary = "The number of events to pass; 0 blocks all events."},
                     per_parameter},
      .summary =
          "Passes the first n events in the pipeline's lifetime or, directly after `.window(...) .order_by(...)`, in "
          "each window.",
      .details =
          "`.window(1m) .order_by(ms desc) .limit(3)` passes the three slowest events of every minute, per key under "
          "`.partition_by`. In "
          "any other position, the count is stored in checkpoints and is global, even under `.partition_by`; use "
          "`per:` to count per key. "
          "Events without a key count as one group.",
      .example = "stream Top = Tick .limit(2) .emit(symbol: symbol, price: price)",
      .example_input = R"(
          @0s Tick {symbol: "A", price: 10}
          @1m Tick {symbol: "B", price: 20}
          @2m Tick {symbol: "A", price: 11}
      )",
      .traits = {.stateful = true, .before_arrow = BeforeArrow::applies_to_first_step},
      .bind = &bind_limit,
  };
}

OperatorDescriptor first_operator() {
  return {
      .name = "first",
      .topic = OperatorTopic::choose_events,
      .parameters = {per_parameter},
      .summary = "Passes the first event only; the same as `.limit(1)`.",
      .details = "Directly after `.fork(...)`, passes the results of the first branch that produced any.",
      .example = "stream Opening = Tick .first(per: symbol) .emit(symbol: symbol, price: price)",
      .example_input = R"(
          @0s Tick {symbol: "A", price: 10}
          @1m Tick {symbol: "B", price: 20}
          @2m Tick {symbol: "A", price: 11}
      )",
      .traits = {.stateful = true, .before_arrow = BeforeArrow::applies_to_first_step},
      .bind = &bind_first,
  };
}

}  // namespace varpulis::ops
