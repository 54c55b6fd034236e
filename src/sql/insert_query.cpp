#include "sql/insert_query.h"

#include "sql/codes.h"
#include "sql/table_columns.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

Expression string_constant(std::string text, SourceSpan at) {
  return {.kind = Expression::Kind::string, .at = at, .text = std::move(text)};
}

Expression concatenated(Expression left, Expression right) {
  const SourceSpan at = left.at;
  return {.kind = Expression::Kind::operation,
          .at = at,
          .text = "||",
          .operands = nodes::list(std::move(left), std::move(right))};
}

Expression replaced_in(Expression text, std::string from, std::string to) {
  const SourceSpan at = text.at;
  return {.kind = Expression::Kind::call,
          .at = at,
          .text = "REPLACE",
          .operands =
              nodes::list(std::move(text), string_constant(std::move(from), at), string_constant(std::move(to), at))};
}

Expression as_sink_text(Expression value) { return cast_to_column_type(std::move(value), {.name = "VARCHAR"}); }

/// Flink's JSON and CSV formats have times as text, where the engine would write nanoseconds.
Expression in_sink_format(Expression value, const ColumnType& type, TableConnector::TimeText format) {
  const bool is_time = type.name.starts_with("TIMESTAMP") || type.name == "DATE";
  if (!is_time || format == TableConnector::TimeText::none) return value;
  const SourceSpan at = value.at;
  value = as_sink_text(std::move(value));
  if (format == TableConnector::TimeText::iso) value = replaced_in(std::move(value), " ", "T");
  return type.name == "TIMESTAMP_LTZ" ? concatenated(std::move(value), string_constant("Z", at)) : std::move(value);
}

/// The parts are escaped, so that different keys have different texts.
NamedExpression joined_key(const TableDefinition& table, const std::vector<Identifier>& key, SourceSpan at) {
  Expression joined{.kind = Expression::Kind::call, .at = at, .text = "CONCAT"};
  for (const Identifier& name : key) {
    if (!joined.operands.empty()) joined.operands.push_back(string_constant("|", at));
    Expression part = field_reference(name.text, at);
    if (const ColumnDefinition* const column = table.find(name))
      part = cast_to_column_type(std::move(part), column->type);
    part = as_sink_text(std::move(part));
    joined.operands.push_back(replaced_in(replaced_in(std::move(part), "\\", "\\\\"), "|", "\\|"));
  }
  return {{.text = std::string(joined_key_field), .at = at, .is_quoted = true}, std::move(joined)};
}

/// The columns that the query provides, in the spelling of the table.
std::vector<Identifier> inserted_columns(const TableAlias& target, const TableDefinition* table) {
  if (table == nullptr || table->columns.empty()) return target.columns;
  std::vector<Identifier> names;
  for (const Identifier& listed : target.columns) {
    const ColumnDefinition* const column = table->find(listed);
    names.push_back(column != nullptr ? Identifier{.text = column->name.text, .at = listed.at} : listed);
  }
  for (const ColumnDefinition& column : table->columns) {
    if (target.columns.empty() && !column.is_virtual) names.push_back(column.name);
  }
  return names;
}

void check_listed_columns(const TableAlias& target, const TableDefinition& table, Diagnostics& diagnostics) {
  for (const Identifier& name : target.columns) {
    const ColumnDefinition* const column = table.find(name);
    if (column != nullptr && !column->is_virtual) continue;
    diagnostics
        .error(code::unknown_name, name.at,
               fmt::format("table `{}` has no stored column `{}`", table.name.text, name.text))
        .help = "list only columns that are neither computed nor VIRTUAL";
  }
}

std::vector<NamedExpression> target_items(const TableAlias& provided, InsertTarget target, bool is_read,
                                          Diagnostics& diagnostics) {
  const SourceSpan at = provided.name.at;
  if (target.table == nullptr || target.table->columns.empty())
    return {{.name = {}, .value = {.kind = Expression::Kind::star, .at = at}}};
  const auto stored = [&](const ColumnDefinition& column) {
    const bool is_provided = std::ranges::count(provided.columns, column.name.text, &Identifier::text) > 0;
    return is_provided ? field_reference(column.name.text, at) : Expression{.at = at};
  };
  if (is_read) return column_values(*target.table, stored, diagnostics);
  const auto format = target.connector != nullptr ? target.connector->time_text : TableConnector::TimeText::none;
  std::vector<NamedExpression> items;
  for (const ColumnDefinition& column : target.table->columns) {
    if (column.is_virtual) continue;
    items.push_back(
        {column.name, in_sink_format(cast_to_column_type(stored(column), column.type), column.type, format)});
  }
  return items;
}

}  // namespace

NamedQuery insert_query(NamedQuery insert, InsertTarget target, bool is_read, Diagnostics& diagnostics) {
  if (target.table != nullptr && !target.table->columns.empty())
    check_listed_columns(insert.alias, *target.table, diagnostics);
  const TableAlias provided{.name = insert.alias.name, .columns = inserted_columns(insert.alias, target.table)};
  const bool joins_key = !is_read && target.connector != nullptr && target.connector->key.size() > 1;
  if (provided.columns.empty() && !joins_key) return insert;
  // A subquery is sorted only for its LIMIT.
  if (!insert.query->order_by.empty() && !insert.query->limit) insert.query->limit = INT64_MAX;
  auto outer = std::make_unique<Query>();
  outer->at = insert.query->at;
  outer->items = target_items(provided, target, is_read, diagnostics);
  if (joins_key) outer->items.push_back(joined_key(*target.table, target.connector->key, provided.name.at));
  outer->from.subquery = std::move(insert.query);
  outer->from.alias = provided;
  return {.alias = {.name = provided.name, .columns = {}}, .query = std::move(outer), .at = insert.at};
}

NamedQuery copy_to_sink(const TableDefinition& table, SourceSpan at) {
  NamedQuery copy{.alias = {.name = table.name, .columns = {}}, .query = std::make_unique<Query>(), .at = at};
  copy.query->at = table.name.at;
  copy.query->from.table = table.name;
  for (const Identifier& name : inserted_columns(copy.alias, &table))
    copy.query->items.push_back({name, field_reference(name.text, name.at)});
  if (table.columns.empty())
    copy.query->items.push_back({.name = {}, .value = {.kind = Expression::Kind::star, .at = table.name.at}});
  return copy;
}

void explain_column_count(const TableAlias& target, const TableDefinition* table, Diagnostics& diagnostics) {
  std::vector<std::string> names;
  for (const Identifier& name : inserted_columns(target, table)) names.push_back(name.text);
  for (Diagnostic& each : diagnostics.all()) {
    if (each.at != target.name.at || each.code != code::invalid) continue;
    each.message = fmt::format("INSERT INTO `{}` needs a query with {} column{}: {}", target.name.text, names.size(),
                               names.size() == 1 ? "" : "s", fmt::join(names, ", "));
    each.help = "select one value for each column, in this order; `*` works only for a table with declared columns";
  }
}

}  // namespace varpulis::sql
