// The streams that read a table of CREATE TABLE.
#include <set>

#include "sql/clauses.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

/// Decoders skip the other columns.
std::vector<NamedExpression> columns_read(const DeclaredTable& table, const Query& reader) {
  const auto needs_all = [](const From& from) { return from.match || !from.alias.columns.empty(); };
  bool reads_all = needs_all(reader.from);
  std::set<std::string> names;
  if (table.time_attribute) names.insert(ascii_upper(table.time_attribute->text));
  for (const Join& join : reader.joins) {
    reads_all = reads_all || needs_all(join.right) || join.right.window || reader.from.window;
    for (const Identifier& name : join.using_columns) names.insert(ascii_upper(name.text));
  }
  for_each_mentioned_column(reader, [&](const Expression& column) {
    reads_all = reads_all || column.kind == Expression::Kind::star;
    for (const Identifier& name : column.path) names.insert(ascii_upper(name.text));
  });
  const auto is_declared = [&](const std::string& name) {
    const auto has_name = [&](const NamedExpression& each) { return ascii_upper(each.name.text) == name; };
    return std::ranges::any_of(table.columns, has_name);
  };
  // The message about an unknown column lists all columns.
  for_each_mentioned_column(reader, [&](const Expression& column) {
    reads_all = reads_all ||
                (reader.joins.empty() && column.path.size() == 1 && !is_declared(ascii_upper(column.path[0].text)) &&
                 !ascii_upper(column.path[0].text).starts_with("WINDOW_"));
  });
  std::vector<NamedExpression> columns = table.columns;
  if (!reads_all)
    std::erase_if(columns, [&](const NamedExpression& each) { return !names.contains(ascii_upper(each.name.text)); });
  return columns.empty() ? std::vector{table.columns.front()} : columns;
}

void make_names_exact(Expression& value) {
  if (!value.path.empty()) value.path.front().is_quoted = true;
  for (Expression& operand : value.operands) make_names_exact(operand);
}

/// The declared type of a physical column does not keep it from supplying the event time.
const Expression& without_declared_type(const NamedExpression& column) {
  const Expression& value = column.value;
  const bool is_typed_field = value.kind == Expression::Kind::call && value.text == "CAST" &&
                              value.operands[0].kind == Expression::Kind::column &&
                              is_among(value.operands[1].text, {"BIGINT", "INT", "INTEGER", "STRING", "VARCHAR"});
  return is_typed_field ? value.operands[0] : value;
}

std::optional<Chain> read_records(StatementScope& scope, DeclaredTable& table, std::vector<NamedExpression> columns,
                                  SourceSpan at) {
  Chain chain(scope, {.relation = {.columns = {}, .is_open = true}}, source_named({table.name.text, at}));
  chain.flow.table_streams = {chain.flow.stream};
  chain.flow.out_of_order = table.out_of_order;
  if (!std::exchange(table.is_read, true) && table.connect)
    std::get<vpl::EventSource>(chain.stream().source.node).from = table.connect();
  std::vector<std::vector<TableColumn>> origins;
  origins.reserve(columns.size());
  for (const NamedExpression& column : columns)
    origins.push_back(chain.rows().lineage(without_declared_type(column)).origins);
  chain.select({.at = at, .items = std::move(columns)});
  if (!scope.is_valid()) return std::nullopt;
  for (std::size_t i = 0; i < origins.size(); ++i) chain.flow.relation.columns[i].origins = std::move(origins[i]);
  const std::optional<Identifier>& time = table.time_attribute;
  if (time && !chain.use_time({.kind = Expression::Kind::column, .at = time->at, .path = {*time}})) return std::nullopt;
  return chain;
}

std::vector<vpl::Argument> primary_key_fields(const DeclaredTable& table, const Flow& flow, SourceSpan at) {
  std::vector<vpl::Argument> fields;
  for (const Identifier& name : table.primary_key) {
    const auto column =
        std::ranges::find_if(flow.relation.columns, [&](const Column& each) { return name.refers_to(each.name); });
    fields.push_back(
        nodes::argument(nodes::name(column == flow.relation.columns.end() ? name.text : column->name, at)));
  }
  return fields;
}

}  // namespace

std::optional<Chain> read_declared_table(StatementScope& scope, DeclaredTable& table, const Query& reader,
                                         SourceSpan at) {
  if (table.is_changelog) return read_by_primary_key(scope, table, at);
  return read_records(scope, table, columns_read(table, reader), at);
}

std::optional<Flow> stored_table(StatementScope& scope, DeclaredTable& table, SourceSpan at) {
  std::map<std::string, Flow>& stored = scope.file().stored_tables;
  if (const auto known = stored.find(table.name.text); known != stored.end()) return known->second;
  // Deletes reach a table only through `.select`, which a search for other spellings would precede.
  std::vector<NamedExpression> columns = table.columns;
  for (NamedExpression& column : columns) make_names_exact(column.value);
  std::optional<Chain> chain = read_records(scope, table, std::move(columns), at);
  if (!chain) return std::nullopt;
  chain->use_watermark(at);
  chain->add("key", primary_key_fields(table, chain->flow, at), at);
  chain->stream().is_table = true;
  chain->stream().name.text = table.name.text + "#rows";
  chain->forget_times();
  return stored[table.name.text] = chain->flow;
}

/// Only an aggregate learns of the rows that leave a table, so each key is a group of one row.
std::optional<Chain> read_by_primary_key(StatementScope& scope, DeclaredTable& table, SourceSpan at) {
  const std::optional<Flow> stored = stored_table(scope, table, at);
  if (!stored) return std::nullopt;
  Chain chain(scope, *stored, source_named({scope.file().streams[stored->stream].name.text, at}));
  std::vector<vpl::Argument> key = primary_key_fields(table, chain.flow, at), items;
  std::vector<vpl::Expression> parts;
  parts.reserve(key.size());
  for (vpl::Argument& part : primary_key_fields(table, chain.flow, at)) parts.push_back(std::move(*part.value));
  for (const Column& column : chain.flow.relation.columns) {
    if (std::ranges::none_of(table.primary_key, [&](const Identifier& name) { return name.refers_to(column.name); })) {
      Column& changed =
          chain.flow.relation.columns[static_cast<std::size_t>(&column - chain.flow.relation.columns.data())];
      changed.field = "current " + column.name;
      items.push_back(
          nodes::argument(changed.field, nodes::call("sql.max", nodes::list(nodes::name(column.name, at)), at)));
    }
  }
  const Updates updates{
      .key = chain.new_field(), .withdrawn = chain.new_field(), .cause = fmt::format("table `{}`", table.name.text)};
  items.push_back(nodes::argument(
      updates.withdrawn,
      nodes::binary(vpl::BinaryOperator::equal, nodes::call("count", {}, at), nodes::integer(0, at), at)));
  chain.add("partition_by", std::move(key), at);
  chain.add("aggregate", std::move(items), at);
  chain.add("sql.attach", nodes::list(nodes::argument(updates.key, nodes::array(std::move(parts), at))), at);
  chain.flow.updates = updates;
  std::vector<std::string> names(chain.flow.relation.columns.size());
  std::ranges::transform(chain.flow.relation.columns, names.begin(), &Column::name);
  chain.rename(names, at);
  if (chain.input_ends()) chain.settle("the query", at);
  return chain;
}

}  // namespace varpulis::sql
