// Joins that leave the rows of the left side in their stream: lookups in a table, and UNNEST.
#include "sql/clauses.h"
#include "sql/codes.h"
#include "sql/join_condition.h"
#include "sql/joins.h"
#include "sql/select_list.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

bool check_preserved_side(const Chain& left, const Join& join, std::string_view kind) {
  return !join.preserves_right() ||
         left.scope().fail(code::unsupported, join.at,
                           fmt::format("RIGHT JOIN and FULL JOIN are not supported with {}", kind),
                           "use JOIN or LEFT JOIN");
}

/// Where the condition of a LEFT JOIN fails, the columns of the right side are null.
void apply_condition(Chain& chain, const Join& join, std::size_t first_column,
                     const std::optional<Expression>& condition) {
  if (!condition || !join.preserves_left()) return chain.filter(condition);
  RowResolver rows = chain.rows();
  const std::size_t end = chain.flow.relation.columns.size();
  const Expression holds = chain.attach({with_explicit_null(translate_term(*condition, rows, chain.diagnostics()))});
  std::vector<vpl::Argument> fields;
  for (Column& column : std::span(chain.flow.relation.columns).subspan(first_column, end - first_column)) {
    std::vector<vpl::Expression> branches =
        nodes::list(nodes::name(holds.path[0].text, join.at), nodes::name(column.field, join.at), nodes::null(join.at));
    column.field = chain.new_field();
    fields.push_back(nodes::argument(column.field, nodes::call("sql.case", std::move(branches), join.at)));
  }
  if (!fields.empty()) chain.add("sql.attach", std::move(fields), join.at);
}

struct LookedUpTable {
  std::string name;
  std::vector<Expression> key;  // over the left side
  std::vector<Column> columns;
  bool has_any_case = false;
};

void add_lookup(Chain& left, LookedUpTable table, const JoinStep& step, std::vector<Expression> conditions) {
  const SourceSpan at = step.join.at;
  const auto key = [&] {
    RowResolver rows = left.rows();
    return key_value(table.key, rows, left.diagnostics(), at);
  };
  if (!step.join.preserves_left())
    left.filter(nodes::binary(vpl::BinaryOperator::in, key(), nodes::name(table.name, at), at));
  std::vector<vpl::Argument> fields;
  for (Column& column : table.columns) {
    vpl::Expression row{vpl::Index{nodes::boxed(nodes::name(table.name, at)), nodes::boxed(key())}, at};
    vpl::Expression value{
        vpl::Member{.object = nodes::boxed(std::move(row)), .name = {column.name, at, table.has_any_case}}, at};
    column.field = left.new_field();
    fields.push_back(nodes::argument(column.field, std::move(value)));
  }
  if (!fields.empty()) left.add("sql.attach", std::move(fields), at);
  const std::size_t first = left.flow.relation.columns.size();
  add_joined_columns(left.flow, std::move(table.columns), step);
  apply_condition(left, step.join, first, conjunction_of(std::move(conditions)));
}

std::vector<Expression> other_conditions(JoinCondition condition) {
  std::vector<Expression> all = std::move(condition.of_left);
  std::ranges::move(condition.of_right, std::back_inserter(all));
  std::ranges::move(condition.of_both, std::back_inserter(all));
  for (JoinCondition::Key& key : condition.keys)
    all.push_back(operation_of("=", {std::move(key.left), std::move(key.right)}));
  return all;
}

/// The name in `a` or `t.a`, where `t` is the right side.
const Identifier* right_column(const Expression& value, const JoinStep& step) {
  if (value.kind != Expression::Kind::column) return nullptr;
  const bool is_plain = value.path.size() == 1 || (value.path.size() == 2 && is_same_name(value.path[0], step.alias));
  return is_plain ? &value.path.back() : nullptr;
}

/// The columns that the query reads, other than to compare them with a key.
bool is_read(const Column& column, const JoinStep& step, std::span<const Expression> conditions) {
  bool found = false;
  const auto note = [&](const Expression& each) {
    const auto has_name = [&](const Identifier& name) { return name.refers_to(column.name); };
    found = found || each.kind == Expression::Kind::star || std::ranges::any_of(each.path, has_name);
    return true;
  };
  for (const Expression& condition : conditions) walk(condition, note);
  const SourceSpan own = step.join.on ? step.join.on->at : SourceSpan();
  for_each_mentioned_column(step.query, [&](const Expression& each) {
    if (each.at.begin < own.begin || each.at.end > own.end) note(each);
  });
  return found;
}

/// Under a watermark, a row sees the table as of its own timestamp. sema/sql_input.cpp completes the bound.
bool wait_for_changes(Chain& left, const Expression& time) {
  const Column column = left.rows().lineage(time);
  if (std::ranges::any_of(column.origins,
                          [](const TableColumn& each) { return each.is_implied && each.name.text == arrival_column; }))
    return true;
  if (!left.use_exact_time(time)) return false;
  if (!left.stream().links.empty()) left.start_stream();
  left.flow.out_of_order = left.flow.out_of_order.value_or(0);
  left.use_watermark(time.at);
  return true;
}

}  // namespace

bool join_stored_table(Chain& left, DeclaredTable& table, JoinStep step) {
  if (!check_preserved_side(left, step.join, "FOR SYSTEM_TIME")) return false;
  left.settle("a join", step.join.at);
  std::optional<Flow> stored = stored_table(left.scope(), table, step.join.right.table.at);
  if (!stored || !step.join.as_of || !wait_for_changes(left, *step.join.as_of)) return false;
  stored->alias = step.alias;
  const RowResolver right(*stored, left.diagnostics());
  JoinCondition condition = JoinAnalysis(left, [&](const Expression& column) {
                              return right.known_column(column) != nullptr;
                            }).divide(std::move(step.conditions), nullptr);
  LookedUpTable lookup{
      .name = left.scope().file().streams[stored->stream].name.text, .key = {}, .columns = stored->relation.columns};
  for (const Identifier& part : table.primary_key) {
    const auto key = std::ranges::find_if(condition.keys, [&](const JoinCondition::Key& each) {
      const Identifier* const name = right_column(each.right, step);
      return name != nullptr && is_same_name(*name, part);
    });
    if (key == condition.keys.end()) {
      return left.scope().fail(
          code::invalid, step.join.at,
          fmt::format("the join does not compare column `{}` of the primary key of `{}`", part.text, table.name.text),
          fmt::format("add `AND {}.{} = ...` to ON, with a value of the left side", step.alias.text, part.text));
    }
    lookup.key.push_back(std::move(key->left));
    condition.keys.erase(key);
  }
  std::vector<Expression> rest = other_conditions(std::move(condition));
  std::erase_if(lookup.columns, [&](const Column& column) { return !is_read(column, step, rest); });
  add_lookup(left, std::move(lookup), step, std::move(rest));
  return left.scope().is_valid();
}

bool join_file(Chain& left, JoinStep step, const std::function<bool(const Expression&)>& is_own) {
  const Identifier path = step.join.right.file.value_or(Identifier());
  if (!check_preserved_side(left, step.join, "a file")) return false;
  JoinCondition condition = JoinAnalysis(left, is_own).divide(std::move(step.conditions), nullptr);
  LookedUpTable lookup{.name = {}, .key = {}, .columns = {}, .has_any_case = true};
  std::vector<vpl::Argument> key_columns;
  std::erase_if(condition.keys, [&](const JoinCondition::Key& key) {
    const Identifier* const name = right_column(key.right, step);
    if (name != nullptr) key_columns.push_back(nodes::argument(nodes::name(name->text, name->at)));
    if (name != nullptr) lookup.key.push_back(key.left);
    return name != nullptr;
  });
  std::vector<Expression> rest = other_conditions(std::move(condition));
  const auto add_column = [&](const Expression& each) {
    if (each.kind != Expression::Kind::column || !is_own(each)) return true;
    const Identifier& name = each.path[each.path.size() > 1 && is_same_name(each.path[0], step.alias) ? 1 : 0];
    const Column column{.name = name.text};
    if (std::ranges::none_of(lookup.columns, [&](const Column& known) { return name.refers_to(known.name); }) &&
        is_read(column, step, rest))
      lookup.columns.push_back(column);
    return true;
  };
  for_each_mentioned_column(step.query, add_column);
  for (const Expression& each : rest) walk(each, add_column);
  vpl::FileSource file;
  file.keyword = {"file", path.at};
  file.arguments = nodes::list(nodes::argument(nodes::text(path.text, path.at)));
  const bool has_key = !key_columns.empty();
  Chain table(left.scope(), {}, {.node = std::move(file), .at = path.at});
  table.stream().is_table = true;
  table.add("key", std::move(key_columns), path.at);
  lookup.name = table.stream().name.text += fmt::format(" ({})", path.text);
  add_lookup(left, std::move(lookup), step, std::move(rest));
  return left.scope().is_valid() &&
         (has_key ||
          left.scope().fail(code::unsupported, step.join.at, "a join with a file needs an equal key",
                            "compare a column of the file with a value of the left side, or pass the file as "
                            "input and join it by its name"));
}

bool join_unnest(Chain& left, JoinStep step) {
  const Join& join = step.join;
  if (!join.right.unnest || !check_preserved_side(left, join, "UNNEST")) return false;
  const bool has_ordinality = join.right.unnest->has_ordinality;
  std::vector<Identifier> names = join.right.alias.columns;
  if (names.empty() && !step.alias.text.empty()) names.push_back(step.alias);
  if (names.size() == 1 && has_ordinality) names.push_back({.text = "ordinality", .at = join.at});
  const std::size_t values = names.size() - (has_ordinality && !names.empty() ? 1 : 0);
  if (values < 1 || values > 2) {
    return left.scope().fail(code::invalid, join.at, fmt::format("UNNEST has {} column names", values),
                             "write `AS u(item)` for an array, and read `item.field`; or `AS u(key, value)` for a map");
  }
  std::erase_if(step.conditions,
                [](const Expression& each) { return each.kind == Expression::Kind::boolean && each.text == "TRUE"; });
  if (join.preserves_left() && !step.conditions.empty())
    return left.scope().fail(code::unsupported, step.conditions[0].at,
                             "this condition is not supported in LEFT JOIN UNNEST", "write ON TRUE");
  left.settle("UNNEST", join.at);
  RowResolver rows = left.rows();
  const std::string position = left.new_field();
  std::vector<vpl::Argument> arguments = nodes::list(
      nodes::argument(with_explicit_null(translate_term(join.right.unnest->value, rows, left.diagnostics()))),
      nodes::argument("as", nodes::text(position, join.at)));
  std::vector<Column> columns;
  for (const Identifier& name : names) {
    const bool is_position = columns.size() == values;
    columns.push_back({.name = name.text,
                       .type = is_position ? Type::number : Type::unknown,
                       .field = is_position ? position : left.new_field()});
    if (!is_position) arguments.push_back(nodes::argument("as", nodes::text(columns.back().field, join.at)));
  }
  if (join.preserves_left()) arguments.push_back(flag_argument("outer", join.at));
  left.add("sql.unnest", std::move(arguments), join.at);
  add_joined_columns(left.flow, std::move(columns), step);
  left.filter(conjunction_of(std::move(step.conditions)));
  return left.scope().is_valid();
}

}  // namespace varpulis::sql
