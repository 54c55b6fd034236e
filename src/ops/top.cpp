// .top(n, by: e [desc], ...): the first n rows of each current list, in the order of the keys. Stateless: a window whose keys it ranks emits the
// results of all of them as one list (ops/event_time/event_time_window.h).
#include <algorithm>
#include <numeric>

#include "catalog/missing_history.h"
#include "catalog/row_limit.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/sort_order.h"

namespace varpulis::ops {

using catalog::BoundArgument;
using catalog::BoundCall;
using catalog::Emitter;
using catalog::ExpressionPtr;
using catalog::FieldUse;
using catalog::Operator;
using catalog::OperatorContext;
using catalog::OperatorDescriptor;
using catalog::OperatorSpecPtr;
using catalog::OperatorTopic;
using catalog::ParameterKind;
using catalog::RowLimit;
using catalog::StateScope;

namespace {

struct TopPlan {
  struct Key {
    ExpressionPtr expression;
    bool descending = false;
  };
  std::uint64_t rows_max = 0;
  std::vector<Key> keys;
};

class Top final : public Operator {
 public:
  explicit Top(std::shared_ptr<const TopPlan> plan) : plan_(std::move(plan)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    std::vector<data::ColumnPtr> columns;
    columns.reserve(plan_->keys.size());
    for (const TopPlan::Key& key : plan_->keys) columns.push_back(evaluate_sort_key(*key.expression, rows, context));
    data::Buffer<std::uint32_t> ranked;
    for_each_list(rows, [&](std::size_t begin, std::size_t end) {
      candidates_.resize(end - begin);
      std::iota(candidates_.begin(), candidates_.end(), static_cast<std::uint32_t>(begin));
      const auto last = candidates_.begin() +
                        static_cast<std::ptrdiff_t>(std::min<std::uint64_t>(plan_->rows_max, candidates_.size()));
      std::partial_sort(candidates_.begin(), last, candidates_.end(),
                        [&](std::uint32_t a, std::uint32_t b) { return ranks_before(columns, a, b); });
      for (auto each = candidates_.begin(); each != last; ++each) ranked.push_back(rows.row(*each));
    });
    data::Rows top = rows;
    top.selection = data::Selection::of(std::move(ranked));
    out.emit(compact(top));  // later operators rely on ascending selections
  }

 private:
  /// A total order: values that cannot be compared rank last in either direction, and ties keep the order of the list.
  [[nodiscard]] bool ranks_before(const std::vector<data::ColumnPtr>& columns, std::uint32_t a, std::uint32_t b) const {
    for (std::size_t k = 0; k < columns.size(); ++k) {
      const OrderClass of_a = order_class(*columns[k], a);
      const OrderClass of_b = order_class(*columns[k], b);
      if (of_a != of_b) return of_a < of_b;
      if (of_a == OrderClass::unordered) continue;
      const SortsBefore less(*columns[k]);
      if (less(a, b)) return !plan_->keys[k].descending;
      if (less(b, a)) return plan_->keys[k].descending;
    }
    return a < b;
  }

  std::shared_ptr<const TopPlan> plan_;
  std::vector<std::uint32_t> candidates_;  // of one list; kept for its memory
};

class TopSpec final : public catalog::RowLimitSpec, public catalog::UsesHistory {
 public:
  explicit TopSpec(TopPlan plan) : plan_(std::make_shared<const TopPlan>(std::move(plan))) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Top>(plan_); }
  [[nodiscard]] std::string describe() const override {
    std::vector<std::string> texts;
    texts.reserve(plan_->keys.size());
    for (const TopPlan::Key& key : plan_->keys)
      texts.push_back(key.expression->text() + (key.descending ? " desc" : ""));
    return fmt::format("top({}, by: {})", plan_->rows_max, fmt::join(texts, ", "));
  }
  void collect_fields(FieldUse& use) const override {
    for (const TopPlan::Key& key : plan_->keys) key.expression->collect_fields(use);
  }
  [[nodiscard]] std::optional<RowLimit> input_limit(const std::optional<RowLimit>&) const override {
    RowLimit limit{.rows = plan_->rows_max, .keys = {}};
    for (const TopPlan::Key& key : plan_->keys) {
      limit.keys.push_back({.field = catalog::field_named_by(*key.expression), .descending = key.descending});
      if (limit.keys.back().field.empty()) return std::nullopt;
    }
    return limit;
  }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return {.selects = true}; }

 private:
  std::shared_ptr<const TopPlan> plan_;
};

OperatorSpecPtr bind_top(const BoundCall& call, Diagnostics& diagnostics) {
  const BoundArgument& rows = *call.find("rows");
  if (rows.constant.as_integer() < 1) {
    diagnostics
        .error("E154", rows.at,
               fmt::format("`.top` needs a row count of 1 or more, found {}", rows.constant.as_integer()))
        .help = "specify the number of rows per window, as in `.top(3, by: n desc)`";
    return nullptr;
  }
  TopPlan plan{.rows_max = static_cast<std::uint64_t>(rows.constant.as_integer()), .keys = {}};
  for (const BoundArgument& argument : call.arguments) {
    if (argument.name == "by")
      plan.keys.push_back({.expression = argument.expression, .descending = argument.descending});
  }
  return std::make_shared<TopSpec>(std::move(plan));
}

}  // namespace

OperatorDescriptor top_operator() {
  return {
      .name = "top",
      .topic = OperatorTopic::windows,
      .parameters =
          {{.name = "rows", .kind = ParameterKind::integer, .summary = "The number of rows to pass per window."},
           {.name = "by",
            .kind = ParameterKind::expression,
            .repeated = true,
            .summary =
                "The sort keys, most significant first. The order is ascending; `desc` after a key reverses it."}},
      .summary =
          "Passes the first n rows of each window in sort order; after `.aggregate`, it ranks the results of all keys.",
      .details =
          "After `.partition_by(k) .window(...) .aggregate(...)` the window must be aligned, tumbling or sliding, so "
          "that all keys share it. "
          "Without `.aggregate` it ranks the events of each window, separately for each key. Rows whose sort key is "
          "missing, null or "
          "not comparable rank last. Tied rows keep their order: for keys, the time of their first event in the "
          "window, then the key as text.",
      .example =
          "stream Busiest = Request .partition_by(ip) .window(1m, align: true)"
          " .aggregate(n: count()) .top(2, by: n desc) .emit(ip: ip, n: n)",
      .example_input = R"(
          @1s Request {ip: "a"}
          @2s Request {ip: "b"}
          @3s Request {ip: "c"}
          @4s Request {ip: "c"}
      )",
      .traits = {.before_arrow = catalog::BeforeArrow::refused},
      .bind = &bind_top,
  };
}

}  // namespace varpulis::ops
