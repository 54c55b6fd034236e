#include "sql/translate_query.h"

#include <set>

#include "sql/codes.h"
#include "sql/grouping.h"
#include "sql/limits.h"
#include "sql/select_list.h"
#include "sql/translate_match.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

/// The WITH items that a query can read.
struct WithScope {
  std::span<const NamedQuery> items;
  const WithScope* outer = nullptr;
};

/// Works from the table outward. Each step returns false after an error, so that none causes further errors.
class QueryTranslation {
 public:
  QueryTranslation(const vpl::Name& name, FileTranslation& file)
      : name_(name), file_(file), diagnostics_(file.diagnostics), checked_(diagnostics_.all().size()) {}

  std::optional<Flow> run(const NamedQuery& statement) {
    if (!add_query(*statement.query, nullptr) || !set_alias(statement.alias)) return std::nullopt;
    file_.streams.back().name = name_;
    return std::move(flow_);
  }

 private:
  bool add_query(const Query& query, const WithScope* outer) {
    // As in standard SQL, the order of a subquery matters only to its LIMIT.
    const bool sorts = !query.order_by.empty() && (depth_ == 0 || query.limit);
    if (!check_limit(query, ++depth_, nesting_max, "nested subqueries and WITH references") ||
        !check_limit(query, ++file_.queries, program_queries_max, "SELECT blocks") || !check_with(query) ||
        !add_from(query.from, {query.with, outer}))
      return false;
    if (grouping_cause(query) != nullptr) {
      if (!add_groups(query, sorts)) return false;
    } else {
      RowResolver rows(flow_, diagnostics_);
      add(filter(query.where, rows));
      add(output(query, rows, sorts));
    }
    file_.columns += flow_.relation.columns.size();
    return is_valid() && check_limit(query, file_.columns, program_columns_max, "columns");
  }

  bool check_with(const Query& query) {
    std::set<std::string> names;
    return std::ranges::all_of(query.with, [&](const NamedQuery& item) {
      const Identifier& name = item.alias.name;
      return names.insert(ascii_upper(name.text)).second ||
             fail(code::invalid, name.at, fmt::format("WITH defines `{}` twice", name.text), "rename one of them");
    });
  }

  bool add_from(const From& from, const WithScope& scope) {
    if (!(from.subquery ? add_query(*from.subquery, &scope) : add_table(from.table, scope))) return false;
    flow_.alias = from.table;
    return set_alias(from.alias) && (!from.match || (add_match(*from.match) && set_alias(from.match_alias)));
  }

  bool add_table(const Identifier& table, const WithScope& innermost) {
    for (const WithScope* scope = &innermost; scope != nullptr; scope = scope->outer) {
      for (std::size_t i = 0; i < scope->items.size(); ++i) {
        const NamedQuery& item = scope->items[i];
        const WithScope earlier{scope->items.first(i), scope->outer};
        if (is_same_name(table, item.alias.name)) return add_query(*item.query, &earlier) && set_alias(item.alias);
      }
    }
    const auto view =
        std::ranges::find_if(file_.views, [&](const View& each) { return is_same_name(table, each.name); });
    if (view == file_.views.end()) {
      flow_ = {.relation = {.columns = {}, .is_open = true}, .table_stream = file_.streams.size()};
      const auto declared =
          std::ranges::find_if(file_.tables, [&](const DeclaredTable& each) { return is_same_name(table, each.name); });
      if (declared != file_.tables.end()) return add_declared_table(*declared, table.at);
      start_stream({table.text, table.at, !table.is_quoted});
      return true;
    }
    if (!view->flow) {
      return fail(code::invalid, table.at, fmt::format("view `{}` is read before it is defined", table.text),
                  "define it first, under a name that no table has");
    }
    view->is_read = true;
    flow_ = *view->flow;
    start_stream({view->name.text, table.at});
    return true;
  }

  bool add_declared_table(DeclaredTable& table, SourceSpan at) {
    if (!std::exchange(table.is_read, true) && (table.connect || table.out_of_order)) {
      start_stream({table.name.text, at});
      file_.streams.back().is_sql = false;
      if (table.connect) std::get<vpl::EventSource>(file_.streams.back().source.node).from = table.connect();
      if (table.out_of_order) {
        add(nodes::operator_call(
            "watermark", nodes::list(nodes::argument("out_of_order", nodes::duration(*table.out_of_order, at))), at));
      }
      flow_.table_stream = file_.streams.size();
    }
    start_stream({table.name.text, at});
    RowResolver rows(flow_, diagnostics_);
    add(output({.at = at, .items = table.columns}, rows, false));
    return !table.time_attribute ||
           order_by_time({.kind = Expression::Kind::column, .at = at, .path = {*table.time_attribute}});
  }

  bool set_alias(const TableAlias& alias) {
    if (!alias.name.text.empty()) flow_.alias = alias.name;
    if (alias.columns.empty()) return true;
    std::vector<Column>& columns = flow_.relation.columns;
    std::set<std::string> names;
    for (const Identifier& name : alias.columns) names.insert(name.text);
    if (flow_.relation.is_open || alias.columns.size() != columns.size() || names.size() != columns.size()) {
      return fail(code::invalid, alias.name.at,
                  fmt::format("the column list of `{}` does not match its query", alias.name.text),
                  "select the columns explicitly, and give each a different name");
    }
    std::vector<vpl::Argument> fields;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const Identifier& name = alias.columns[i];
      fields.push_back(nodes::argument(name.text, nodes::name(std::exchange(columns[i].name, name.text), name.at)));
      columns[i].has_duplicate = false;
    }
    add(nodes::operator_call("select", std::move(fields), alias.name.at));
    return true;
  }

  bool add_match(const MatchRecognize& clause) {
    if (clause.order_by.empty()) {
      return fail(code::unsupported, clause.at, "MATCH_RECOGNIZE without ORDER BY is not supported",
                  "add ORDER BY with the time column");
    }
    const Expression& time = clause.order_by.front().value;
    if (clause.order_by.front().is_descending) {
      return fail(code::unsupported, time.at, "descending time order is not supported in MATCH_RECOGNIZE",
                  "remove DESC, and reverse the pattern");
    }
    RowResolver rows(flow_, diagnostics_);
    const bool is_shifted = rows.lineage(time).time_shift.value_or(0) != 0;
    if (!order_by_time(time)) return false;
    TranslatedMatch match = translate_match(clause, flow_.relation, rows, diagnostics_);
    add(std::move(match.call));
    flow_.relation = std::move(match.output);
    flow_.table_stream.reset();
    if (is_shifted) forget_times();
    return is_valid();
  }

  bool add_groups(const Query& query, bool sorts) {
    RowResolver rows(flow_, diagnostics_);
    const std::optional<WindowClause> window = bind_window(query, rows, diagnostics_);
    if (!window) return false;
    for (const NamedExpression& item : query.items) {
      if (item.value.kind == Expression::Kind::star)
        return fail(code::invalid, item.value.at, "`*` cannot be selected with GROUP BY",
                    "list the keys and aggregates");
    }
    const Expression& time = window->call->operands.front();
    if (rows.lineage(time).time_shift.value_or(0) != 0) return reject_time(time);
    if (!order_by_time(time)) return false;
    hide_inner_bounds(time.at);
    const Flow input = flow_;
    UngroupedResolver ungrouped(input, *window, diagnostics_);
    GroupResolver groups(input, *window, diagnostics_);
    add(filter(query.where, ungrouped));
    std::vector<vpl::Call> results = output(query, groups, sorts);
    std::vector<vpl::Call> having = filter(query.having, groups);
    add(groups.take_calls());
    add(std::move(having));
    add(std::move(results));
    flow_.table_stream.reset();
    return true;
  }

  /// In VPL, a field named `window_start` or `window_end` would hide the bound of the next window.
  void hide_inner_bounds(SourceSpan at) {
    const auto is_bound = [](const Column& each) { return is_among(each.name, {"window_start", "window_end"}); };
    if (flow_.relation.is_open || std::erase_if(flow_.relation.columns, is_bound) == 0) return;
    std::vector<vpl::Argument> fields;
    fields.reserve(flow_.relation.columns.size());
    for (const Column& column : flow_.relation.columns) fields.push_back(nodes::argument(nodes::name(column.name, at)));
    add(nodes::operator_call("select", std::move(fields), at));
  }

  std::vector<vpl::Call> filter(const std::optional<Expression>& condition, Resolver& resolver) {
    if (!condition) return {};
    vpl::Argument test = nodes::argument(translate_condition(*condition, resolver, diagnostics_));
    return nodes::list(nodes::operator_call("where", nodes::list(std::move(test)), condition->at));
  }

  /// The operators for ORDER BY, LIMIT and SELECT. The flow becomes their result.
  std::vector<vpl::Call> output(const Query& query, RowResolver& resolver, bool sorts) {
    TranslatedSelect select = translate_select(query, flow_, resolver, diagnostics_);
    std::vector<vpl::Call> calls;
    if (sorts) {
      calls.push_back(translate_sort(query, flow_, resolver, diagnostics_));
      file_.streams.back().needs_finite_input = {"a final ORDER BY", "remove ORDER BY", query.order_at};
    } else if (query.limit) {
      vpl::Argument rows = nodes::argument(nodes::integer(*query.limit, query.at));
      calls.push_back(nodes::operator_call("limit", nodes::list(std::move(rows)), query.at));
    }
    if (select.call) calls.push_back(std::move(*select.call));
    flow_.relation = std::move(select.output);
    if (sorts) forget_times();
    return calls;
  }

  /// Makes `time` the event time, and the order in which the next operator receives the rows.
  bool order_by_time(const Expression& time) {
    RowResolver rows(flow_, diagnostics_);
    (void)translate_term(time, rows, diagnostics_);  // reports unknown columns
    if (!is_valid()) return false;
    const Column column = rows.lineage(time);
    if (flow_.table_stream) return column.origin ? set_time_column(*column.origin, time.at) : reject_time(time);
    if (!column.is_event_time && !column.time_shift) return reject_time(time);
    std::vector<vpl::Argument> new_time;
    if (column.time_shift) {
      new_time.push_back(nodes::argument(shifted_time(nodes::name(column.name, time.at), *column.time_shift)));
      forget_times();
      for (Column& each : flow_.relation.columns)
        each.is_event_time = each.name == column.name && column.time_shift == 0;
    }
    if (!file_.streams.back().links.empty()) start_stream(file_.streams.back().name);
    add(nodes::operator_call("sql.reorder", std::move(new_time), time.at));
    return true;
  }

  bool set_time_column(const Identifier& column, SourceSpan at) {
    std::optional<vpl::Name>& declared = file_.streams[*flow_.table_stream].time_column;
    if (declared && !is_same_name(column, {declared->text, at, !declared->any_case})) {
      return fail(code::unsupported, at, fmt::format("a second time column `{}` is not supported", column.text),
                  fmt::format("an earlier query orders these rows by `{}`; use the same column", declared->text));
    }
    declared = vpl::Name{column.text, at, !column.is_quoted};
    file_.streams[*flow_.table_stream].time_reading.is_optional = column.refers_to("proctime");
    flow_.time_column = column;
    for (Column& each : flow_.relation.columns) {
      each.is_event_time = each.origin && is_same_name(*each.origin, column);
      if (each.is_event_time && each.type == Type::unknown) each.type = Type::time_column;
    }
    return true;
  }

  bool reject_time(const Expression& time) {
    return fail(code::unsupported, time.at, "this value is not the event time of the rows",
                flow_.table_stream
                    ? "name a column of the table, not a computed value; `--time-format` sets how it is parsed"
                    : "select window_time after a window, or measure MATCH_ROWTIME() after a pattern, and use that "
                      "column; rows that ORDER BY has sorted have no event time");
  }

  void forget_times() {
    flow_.table_stream.reset();
    flow_.time_column.reset();
    for (Column& column : flow_.relation.columns) {
      column.is_event_time = false;
      column.time_shift.reset();
    }
  }

  void start_stream(vpl::Name source) {
    vpl::StreamDeclaration& stream = file_.streams.emplace_back();
    stream.name = {fmt::format("{}#{}", name_.text, ++streams_), name_.at};
    stream.is_sql = true;
    vpl::Step& step = stream.source.node.emplace<vpl::EventSource>().step;
    step.at = stream.source.at = source.at;
    step.type = std::move(source);
  }

  void add(vpl::Call call) { file_.streams.back().links.emplace_back(std::move(call)); }
  void add(std::vector<vpl::Call> calls) {
    for (vpl::Call& call : calls) add(std::move(call));
  }

  [[nodiscard]] bool is_valid() const {
    return std::ranges::count(std::span(diagnostics_.all()).subspan(checked_), Severity::error,
                              &Diagnostic::severity) == 0;
  }

  bool check_limit(const Query& query, std::size_t amount, std::size_t max, std::string_view what) {
    return amount <= max || fail(code::too_large, query.at, fmt::format("the SQL has more than {} {}", max, what),
                                 "simplify or split it");
  }

  bool fail(const char* error_code, SourceSpan at, std::string message, std::string_view help) {
    diagnostics_.error(error_code, at, std::move(message)).help = help;
    return false;
  }

  const vpl::Name& name_;
  FileTranslation& file_;
  Diagnostics& diagnostics_;
  std::size_t checked_;  // the diagnostics before this statement
  std::size_t depth_ = 0, streams_ = 0;
  Flow flow_;
};

}  // namespace

std::optional<Flow> translate_statement(const NamedQuery& statement, const vpl::Name& name, FileTranslation& file) {
  return QueryTranslation(name, file).run(statement);
}

/// A final `.select` becomes the `.emit`, unless it has a field that `.emit` reserves.
void emit_rows(vpl::StreamDeclaration& stream, const Flow& /*flow*/) {
  vpl::Call* const last = stream.links.empty() ? nullptr : &std::get<vpl::Call>(stream.links.back());
  const auto is_reserved = [](const vpl::Argument& field) { return field.name->text == "context"; };
  if (last != nullptr && last->name.text == "select" && std::ranges::none_of(last->arguments, is_reserved))
    last->name.text = "emit";
  else stream.links.emplace_back(nodes::operator_call("emit", {}, stream.name.at));
}

std::vector<Identifier> tables_read(const Query& query) {
  std::vector<Identifier> tables = query.from.subquery ? tables_read(*query.from.subquery) : std::vector{query.from.table};
  for (const NamedQuery& item : query.with) std::ranges::move(tables_read(*item.query), std::back_inserter(tables));
  return tables;
}

}  // namespace varpulis::sql
