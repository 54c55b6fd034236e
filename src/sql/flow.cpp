#include "sql/flow.h"

#include <span>

#include "base/edit_distance.h"
#include "sql/codes.h"
#include "sql/computed_time.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {

std::optional<Term> RowResolver::resolve(const Expression& expression, Type wanted) {
  const SourceSpan at = expression.at;
  if (expression.over) {
    diagnostics_.error(code::invalid, at, fmt::format("{} with OVER is not allowed here", expression.text)).help =
        "use OVER in SELECT, QUALIFY or ORDER BY, and do not nest it; compute the value in a subquery";
    return Term{nodes::null(at)};
  }
  if (is_aggregate(expression)) {
    diagnostics_.error(code::invalid, at, fmt::format("the aggregate {} is not allowed here", expression.text)).help =
        "use aggregates in SELECT, HAVING, MEASURES or DEFINE, and do not nest them";
    return Term{nodes::null(at)};
  }
  if (implied_time(expression)) return Term{nodes::call("event_time", {}, at), Type::timestamp};
  if (expression.kind != Expression::Kind::column) return std::nullopt;
  if (!can_resolve(expression)) {
    report_unknown(expression);
    return Term{nodes::null(at)};
  }
  const std::span path = std::span(expression.path).subspan(qualifiers(expression));
  const auto [known, is_ambiguous] = find(expression);
  if (is_ambiguous) {
    diagnostics_.error(code::invalid, path.front().at, fmt::format("column `{}` is ambiguous", path.front().text))
        .help = known->table.text.empty()
                    ? "give the columns of the subquery different names with AS"
                    : fmt::format("name its table, as in `{}.{}`", known->table.text, known->name);
  }
  const Column column = known != nullptr ? *known : input_column({path.front()});
  if (column.is_event_time && path.size() == 1 && wanted == Type::timestamp)
    return Term{nodes::call("event_time", {}, at), Type::timestamp};
  Term term{nodes::name(column.field_name(), at, known == nullptr && !path.front().is_quoted), column.type};
  for (const Identifier& member : path.subspan(1))
    term = {nodes::member(std::move(term.value), {member.text, member.at, !member.is_quoted}, at)};
  return term;
}

Column RowResolver::lineage(const Expression& expression) {
  if (const std::optional<TableColumn> implied = implied_time(expression)) return input_column(*implied);
  if (const std::optional<ComputedTime> time = computed_time(expression)) {
    Column source = lineage(*time->source);
    if (time->format.empty()) return source;
    for (TableColumn& origin : source.origins) origin.format = time->format;
    const bool is_time =
        !source.origins.empty() && flow_.time_column && is_same_time(source.origins[0], *flow_.time_column);
    return {.is_event_time = is_time, .origins = std::move(source.origins)};
  }
  const Identifier* const name = column_name(expression);
  if (name == nullptr || !can_resolve(expression)) return {};
  const Column* const known = known_column(expression);
  return known != nullptr ? *known : input_column({*name});
}

const Identifier* RowResolver::column_name(const Expression& expression) const {
  const bool is_plain =
      expression.kind == Expression::Kind::column && expression.path.size() == qualifiers(expression) + 1;
  return is_plain ? &expression.path.back() : nullptr;
}

const Column* RowResolver::known_column(const Expression& column) const { return find(column).column; }

bool RowResolver::can_resolve(const Expression& column) const {
  return known_column(column) != nullptr || is_of_input(column) || implied_time(column);
}

bool RowResolver::is_same(const Expression& a, const Expression& b) const {
  const auto path = [this](const Expression& each) { return std::span(each.path).subspan(qualifiers(each)); };
  return a.kind == b.kind && a.text == b.text && a.amount == b.amount && a.is_distinct == b.is_distinct &&
         a.over == b.over && std::ranges::equal(path(a), path(b), is_same_name) &&
         (flow_.joined_tables.empty() || a.kind != Expression::Kind::column || known_column(a) == known_column(b)) &&
         std::ranges::equal(a.operands, b.operands,
                            [this](const auto& x, const auto& y) { return this->is_same(x, y); });
}

std::size_t RowResolver::qualifiers(const Expression& column) const {
  const auto is_named = [&](const Identifier& table) { return is_same_name(column.path.front(), table); };
  return column.path.size() > 1 && (is_named(flow_.alias) || std::ranges::any_of(flow_.joined_tables, is_named)) ? 1
                                                                                                                 : 0;
}

/// Among columns that differ only in case, the exact spelling wins.
RowResolver::Found RowResolver::find(const Expression& column) const {
  const bool is_qualified = qualifiers(column) > 0;
  const Identifier& name = column.path[is_qualified ? 1 : 0];
  Found found;
  for (const Column& each : flow_.relation.columns) {
    const Identifier& table = each.table.text.empty() ? flow_.alias : each.table;
    if (!name.refers_to(each.name)) continue;
    if (is_qualified ? !is_same_name(column.path.front(), table) : each.is_internal && !each.table.text.empty())
      continue;
    if (found.column != nullptr && found.column->table.text != each.table.text) return {found.column, true};
    if (found.column != nullptr && found.column->name == name.text) continue;
    found = {&each, each.has_duplicate || (found.column != nullptr && each.name != name.text)};
  }
  return found;
}

/// Of the joined tables, only the first can still have unknown columns.
bool RowResolver::is_of_input(const Expression& column) const {
  if (!flow_.relation.is_open) return false;
  return qualifiers(column) > 0 ? is_same_name(column.path.front(), flow_.alias) : !flow_.needs_qualifiers;
}

Column RowResolver::input_column(const TableColumn& origin) const {
  const bool is_time =
      flow_.time_column ? is_same_time(origin, *flow_.time_column) : origin.is_implied && flow_.table_streams.empty();
  return {.name = origin.name.text,
          .type = is_time ? Type::time_column : Type::unknown,
          .is_event_time = is_time,
          .origins = std::vector(flow_.table_streams.size(), origin)};
}

std::optional<TableColumn> RowResolver::implied_time(const Expression& expression) const {
  const auto implied = [&](std::string_view name) {
    return TableColumn{.name = {.text = std::string(name), .at = expression.at}, .is_implied = true};
  };
  if (expression.kind == Expression::Kind::call && expression.text == "PROCTIME" && expression.operands.empty())
    return implied(arrival_column);
  const Identifier* const name = column_name(expression);
  if (name == nullptr || ascii_upper(name->text) != "$ROWTIME" || known_column(expression) != nullptr)
    return std::nullopt;
  if (!flow_.joined_tables.empty() && qualifiers(expression) > 0) return std::nullopt;  // not the joined row's time
  return implied(row_time_column);
}

void RowResolver::report_unknown(const Expression& column) {
  const Identifier& name = column.path[qualifiers(column)];
  const bool may_be_table = column.path.size() > qualifiers(column) + 1;
  constexpr std::size_t reports_max = 100, listed_max = 20, compared_bytes_max = 64;
  if (diagnostics_.all().size() > reports_max && diagnostics_.all().back().code == code::unknown_name) return;
  std::vector<std::string> names, upper_names;
  for (const Column& each : flow_.relation.columns) {
    if (each.is_internal) continue;
    names.push_back(each.name.substr(0, compared_bytes_max));
    upper_names.push_back(ascii_upper(names.back()));
  }
  Diagnostic& error = diagnostics_.error(
      code::unknown_name, name.at, fmt::format("unknown {}column `{}`", may_be_table ? "table or " : "", name.text));
  const std::string upper = ascii_upper(name.text.substr(0, compared_bytes_max));
  auto meant = std::ranges::find(upper_names, upper);
  if (meant == upper_names.end()) meant = std::ranges::find(upper_names, nearest_name(upper, upper_names).value_or(""));
  if (flow_.needs_qualifiers && column.path.size() == 1) {
    error.message = fmt::format("column `{}` could belong to several tables", name.text);
    error.help = fmt::format("name its table, as in `{}.{}`, or declare the columns with CREATE TABLE",
                             flow_.alias.text, name.text);
  } else if (name.text == row_time_column) {
    error.help = "a versioned table has no `$rowtime`; select the column of its WATERMARK FOR";
  } else if (may_be_table && !flow_.joined_tables.empty()) {
    error.help = "use the alias of a table in FROM";
  } else if (may_be_table && !flow_.alias.text.empty()) {
    error.help = fmt::format("the table is named `{}` here", flow_.alias.text);
  } else if (meant != upper_names.end()) {
    error.help = fmt::format("did you mean `{}`?", names[static_cast<std::size_t>(meant - upper_names.begin())]);
  } else {
    error.help = fmt::format("available columns: {}{}",
                             fmt::join(std::span(names).first(std::min(names.size(), listed_max)), ", "),
                             names.size() > listed_max ? ", ..." : "");
  }
}

vpl::Expression shifted_time(vpl::Expression time, std::int64_t ns) {
  if (ns == 0) return time;
  const SourceSpan at = time.at;
  return nodes::binary(ns > 0 ? vpl::BinaryOperator::add : vpl::BinaryOperator::subtract, std::move(time),
                       nodes::duration(static_cast<std::uint64_t>(std::abs(ns)), at), at);
}

}  // namespace varpulis::sql
