// .order_by(e [desc], ...): sorts each current list. Stateless; the list is all that it looks at.
#include <numeric>

#include "catalog/missing_history.h"
#include "catalog/row_limit.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/sort_order.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct SortKey {
  ExpressionPtr expression;
  bool descending = false;
  std::string direction;  // as it is written: " desc", ", desc"
};

class OrderBy final : public Operator {
 public:
  explicit OrderBy(std::shared_ptr<const std::vector<SortKey>> keys) : keys_(std::move(keys)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    lists_.clear();
    for_each_list(rows, [&](std::size_t begin, std::size_t end) {
      if (end - begin > 1) lists_.emplace_back(static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end));
    });
    if (lists_.empty()) return out.emit(rows);
    data::Buffer<std::uint32_t> order;
    order.resize(rows.size());
    std::iota(order.begin(), order.end(), 0U);
    // One stable sort per key, the least important first, amounts to one sort by all of them.
    for (auto key = keys_->rbegin(); key != keys_->rend(); ++key) {
      const data::ColumnPtr column = evaluate_sort_key(*key->expression, rows, context);
      for (const auto& [begin, end] : lists_) sort(*column, key->descending, std::span(order.data() + begin, end - begin));
    }
    if (std::ranges::is_sorted(order)) return out.emit(rows);
    for (std::uint32_t& i : order) i = rows.row(i);
    data::Rows sorted = rows;
    sorted.selection = data::Selection::of(std::move(order));
    out.emit(compact(sorted));  // others rely on selections that ascend
  }

 private:
  /// Sorts the rows of each class over the places that rows of that class hold; the others stay where they are.
  void sort(const data::Column& column, bool descending, std::span<std::uint32_t> order) {
    for (std::size_t c = 0; c < ordered_classes; ++c) {
      places_[c].clear();
      members_[c].clear();
    }
    for (std::uint32_t place = 0; place < order.size(); ++place) {
      const OrderClass of = order_class(column, order[place]);
      if (of == OrderClass::unordered) continue;
      places_[static_cast<std::size_t>(of)].push_back(place);
      members_[static_cast<std::size_t>(of)].push_back(order[place]);
    }
    const SortsBefore before(column);
    for (std::size_t c = 0; c < ordered_classes; ++c) {
      std::vector<std::uint32_t>& members = members_[c];
      if (descending) std::stable_sort(members.begin(), members.end(), [&](auto a, auto b) { return before(b, a); });
      else std::stable_sort(members.begin(), members.end(), before);
      for (std::size_t i = 0; i < members.size(); ++i) order[places_[c][i]] = members[i];
    }
  }

  std::shared_ptr<const std::vector<SortKey>> keys_;
  // Reused from call to call.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> lists_;
  std::array<std::vector<std::uint32_t>, ordered_classes> places_, members_;
};

class OrderBySpec final : public RowLimitSpec, public catalog::UsesHistory {
 public:
  explicit OrderBySpec(std::vector<SortKey> keys) : keys_(std::make_shared<const std::vector<SortKey>>(std::move(keys))) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<OrderBy>(keys_); }
  [[nodiscard]] std::string describe() const override {
    std::vector<std::string> texts;
    for (const SortKey& key : *keys_) texts.push_back(key.expression->text() + key.direction);
    return fmt::format("order_by({})", fmt::join(texts, ", "));
  }
  void collect_fields(FieldUse& use) const override {
    for (const SortKey& key : *keys_) key.expression->collect_fields(use);
  }
  [[nodiscard]] std::optional<RowLimit> input_limit(const std::optional<RowLimit>& of_output) const override {
    // With several keys, the position of a row that lacks one depends on every other row.
    if (!of_output || !of_output->keys.empty() || keys_->size() != 1) return std::nullopt;
    const RowLimit::Key key{.field = field_named_by(*keys_->front().expression),
                            .descending = keys_->front().descending};
    if (key.field.empty()) return std::nullopt;
    return RowLimit{.rows = of_output->rows, .keys = {key}};
  }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return {.selects = true}; }

 private:
  std::shared_ptr<const std::vector<SortKey>> keys_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) {
  std::vector<SortKey> keys;
  for (const BoundArgument& argument : call.arguments) {
    // Plans keep the spelling: their text tells whether a checkpoint is of the same program.
    keys.push_back({.expression = argument.expression,
                    .descending = argument.descending,
                    .direction = !argument.names.empty() ? ", " + argument.names.front() : argument.descending ? " desc" : ""});
  }
  return std::make_shared<OrderBySpec>(std::move(keys));
}

}  // namespace

OperatorDescriptor order_by_operator() {
  return {
      .name = "order_by",
      .topic = OperatorTopic::windows,
      .parameters = {{.name = "keys",
                      .kind = ParameterKind::expression,
                      .repeated = true,
                      .summary = "The sort keys, most significant first. `desc` after a key, with or without a comma, "
                                 "reverses its order."}},
      .summary = "Sorts the current list of events.",
      .details =
          "The list is the latest output of `.window` or `.process`; a single event is a list of one. Numbers and "
          "amounts sort by value, "
          "strings by bytes, and timestamps and durations by time. The sort is stable. Events whose key is not "
          "comparable (missing, null, "
          "booleans, NaN, arrays, maps) stay at their positions. If keys have different types, each type is sorted "
          "within the positions "
          "that it occupies.",
      .example =
          "stream Ranked = Order .window(5m) .order_by(amount desc, customer)"
          " .emit(customer: customer, amount: amount)",
      .example_input = R"(
          @0s Order {customer: "bob", amount: 20}
          @1m Order {customer: "ann", amount: 50}
          @2m Order {customer: "ada", amount: 20}
      )",
      .traits = {.before_arrow = BeforeArrow::refused},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
