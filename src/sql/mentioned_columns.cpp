// Joins and tables store only known fields, so the query decides which columns an undeclared table has there.
#include "sql/clauses.h"
#include "sql/select_list.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {

void for_each_mentioned_column(const Query& query, const std::function<void(const Expression&)>& visit) {
  const auto is_output_name = [&](const Expression& column) {
    const auto has_name = [&](const NamedExpression& item) { return column.path[0].refers_to(item.name.text); };
    return column.path.size() == 1 && std::ranges::any_of(query.items, has_name);
  };
  const auto add = [&](const Expression& root, bool sees_outputs = false) {
    walk(root, [&](const Expression& each) {
      if (each.kind == Expression::Kind::column && (!sees_outputs || !is_output_name(each))) visit(each);
      if (sees_outputs && (each.over || is_aggregate(each))) {
        walk(each, [&](const Expression& part) {
          if (part.kind == Expression::Kind::column) visit(part);
          return true;
        });
      }
      return true;
    });
  };
  const auto add_time = [&](const From& from) {
    if (from.window) add(from.window->call);
    for (const Expression& key : from.window ? from.window->partition_by : std::vector<Expression>()) add(key);
  };
  for (const NamedExpression& item : query.items) {
    if (item.value.kind == Expression::Kind::star) visit(item.value);
    else add(item.value);
  }
  for (const Expression& key : query.group_by) add(key);
  for (const SortKey& key : query.order_by) add(key.value, true);
  if (query.where) add(*query.where);
  if (query.having) add(*query.having);
  if (query.qualify) add(*query.qualify, true);
  if (query.joins.empty()) add_time(query.from);
  for (const Join& join : query.joins) {
    if (join.on) add(*join.on);
    if (join.as_of) add(*join.as_of);
    if (join.right.unnest) add(join.right.unnest->value);
  }
}

void close_relation(Chain& chain, const Query& query, const std::function<bool(const Expression&)>& is_own) {
  Flow& flow = chain.flow;
  if (!flow.relation.is_open) return;
  std::vector<Column> columns = flow.relation.columns;
  std::vector<vpl::Argument> fields;
  RowResolver rows = chain.rows();
  const auto add = [&](const Expression& reference) {
    const Identifier& name = reference.path.back();
    const auto is_added = [&](const Column& each) { return each.table.text.empty() && name.refers_to(each.name); };
    if (rows.known_column(reference) != nullptr || !rows.can_resolve(reference) || name.text == row_time_column ||
        std::ranges::any_of(columns, is_added))
      return;
    columns.push_back(rows.lineage(reference));
    fields.push_back(
        nodes::argument(name.text, with_explicit_null(translate_term(reference, rows, chain.diagnostics()))));
  };
  for (const Column& column : columns)
    fields.push_back(
        nodes::argument(column.field_name(), with_explicit_null({nodes::name(column.field_name(), query.at)})));
  for_each_mentioned_column(query, [&](const Expression& column) {
    if (column.kind != Expression::Kind::column || !is_own(column)) return;
    Expression reference = column;
    reference.path.resize(column.path.size() > 1 && is_same_name(column.path[0], flow.alias) ? 2 : 1);
    add(reference);
  });
  for (const Join& join : query.joins) {
    for (const Identifier& name : join.using_columns) {
      const Expression reference{.kind = Expression::Kind::column, .at = name.at, .path = {flow.alias, name}};
      if (!flow.alias.text.empty() &&
          (flow.alias.at == query.from.alias.name.at || flow.alias.at == query.from.table.at ||
           flow.alias.at == join.right.alias.name.at || flow.alias.at == join.right.table.at))
        add(reference);
    }
  }
  carry_updates(flow, fields, query.at);
  if (fields.empty()) fields.push_back(flag_argument(chain.new_field(), query.at));
  chain.add("select", std::move(fields), query.at);
  flow.relation = {.columns = std::move(columns), .is_open = false, .needs_projection = true};
}

}  // namespace varpulis::sql
