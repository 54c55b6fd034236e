// SELECT and FROM.
#include "sql/parser.h"

namespace varpulis::sql {
namespace {

std::unique_ptr<Query> parse_subquery(TokenCursor& in) {
  if (!in.accept("(")) in.fail_expected("`(`");
  std::unique_ptr<Query> query = in.nested(parse_query);
  in.expect(")");
  return query;
}

/// Rejects what may follow a table or a query in other engines.
void reject_other_clauses(TokenCursor& in) {
  if (in.at_any({"JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS", "NATURAL", "ASOF"}))
    in.reject("JOIN", "in VPL, write `join(A, B) .on(A.id == B.id) .window(5m)`, or look up values with `.enrich`");
  in.reject_any({"UNION"}, "define a view for each query, and combine them in VPL with `merge(A, B)`");
  in.reject_any({"INTERSECT", "EXCEPT", "MINUS"}, "in VPL, use `join(A, B)` or `left_join(A, B)`");
  in.reject_any({"WINDOW", "QUALIFY"}, "use TUMBLE, HOP or SESSION in FROM; in VPL, `.top` ranks the rows of a window");
  in.reject_any({"PIVOT", "UNPIVOT"}, "use aggregates with FILTER, or `.process` in VPL");
  in.reject_any({"OFFSET", "TABLESAMPLE"}, "select the rows with WHERE or LIMIT");
  in.reject_any({"EMIT"}, "remove it; each result is emitted once, when it is final");
}

/// Empty if there is none.
Identifier parse_alias(TokenCursor& in) {
  const bool is_implied =
      in.at_name() && !in.at_reserved_word() && !in.at_any({"GROUP", "ORDER", "LIMIT", "FETCH", "MATCH_RECOGNIZE"});
  return in.accept("AS") || is_implied ? in.name("an alias") : Identifier{};
}

TableAlias parse_table_alias(TokenCursor& in) {
  reject_other_clauses(in);
  if (in.at_any({"( PARTITION BY", "( ORDER BY"}, 1) && !in.at("MATCH_RECOGNIZE")) in.fail_expected("MATCH_RECOGNIZE");
  return parse_column_names(in, parse_alias(in));
}

void parse_table(TokenCursor& in, From& from) {
  if (in.at_name() && in.at("(", 1)) {
    in.reject(fmt::format("the table function {}", in.peek().text),
              "use TUMBLE, HOP or SESSION; in VPL, `.process` expands rows, and `early:` emits cumulative windows");
  }
  if (in.at("(")) from.subquery = parse_subquery(in);
  else from.table = parse_table_name(in);
}

std::vector<Expression> parse_session_keys(TokenCursor& in) {
  const bool has_parentheses = in.accept("(");
  std::vector<Expression> keys;
  do { keys.push_back(parse_expression(in)); } while (!in.at_any({", DESCRIPTOR", ", TIMECOL =>"}) && in.accept(","));
  in.check_limit(keys.size(), list_items_max, "items in a list");
  if (has_parentheses) in.expect(")");
  return keys;
}

/// Named arguments must be in the order of the parameters.
void parse_window_intervals(TokenCursor& in, Expression& call) {
  std::vector<std::string_view> parameters = {"SIZE", "OFFSET"};
  if (call.text == "HOP") parameters.insert(parameters.begin(), "SLIDE");
  if (call.text == "SESSION") parameters = {"GAP"};
  for (const std::string_view parameter : parameters) {
    if (!in.accept(",")) return;
    if (in.at("=>", 1)) in.expect(fmt::format("{} =>", parameter));
    call.operands.push_back(parse_interval(in));
  }
}

void parse_window_function(TokenCursor& in, From& from) {
  const Token& name = in.take();
  WindowFunction window{.call = {.kind = Expression::Kind::call, .at = name.at, .text = name.text}};
  in.expect("(");
  in.accept("DATA =>");
  in.accept("TABLE");
  parse_table(in, from);
  if (name.text == "SESSION" && in.accept("PARTITION BY")) window.partition_by = parse_session_keys(in);
  in.expect(",");
  in.accept("TIMECOL =>");
  in.expect("DESCRIPTOR (");
  window.call.operands.push_back(parse_expression(in));
  in.expect(")");
  parse_window_intervals(in, window.call);
  in.expect(")");
  from.window = std::move(window);
}

void parse_from(TokenCursor& in, From& from) {
  const bool is_wrapped = in.accept("TABLE (");
  if (in.at_any({"TUMBLE (", "HOP (", "SESSION ("})) parse_window_function(in, from);
  else parse_table(in, from);
  if (is_wrapped) in.expect(")");
  from.alias = parse_table_alias(in);
  if (in.at("MATCH_RECOGNIZE")) {
    if (from.window)
      in.reject("MATCH_RECOGNIZE directly over a window function", "aggregate the windows in a subquery");
    from.match = std::make_unique<MatchRecognize>(parse_match(in));
    from.match_alias = parse_table_alias(in);
  }
  if (in.at(",")) in.reject("a join of several tables", "in VPL, write `join(A, B) .on(A.id == B.id) .window(5m)`");
}

NamedExpression parse_select_item(TokenCursor& in) {
  NamedExpression item{.value = parse_expression(in)};
  if (item.value.kind != Expression::Kind::star) item.name = parse_alias(in);
  else in.reject_any({"EXCEPT", "EXCLUDE", "REPLACE"}, "list the columns");
  return item;
}

Expression parse_group_key(TokenCursor& in) {
  in.reject_any({"GROUPING SETS", "ROLLUP (", "CUBE (", "ALL"}, "list the keys, with one query for each grouping");
  return parse_expression(in);
}

void parse_select(TokenCursor& in, Query& query) {
  in.reject_any({"VALUES"}, statement_alternative("VALUES"));
  in.expect("SELECT");
  in.reject_any({"DISTINCT"}, "use GROUP BY over a window, or `.distinct(key)` in VPL");
  if (in.at(Token::Kind::number, 1)) in.reject_any({"TOP"}, "use LIMIT");
  if (!in.at_any({".", ","}, 1)) in.accept("ALL");
  query.items = in.list(parse_select_item);
  if (!in.accept("FROM")) in.fail_expected("`,` or FROM");
  parse_from(in, query.from);
  if (in.accept("WHERE")) query.where = parse_expression(in);
  if (in.accept("GROUP")) {
    in.expect("BY");
    query.group_by = in.list(parse_group_key);
  }
  if (in.accept("HAVING")) query.having = parse_expression(in);
}

std::optional<std::int64_t> parse_limit(TokenCursor& in) {
  if (in.accept("LIMIT ALL")) return std::nullopt;
  if (in.accept("LIMIT")) return in.count("a row count", INT64_MAX);
  if (!in.accept("FETCH FIRST") && !in.accept("FETCH NEXT")) return std::nullopt;
  const std::int64_t rows = in.at_any({"ROW", "ROWS"}) ? 1 : in.count("a row count", INT64_MAX);
  if (!in.accept("ROW")) in.expect("ROWS");
  in.reject_any({"WITH TIES"}, "write ONLY");
  in.expect("ONLY");
  return rows;
}

NamedQuery parse_with_item(TokenCursor& in) {
  if (in.at("RECURSIVE")) in.reject("WITH RECURSIVE", "use MATCH_RECOGNIZE, or a function with `.process` in VPL");
  TableAlias alias = parse_column_names(in, parse_table_name(in));
  in.expect("AS");
  return {.alias = std::move(alias), .query = parse_subquery(in)};
}

}  // namespace

TableAlias parse_column_names(TokenCursor& in, Identifier table) {
  TableAlias alias{.name = std::move(table)};
  if (alias.name.text.empty() || !in.accept("(")) return alias;
  alias.columns = in.list([](TokenCursor& names) { return names.name("a column name"); });
  in.expect(")");
  return alias;
}

Identifier parse_table_name(TokenCursor& in) {
  if (in.at_reserved_word() || !in.at_name())
    in.fail_expected("a table name", "a table is an event type; for the input file orders.csv, write FROM orders");
  Identifier name = in.name("a table name");
  while (in.accept(".")) {
    if (in.at_any({"CSV", "TSV", "JSON", "JSONL", "PARQUET"}))
      in.reject("a file name as a table name", "write the name without its extension, and pass the file as input");
    name = in.name("a table name");
  }
  return name;
}

std::unique_ptr<Query> parse_query(TokenCursor& in) {
  auto query = std::make_unique<Query>();
  if (in.accept("WITH")) query->with = in.list(parse_with_item);
  query->at = in.peek().at;
  if (in.at("(")) {
    query->items.push_back({.value = {.kind = Expression::Kind::star, .at = query->at}});
    query->from.subquery = parse_subquery(in);
    if (query->with.empty() && (in.at(Token::Kind::end) || in.at_any({";", ")"})))
      return std::move(query->from.subquery);
  } else {
    parse_select(in, *query);
  }
  if (const SourceSpan keyword = in.peek().at; in.accept("ORDER")) {
    in.expect("BY");
    query->order_at = in.since(keyword);
    query->order_by = in.list(parse_sort_key);
  }
  query->limit = parse_limit(in);
  reject_other_clauses(in);
  return query;
}

}  // namespace varpulis::sql
