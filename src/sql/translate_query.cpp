#include "sql/translate_query.h"

#include <set>

#include "sql/codes.h"
#include "sql/limits.h"
#include "sql/translate_joins.h"
#include "sql/translate_match.h"
#include "sql/translate_select.h"
#include "sql/window_clause.h"

namespace varpulis::sql {
namespace {

/// The WITH items that a query can read.
struct WithScope {
  std::span<const NamedQuery> items;
  const WithScope* outer = nullptr;
};

/// Where a table or subquery is read.
struct Reading {
  const Query& query;
  const WithScope& with;
  std::size_t depth = 0;
  std::span<const ColumnLimit> limits = {};
};

/// Works from the tables outward. Each step returns false or none after an error.
class QueryTranslation {
 public:
  QueryTranslation(const vpl::Name& name, FileTranslation& file) : name_(name), file_(file), scope_(name, file) {}

  std::optional<Flow> run(const NamedQuery& statement) {
    std::optional<Chain> chain = translate(*statement.query, nullptr, 0, {});
    if (!chain || !set_alias(*chain, statement.alias)) return std::nullopt;
    if (chain->flow.stream + 1 != file_.streams.size()) chain->start_stream();
    chain->stream().name = name_;
    return std::move(chain->flow);
  }

 private:
  std::optional<Chain> translate(const Query& query, const WithScope* outer, std::size_t depth,
                                 std::span<const ColumnLimit> limits) {
    if (!check_limit(query, depth + 1, nesting_max, "nested subqueries and WITH references") ||
        !check_limit(query, ++file_.queries, program_queries_max, "SELECT blocks") || !check_with(query))
      return std::nullopt;
    const WithScope with{query.with, outer};
    const bool filters_rows = query.joins.empty() && !query.from.match && query.from.alias.columns.empty();
    const std::vector<ColumnLimit> own_limits = filters_rows ? column_limits(query.where) : std::vector<ColumnLimit>();
    std::optional<Chain> chain =
        read(query.from, {query, with, depth + 1, own_limits}, !groups_by_table_function(query));
    // As in standard SQL, the order of a subquery matters only to its LIMIT.
    SelectOptions options{.where = query.where, .sorts = depth == 0 || query.limit, .limits = limits};
    if (!chain || !join_tables(*chain, {query, with, depth + 1}, options.where) || !add_select(*chain, query, options))
      return std::nullopt;
    file_.columns += chain->flow.relation.columns.size();
    return check_limit(query, file_.columns, program_columns_max, "columns") ? std::move(chain) : std::nullopt;
  }

  bool check_with(const Query& query) {
    std::set<std::string> names;
    return std::ranges::all_of(query.with, [&](const NamedQuery& item) {
      const Identifier& name = item.alias.name;
      return names.insert(ascii_upper(name.text)).second ||
             scope_.fail(code::invalid, name.at, fmt::format("WITH defines `{}` twice", name.text),
                         "rename one of them");
    });
  }

  bool join_tables(Chain& chain, const Reading& reading, std::optional<Expression>& where) {
    std::vector<JoinedTable> tables;
    for (const Join& join : reading.query.joins) {
      JoinedTable& table = tables.emplace_back();
      if (join.right.file || join.right.unnest) continue;
      if (join.as_of) {
        if (!read_versions(chain, join, reading, table)) return false;
        continue;
      }
      table.rows = read(join.right, reading, true);
      if (!table.rows) return false;
    }
    return tables.empty() || add_joins(chain, reading.query, std::move(tables), where);
  }

  /// With finite input, processing time sees the final rows of a table, wherever its file is on the command line.
  bool read_versions(const Chain& left, const Join& join, const Reading& reading, JoinedTable& to) {
    const From& from = join.right;
    const Expression time = join.as_of.value_or(Expression());
    DeclaredTable* const table =
        from.subquery || from.window || from.match ? nullptr : declared_table(from.table, reading.with);
    const bool has_key = table != nullptr && !table->primary_key.empty(),
               is_now = is_processing_time(left, time, table);
    if (has_key && (!is_now || !file_.input_ends)) return (to.stored = table) != nullptr;
    if (!is_now && is_inserted_into(from.table)) {
      return scope_.fail(
          code::unsupported, from.table.at,
          fmt::format("FOR SYSTEM_TIME AS OF cannot read `{}`, because this script inserts into it", from.table.text),
          "run the join as a second script");
    }
    if (!is_now) {
      return scope_.fail(code::unsupported, time.at,
                         "FOR SYSTEM_TIME AS OF an event time needs a table with a primary key",
                         "declare the table with CREATE TABLE, a PRIMARY KEY and WATERMARK FOR its time column");
    }
    to.rows = has_key ? read_by_primary_key(scope_, *table, from.table.at) : read(from, reading, true);
    if (to.rows && has_key) to.rows->flow.alias = from.table;
    return to.rows && (!has_key || set_alias(*to.rows, from.alias));
  }

  /// The column may be one of a table that has not been joined yet.
  bool is_processing_time(const Chain& left, const Expression& time, const DeclaredTable* right) const {
    const auto is_call = [](const Expression& value) {
      return value.kind == Expression::Kind::call && value.text == "PROCTIME";
    };
    const auto is_arrival = [](const TableColumn& origin) { return origin.name.refers_to(arrival_column); };
    if (is_call(time) || std::ranges::any_of(left.rows().lineage(time).origins, is_arrival)) return true;
    const auto declares_it = [&](const DeclaredTable& table) {
      return std::ranges::any_of(table.columns, [&](const NamedExpression& column) {
        return time.kind == Expression::Kind::column && time.path.back().refers_to(column.name.text) &&
               is_call(column.value);
      });
    };
    const bool is_of_left = time.kind == Expression::Kind::column && !left.rows().lineage(time).origins.empty();
    return !is_of_left && (right != nullptr ? std::ranges::any_of(file_.tables, declares_it) : false);
  }

  std::optional<Chain> read(const From& from, const Reading& reading, bool expands_windows) {
    std::optional<Chain> chain = from.subquery ? translate(*from.subquery, &reading.with, reading.depth, reading.limits)
                                 : !from.union_all.empty() ? read_union(from.union_all, reading)
                                                           : read_table(from.table, reading);
    if (!chain) return std::nullopt;
    chain->flow.alias = from.table;
    if (from.window && expands_windows && !add_window_columns(*chain, *from.window)) return std::nullopt;
    const bool is_valid = set_alias(*chain, from.alias) &&
                          (!from.match || (add_match(*chain, *from.match) && set_alias(*chain, from.match_alias)));
    return is_valid ? std::move(chain) : std::nullopt;
  }

  std::optional<Chain> read_union(std::span<const Query> queries, const Reading& reading) {
    std::vector<Chain> operands;
    for (const Query& query : queries) {
      std::optional<Chain> operand = translate(query, &reading.with, reading.depth, {});
      if (!operand) return std::nullopt;
      operands.push_back(std::move(*operand));
    }
    return union_all(std::move(operands), queries);
  }

  /// Null if the name is unknown, or means a view or a WITH item.
  DeclaredTable* declared_table(const Identifier& name, const WithScope& innermost) {
    const auto has_name = [&](const Identifier& other) { return is_same_name(name, other); };
    for (const WithScope* with = &innermost; with != nullptr; with = with->outer) {
      if (std::ranges::any_of(with->items, [&](const NamedQuery& item) { return has_name(item.alias.name); }))
        return nullptr;
    }
    const auto table = std::ranges::find_if(file_.tables, has_name, &DeclaredTable::name);
    return table == file_.tables.end() || std::ranges::any_of(file_.views, has_name, &View::name) ? nullptr : &*table;
  }

  [[nodiscard]] bool is_inserted_into(const Identifier& name) const {
    return std::ranges::any_of(file_.views,
                               [&](const View& view) { return view.is_insert && is_same_name(name, view.name); });
  }

  std::optional<Chain> read_table(const Identifier& table, const Reading& reading) {
    for (const WithScope* with = &reading.with; with != nullptr; with = with->outer) {
      for (std::size_t i = 0; i < with->items.size(); ++i) {
        const NamedQuery& item = with->items[i];
        if (!is_same_name(table, item.alias.name)) continue;
        const WithScope earlier{with->items.first(i), with->outer};
        std::optional<Chain> chain =
            translate(*item.query, &earlier, reading.depth,
                      item.alias.columns.empty() ? reading.limits : std::span<const ColumnLimit>());
        return chain && set_alias(*chain, item.alias) ? std::move(chain) : std::nullopt;
      }
    }
    if (DeclaredTable* const declared = declared_table(table, reading.with))
      return read_declared_table(scope_, *declared, reading.query, table.at);
    const auto view =
        std::ranges::find_if(file_.views, [&](const View& each) { return is_same_name(table, each.name); });
    if (view == file_.views.end()) {
      Chain chain(scope_, {.relation = {.columns = {}, .is_open = true}},
                  source_named({table.text, table.at, !table.is_quoted}));
      chain.flow.table_streams = {chain.flow.stream};
      return chain;
    }
    if (!view->flow) {
      scope_.fail(code::invalid, table.at, fmt::format("view `{}` is read before it is defined", table.text),
                  "define it first, under a name that no table has");
      return std::nullopt;
    }
    view->is_read = true;
    return Chain(scope_, *view->flow, source_named({view->name.text, table.at}));
  }

  bool set_alias(Chain& chain, const TableAlias& alias) {
    if (!alias.name.text.empty()) chain.flow.alias = alias.name;
    if (alias.columns.empty()) return true;
    const Relation& relation = chain.flow.relation;
    std::vector<std::string> names(alias.columns.size());
    std::ranges::transform(alias.columns, names.begin(), &Identifier::text);
    if (relation.is_open || names.size() != relation.columns.size() ||
        std::set(names.begin(), names.end()).size() != names.size()) {
      return scope_.fail(code::invalid, alias.name.at,
                         fmt::format("the column list of `{}` does not match its query", alias.name.text),
                         "select the columns explicitly, and give each a different name");
    }
    chain.rename(names, alias.name.at);
    return true;
  }

  bool check_match(const MatchRecognize& clause) {
    if (clause.order_by.empty()) {
      return scope_.fail(code::unsupported, clause.at, "MATCH_RECOGNIZE without ORDER BY is not supported",
                         "add ORDER BY with the time column, or ORDER BY proctime for the order of arrival");
    }
    if (clause.order_by.front().is_descending) {
      return scope_.fail(code::unsupported, clause.order_by.front().value.at,
                         "descending time order is not supported in MATCH_RECOGNIZE",
                         "remove DESC, and reverse the pattern");
    }
    for (const std::vector<NamedExpression>* const expressions : {&clause.measures, &clause.definitions}) {
      for (const NamedExpression& each : *expressions) {
        if (const Expression* const call = first_over(each.value))
          return scope_.fail(code::invalid, call->at, "OVER is not allowed in MATCH_RECOGNIZE",
                             "use PREV, NEXT or a running aggregate");
      }
    }
    return true;
  }

  bool add_match(Chain& chain, const MatchRecognize& clause) {
    if (!check_match(clause)) return false;
    const std::optional<std::int64_t> shift = chain.order_by_time(clause.order_by.front().value);
    if (!shift) return false;
    RowResolver rows = chain.rows();
    TranslatedMatch match = translate_match(clause, chain.flow.relation, rows, file_.diagnostics);
    chain.add(std::move(match.call));
    match.output.needs_projection = chain.flow.relation.needs_projection && !match.output.is_open;
    chain.flow.relation = std::move(match.output);
    chain.leave_tables();
    if (*shift != 0) chain.forget_times();
    return scope_.is_valid();
  }

  bool check_limit(const Query& query, std::size_t amount, std::size_t max, std::string_view what) {
    return amount <= max || scope_.fail(code::too_large, query.at,
                                        fmt::format("the SQL has more than {} {}", max, what), "simplify or split it");
  }

  const vpl::Name& name_;
  FileTranslation& file_;
  StatementScope scope_;
};

void add_tables_read(const Query& query, std::vector<Identifier>& to);

void add_tables_read(const From& from, std::vector<Identifier>& to) {
  if (!from.table.text.empty()) to.push_back(from.table);
  if (from.subquery) add_tables_read(*from.subquery, to);
  for (const Query& operand : from.union_all) add_tables_read(operand, to);
}

void add_tables_read(const Query& query, std::vector<Identifier>& to) {
  add_tables_read(query.from, to);
  for (const Join& join : query.joins) add_tables_read(join.right, to);
  for (const NamedQuery& item : query.with) add_tables_read(*item.query, to);
}

}  // namespace

std::optional<Flow> translate_statement(const NamedQuery& statement, const vpl::Name& name, FileTranslation& file) {
  return QueryTranslation(name, file).run(statement);
}

std::vector<Identifier> tables_read(const Query& query) {
  std::vector<Identifier> tables;
  add_tables_read(query, tables);
  return tables;
}

}  // namespace varpulis::sql
