// ORDER BY with an optional LIMIT: keeps the first rows in a heap, and emits them at the end of the input.
// The memory budget lowers the limit permanently, so the output is always a prefix of the full result.
#include "catalog/budget_account.h"
#include "catalog/longest_wait.h"
#include "data/state_size.h"
#include "ops/event_time/released_rows.h"
#include "ops/rows/row_snapshot.h"
#include "ops/sql/sort_keys.h"

namespace varpulis::ops {
namespace {

struct SqlSortPlan {
  SortKeys keys;
  std::uint64_t limit = UINT64_MAX;
};

struct SortedRow {
  data::Array keys;
  std::uint64_t arrival = 0, bytes = 0;
  std::uint32_t id = 0;  // in the store
};

struct SortedRowOrder {
  const SqlSortPlan* plan;

  bool operator()(const SortedRow& a, const SortedRow& b) const {
    const std::weak_ordering order = plan->keys.order(a.keys, b.keys);
    return std::is_neq(order) ? std::is_lt(order) : a.arrival < b.arrival;
  }
};

class SqlSort final : public catalog::Operator {
 public:
  explicit SqlSort(std::shared_ptr<const SqlSortPlan> plan) : plan_(std::move(plan)) {}

  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter&) override {
    const std::vector<data::ColumnPtr> columns = plan_->keys.evaluate(rows, context);
    std::vector<std::uint32_t> indices, ids, dropped;
    for (std::uint32_t i = 0; i < rows.size(); ++i) {
      const std::uint64_t lost_before = lost();
      SortedRow row{.arrival = arrivals_++};
      SortKeys::read(columns, i, row.keys);
      if (heap_.size() < rows_max_ || (!heap_.empty() && order_(row, heap_.front()))) {
        row.bytes = size_of(row, rows, i);
        row.id = ids.emplace_back(store_.reserve());
        indices.push_back(i);
        push(std::move(row));
        trim(rows.position(i), context, dropped);
      }
      if (lost() > lost_before) report_loss(lost_before, rows, i, context.effects);
    }
    store_.fill(rows, indices, ids);
    store_.erase(dropped);
    store_.end();
  }

  void finish(catalog::OperatorContext& context, catalog::Emitter& out) override {
    std::ranges::sort(heap_, order_);
    const std::uint32_t position = std::max<std::uint32_t>(context.epoch.positions, 1) - 1;
    ReleasedRows released;
    for (const SortedRow& row : std::exchange(heap_, {}))
      released.push_back({.row = row.id, .position = position, .deadline = INT64_MAX, .inferred = false});
    bytes_ = arrivals_ = 0;
    if (!released.empty()) out.emit(released.gather(store_, {}, context));
  }

  [[nodiscard]] EventTime output_time_lower_bound() override {
    return heap_.empty() ? EventTime::max() : EventTime::min();
  }
  void add_accounts(std::vector<catalog::BudgetAccount*>& to) override { to.push_back(&account_); }
  [[nodiscard]] catalog::StateUsage usage() const override { return {.rows = heap_.size(), .bytes = bytes_}; }

  void save(state::SnapshotWriter& to) const override {
    for (const std::uint64_t number : {arrivals_, rows_max_, std::uint64_t{heap_.size()}}) to.put(number);
    for (const SortedRow& row : heap_) {
      for (const data::Value& key : row.keys) to.put(key);
      to.put(row.arrival);
      to.put(row.bytes);
      save_row(store_, row.id, to);
    }
    account_.save(to);
  }

  Result<void> load(state::SnapshotReader& from) override {
    heap_.clear();
    store_ = {};
    bytes_ = 0;
    std::uint64_t count = 0;
    for (std::uint64_t* number : {&arrivals_, &rows_max_, &count}) VARPULIS_CHECK(from.get(*number));
    for (std::uint64_t i = 0; i < count; ++i) {
      SortedRow row{.keys = data::Array(plan_->keys.size())};
      for (data::Value& key : row.keys) VARPULIS_CHECK(from.get(key));
      VARPULIS_CHECK(from.get(row.arrival));
      VARPULIS_CHECK(from.get(row.bytes));
      VARPULIS_TRY(row.id, load_row(store_, from));
      push(std::move(row));
    }
    return account_.load(from, bytes_);
  }

 private:
  static std::uint64_t size_of(const SortedRow& row, const data::Rows& rows, std::uint32_t i) {
    std::uint64_t bytes = 96;  // the heap entry and the identity of the event
    for (const data::Value& key : row.keys) bytes += data::state_size(key);
    rows.batch->for_each_field(
        rows.row(i), [&](std::size_t c) { bytes += data::state_size(rows.batch->columns[c]->value(rows.row(i))); });
    return bytes;
  }

  void push(SortedRow row) {
    bytes_ += row.bytes;
    heap_.push_back(std::move(row));
    std::ranges::push_heap(heap_, order_);
  }

  void trim(std::uint32_t position, const catalog::OperatorContext& context, std::vector<std::uint32_t>& dropped) {
    while (heap_.size() > rows_max_ || bytes_ > account_.limit(position, context)) {
      std::ranges::pop_heap(heap_, order_);
      bytes_ -= heap_.back().bytes;
      dropped.push_back(heap_.back().id);
      heap_.pop_back();
      rows_max_ = heap_.size();
    }
    account_.record(bytes_, position, context);
  }

  /// The rows that the result lacks because of the budget.
  [[nodiscard]] std::uint64_t lost() const { return std::min(arrivals_, plan_->limit) - heap_.size(); }

  void report_loss(std::uint64_t before, const data::Rows& rows, std::size_t i, catalog::Effects& effects) const {
    effects.count(catalog::Counter::matches_not_produced, lost() - before);
    if (before > 0) return;
    effects.warn_once(rows, i, "sort budget",
                      "ORDER BY reached its memory budget, so its last rows are dropped and counted in "
                      "`matches_not_produced`. Hint: add LIMIT, or raise --max-state-memory");
  }

  std::shared_ptr<const SqlSortPlan> plan_;
  SortedRowOrder order_{plan_.get()};
  std::vector<SortedRow> heap_;  // the last row is on top
  data::KeptEvents store_;
  catalog::BudgetAccount account_;
  std::uint64_t rows_max_ = plan_->limit, arrivals_ = 0, bytes_ = 0;
};

class SqlSortSpec final : public catalog::OperatorSpec {
 public:
  explicit SqlSortSpec(SqlSortPlan plan) : plan_(std::make_shared<const SqlSortPlan>(std::move(plan))) {}
  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override { return std::make_unique<SqlSort>(plan_); }
  [[nodiscard]] std::string describe() const override {
    std::vector<std::string> parts = plan_->keys.describe();
    if (plan_->limit != UINT64_MAX) parts.push_back(fmt::format("limit: {}", plan_->limit));
    return fmt::format("sort({})", fmt::join(parts, ", "));
  }
  void collect_fields(catalog::FieldUse& use) const override { plan_->keys.collect_fields(use); }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    return {.holds_rows = true, .longest_wait = catalog::unbounded_wait};
  }
  [[nodiscard]] std::size_t budget_shares() const override { return 1; }
  [[nodiscard]] std::string state_bound() const override {
    return plan_->limit == UINT64_MAX ? "all rows, up to the memory budget" : fmt::format("{} rows", plan_->limit);
  }

 private:
  std::shared_ptr<const SqlSortPlan> plan_;
};

catalog::OperatorSpecPtr bind_sql_sort(const catalog::BoundCall& call, Diagnostics&) {
  SqlSortPlan plan{.keys = SortKeys(call)};
  if (const catalog::BoundArgument* limit = call.find("limit"))
    plan.limit = static_cast<std::uint64_t>(limit->constant.as_integer());
  return std::make_shared<SqlSortSpec>(std::move(plan));
}

}  // namespace

catalog::OperatorDescriptor sql_sort_operator() {
  return {.name = "sql.sort",
          .parameters = SortKeys::parameters_with(
              {{.name = "limit", .kind = catalog::ParameterKind::integer, .required = false, .named = true}}),
          .traits = {.stateful = true},
          .bind = &bind_sql_sort};
}

}  // namespace varpulis::ops
