// UNION ALL as `merge`.
#include "sql/clauses.h"
#include "sql/codes.h"

namespace varpulis::sql {
namespace {

/// Keeps what is true of both columns. `all` is of the earlier operands.
void merge_column(Column& all, const Column& next) {
  const auto shift_of = [](const Column& each) {
    return each.is_event_time ? std::optional(std::int64_t{0}) : each.time_shift;
  };
  const std::optional<std::int64_t> a = shift_of(all), b = shift_of(next);
  all.is_event_time = all.is_event_time && next.is_event_time;
  all.time_shift = a && b && !all.is_event_time ? std::optional(std::max(*a, *b)) : std::nullopt;
  all.time_lag = std::max(all.time_lag, next.time_lag);
  all.type = common_type(all.type, next.type);
  if (next.origins.empty()) all.origins.clear();
  if (!all.origins.empty()) all.origins.insert(all.origins.end(), next.origins.begin(), next.origins.end());
  all.window.reset();
  all.rank_max.reset();
}

void merge_flow(Flow& all, const Flow& next) {
  std::vector<Column>& columns = all.relation.columns;
  for (std::size_t i = 0; i < columns.size(); ++i) merge_column(columns[i], next.relation.columns[i]);
  if (next.table_streams.empty()) all.table_streams.clear();
  if (!all.table_streams.empty())
    all.table_streams.insert(all.table_streams.end(), next.table_streams.begin(), next.table_streams.end());
  all.out_of_order = std::max(all.out_of_order, next.out_of_order);
  all.internal_fields = std::max(all.internal_fields, next.internal_fields);
  if (!all.time_column || !next.time_column || !is_same_time(*next.time_column, *all.time_column))
    all.time_column.reset();
}

std::vector<std::string> column_names(const Relation& relation) {
  std::vector<std::string> names(relation.columns.size());
  std::ranges::transform(relation.columns, names.begin(), &Column::name);
  return names;
}

/// Columns correspond by position. The fields of undeclared tables have none, so they correspond by name.
bool align_columns(Chain& operand, const Relation& first, SourceSpan at) {
  const Relation& own = operand.flow.relation;
  const std::vector<std::string> names = column_names(first);
  if (own.is_open != first.is_open || (own.is_open && column_names(own) != names)) {
    return operand.scope().fail(code::unsupported, at,
                                "UNION cannot match `*` of an undeclared table with other columns",
                                "list the columns in both queries, or declare the table with CREATE TABLE");
  }
  if (own.columns.size() != names.size()) {
    return operand.scope().fail(
        code::invalid, at,
        fmt::format("this query of the UNION has {} columns, and the first has {}", own.columns.size(), names.size()),
        "select the same number of columns; NULL can fill a gap");
  }
  if (!own.is_open && (own.needs_projection || column_names(own) != names)) operand.rename(names, at);
  return true;
}

}  // namespace

std::optional<Chain> union_all(std::vector<Chain> operands, std::span<const Query> queries) {
  vpl::CompositeSource merge{.kind = {"merge", queries.front().at}, .items = {}};
  const Relation first = operands.front().flow.relation;
  for (std::size_t i = 0; i < operands.size(); ++i) {
    const SourceSpan at = queries[i].at;
    operands[i].settle("UNION", at);
    if (!align_columns(operands[i], first, at)) return std::nullopt;
    merge.items.push_back({.type = {operands[i].stream().name.text, at}, .at = at});
  }
  Flow flow = operands.front().flow;
  for (const Chain& operand : std::span(operands).subspan(1)) merge_flow(flow, operand.flow);
  Chain all(operands.front().scope(), std::move(flow), {.node = std::move(merge), .at = queries.front().at});
  if (all.flow.table_streams.empty()) all.leave_tables();
  return all;
}

}  // namespace varpulis::sql
