#include "sql/translate_select.h"

#include "sql/codes.h"
#include "sql/select_list.h"
#include "sql/vpl_nodes.h"
#include "sql/window_clause.h"

namespace varpulis::sql {
namespace {

/// Window functions see the groups, so the parts of expressions that have none become the columns of an inner SELECT.
class GroupColumns {
 public:
  explicit GroupColumns(SourceSpan at) : inner_{.at = at} {}

  void lift(Expression& part) {
    if (first_over(part) == nullptr) return lift_whole(part);
    for (Expression& operand : part.operands) lift(operand);
    if (!part.over) return;
    Over over = *part.over;
    for (Expression& key : over.partition_by) lift(key);
    for (SortKey& key : over.order_by) lift(key.value);
    part.over = std::make_shared<const Over>(std::move(over));
  }

  [[nodiscard]] const Query& inner() {
    if (inner_.items.empty()) inner_.items.push_back({{.text = "group 1"}, number_literal(1, inner_.at)});
    return inner_;
  }

 private:
  void lift_whole(Expression& part) {
    bool reads_group = false;
    walk(part, [&](const Expression& each) {
      reads_group = reads_group || each.kind == Expression::Kind::column || is_aggregate(each);
      return true;
    });
    if (!reads_group) return;
    const std::string text = canonical_text(part);
    auto item =
        std::ranges::find(inner_.items, text, [](const NamedExpression& each) { return canonical_text(each.value); });
    if (item == inner_.items.end())
      item =
          inner_.items.insert(item, {{.text = fmt::format("group {}", inner_.items.size() + 1), .at = part.at}, part});
    part = column_named(item->name.text, part.at);
  }

  Query inner_;
};

bool add_groups_for_window_functions(Chain& chain, const Query& query, Query& results) {
  if (std::ranges::count(results.items, Expression::Kind::star,
                         [](const NamedExpression& item) { return item.value.kind; }) > 0)
    return add_groups(chain, query, results);  // reports it
  results.order_by = expanded_sort_keys(results, chain.flow, chain.rows(), chain.diagnostics());
  if (results.qualify)
    results.qualify = with_aliases_expanded(*results.qualify, results, chain.flow, chain.rows(), chain.diagnostics());
  GroupColumns columns(query.at);
  for (NamedExpression& item : results.items) columns.lift(item.value);
  for (SortKey& key : results.order_by) columns.lift(key.value);
  if (results.qualify) columns.lift(*results.qualify);
  return add_groups(chain, query, columns.inner());
}

/// The names that the items have before they are rewritten.
void name_items(std::vector<NamedExpression>& items, const Flow& input) {
  std::size_t position = 0;
  for (NamedExpression& item : items) {
    const Expression& value = item.value;
    if (value.kind == Expression::Kind::star && !input.relation.is_open)
      position += static_cast<std::size_t>(std::ranges::count(input.relation.columns, false, &Column::is_internal));
    else ++position;
    if (!item.name.text.empty() || value.kind == Expression::Kind::star) continue;
    item.name.text =
        value.kind == Expression::Kind::column ? value.path.back().text : fmt::format("_col{}", position - 1);
  }
}

/// ORDER BY and LIMIT follow DISTINCT, so they see only the selected columns.
Query after_distinct(Query& results, const Chain& chain) {
  Query outer{.at = results.at,
              .order_by = std::exchange(results.order_by, {}),
              .order_at = results.order_at,
              .limit = std::exchange(results.limit, std::nullopt)};
  outer.items.push_back({.value = {.kind = Expression::Kind::star, .at = results.at}});
  name_items(results.items, chain.flow);
  for (SortKey& key : outer.order_by) {
    const auto item = std::ranges::find_if(
        results.items, [&](const NamedExpression& each) { return chain.rows().is_same(each.value, key.value); });
    const bool is_output_name =
        key.value.path.size() == 1 && std::ranges::any_of(results.items, [&](const NamedExpression& each) {
          return key.value.path[0].refers_to(each.name.text);
        });
    if (item != results.items.end() && !is_output_name && key.value.kind != Expression::Kind::number)
      key.value = column_named(item->name.text, key.value.at);
  }
  return outer;
}

void add_distinct(Chain& chain, SourceSpan at) {
  chain.settle("DISTINCT", at);
  std::vector<Expression> columns;
  columns.reserve(chain.flow.relation.columns.size());
  for (const Column& column : chain.flow.relation.columns) columns.push_back(column_named(column.name, at));
  std::vector<vpl::Argument> key;
  RowResolver rows = chain.rows();
  if (!chain.flow.relation.is_open) key.push_back(nodes::argument(key_value(columns, rows, chain.diagnostics(), at)));
  chain.add("distinct", std::move(key), at);
}

/// Rows that are sorted only by their event time need no end of the input.
void order_by_event_time(Chain& chain, Query& results) {
  if (chain.input_ends() || results.order_by.size() != 1 || results.order_by[0].is_descending ||
      !chain.flow.out_of_order)
    return;
  const Expression time = expanded_sort_keys(results, chain.flow, chain.rows(), chain.diagnostics())[0].value;
  if (!chain.rows().lineage(time).is_event_time) return;
  chain.use_watermark(time.at);
  chain.add("sql.reorder", {}, time.at);
  results.order_by.clear();
}

}  // namespace

bool add_select(Chain& chain, const Query& query, const SelectOptions& options) {
  Query results{
      .at = query.at, .items = query.items, .qualify = query.qualify, .order_at = query.order_at, .limit = query.limit};
  if (options.sorts) results.order_by = query.order_by;
  const bool has_limit = results.limit.has_value();
  const Query outer = query.is_distinct ? after_distinct(results, chain) : Query();
  const bool is_grouped = grouping_cause(query) != nullptr, has_over = has_window_functions(results);
  if (has_over) name_items(results.items, chain.flow);
  if (is_grouped) {
    Query grouped{.at = query.at,
                  .items = query.items,
                  .where = options.where,
                  .group_by = query.group_by,
                  .having = query.having};
    if (groups_by_table_function(query)) grouped.from.window = query.from.window;
    if (!(has_over ? add_groups_for_window_functions(chain, grouped, results) : add_groups(chain, grouped, results)))
      return false;
  } else {
    chain.filter(without_applied_limits(chain, options.where));
  }
  if (has_over && (!chain.scope().is_valid() ||
                   !add_window_functions(chain, results, has_limit ? std::span<const ColumnLimit>() : options.limits)))
    return false;
  if (!is_grouped) order_by_event_time(chain, results);
  if (!is_grouped || has_over) chain.select(results);
  if (query.is_distinct && chain.scope().is_valid()) {
    add_distinct(chain, query.at);
    chain.select(outer);
  }
  return chain.scope().is_valid();
}

}  // namespace varpulis::sql
