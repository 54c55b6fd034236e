// FROM: tables, window functions and joins.
#include "sql/parser.h"

namespace varpulis::sql {
namespace {

TableAlias parse_table_alias(TokenCursor& in) {
  reject_other_clauses(in);
  if (in.at_any({"( PARTITION BY", "( ORDER BY"}, 1) && !in.at("MATCH_RECOGNIZE")) in.fail_expected("MATCH_RECOGNIZE");
  return parse_column_names(in, parse_alias(in));
}

void parse_table(TokenCursor& in, From& from) {
  if (in.at("LATERAL"))
    in.reject("LATERAL",
              "use UNNEST, a join on equal keys, or ROW_NUMBER() OVER (PARTITION BY ...) for the top N of each key");
  if (in.at_name() && in.at("(", 1)) {
    in.reject(fmt::format("the table function {}", in.peek().text),
              "use TUMBLE, HOP, CUMULATE or SESSION, or `FROM t CROSS JOIN UNNEST(t.items) AS u(item)`");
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
  if (call.text == "CUMULATE") parameters.insert(parameters.begin(), "STEP");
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

void parse_rows(TokenCursor& in, From& from) {
  const bool is_wrapped = in.accept("TABLE (");
  if (in.at_any({"TUMBLE (", "HOP (", "CUMULATE (", "SESSION ("})) parse_window_function(in, from);
  else parse_table(in, from);
  if (is_wrapped) in.expect(")");
}

void parse_alias_and_match(TokenCursor& in, From& from) {
  from.alias = parse_table_alias(in);
  if (!in.at("MATCH_RECOGNIZE")) return;
  if (from.window || from.file || from.unnest)
    in.reject("MATCH_RECOGNIZE directly over a table function or a file", "put its input into a subquery");
  from.match = std::make_unique<MatchRecognize>(parse_match(in));
  from.match_alias = parse_table_alias(in);
}

std::optional<Expression> parse_as_of(TokenCursor& in) {
  if (!in.accept("FOR SYSTEM_TIME")) return std::nullopt;
  in.expect("AS OF");
  return parse_expression(in);
}

void parse_joined_table(TokenCursor& in, Join& join) {
  From& right = join.right;
  if (in.accept("UNNEST (") || in.accept("LATERAL UNNEST (")) {
    Expression value = parse_expression(in);
    in.expect(")");
    right.unnest = {.value = std::move(value), .has_ordinality = in.accept("WITH ORDINALITY")};
  } else if (in.at(Token::Kind::string)) {
    const Token& path = in.take();
    right.file = {.text = path.text, .at = path.at};
  } else {
    parse_rows(in, right);
    join.as_of = parse_as_of(in);
  }
  parse_alias_and_match(in, right);
  if (!join.as_of && !right.file && !right.unnest) join.as_of = parse_as_of(in);
}

/// None if no join follows.
std::optional<Join> parse_join(TokenCursor& in) {
  Join join{.at = in.peek().at};
  in.reject_any({"NATURAL"}, "name the columns with ON or USING");
  in.reject_any({"ASOF"}, "write JOIN t FOR SYSTEM_TIME AS OF ts, and declare t with a PRIMARY KEY and a WATERMARK");
  in.reject_any({"SEMI JOIN", "ANTI JOIN", "LEFT SEMI", "LEFT ANTI"},
                "write JOIN with SELECT DISTINCT, or LEFT JOIN and test the key of its right side with IS NULL");
  const bool is_cross = in.accept(",") || in.accept("CROSS JOIN");
  if (!is_cross) {
    if (!in.at_any({"JOIN", "INNER", "LEFT", "RIGHT", "FULL"})) return std::nullopt;
    if (in.accept("LEFT")) join.kind = Join::Kind::left;
    else if (in.accept("RIGHT")) join.kind = Join::Kind::right;
    else if (in.accept("FULL")) join.kind = Join::Kind::full;
    in.accept(join.kind == Join::Kind::inner ? "INNER" : "OUTER");
    in.expect("JOIN");
  }
  join.at = in.since(join.at);
  parse_joined_table(in, join);
  if (is_cross || (join.right.unnest && !in.at("ON"))) return join;
  if (in.accept("USING (")) {
    join.using_columns = in.list([](TokenCursor& names) { return names.name("a column name"); });
    in.expect(")");
  } else {
    if (!in.accept("ON")) in.fail_expected("ON or USING");
    join.on = parse_expression(in);
  }
  return join;
}

}  // namespace

void reject_other_clauses(TokenCursor& in) {
  in.reject_any({"INTERSECT", "EXCEPT", "MINUS"},
                "write JOIN, or LEFT JOIN and test the key of its right side with IS NULL");
  in.reject_any({"PIVOT", "UNPIVOT"}, "use aggregates with FILTER, or UNNEST");
  in.reject_any({"OFFSET", "TABLESAMPLE"}, "select the rows with WHERE or LIMIT");
  in.reject_any({"EMIT"}, "remove it; a window is emitted when it is final, and other groups when they change");
}

Identifier parse_alias(TokenCursor& in) {
  const bool is_clause = in.at_any({"GROUP", "ORDER", "LIMIT", "FETCH", "MATCH_RECOGNIZE", "UNION"});
  // These words remain aliases of columns where they cannot start a clause.
  const bool is_last =
      in.at(Token::Kind::end, 1) || in.at_any({",", "FROM", ")", ";", "WHERE", "GROUP BY", "ORDER BY"}, 1);
  const bool continues = in.at_any({"JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS", "NATURAL", "ASOF", "SEMI JOIN",
                                    "ANTI JOIN", "ON", "USING (", "FOR SYSTEM_TIME", "WINDOW", "QUALIFY"});
  const bool is_implied = in.at_name() && !in.at_reserved_word() &&
                          (!is_clause || in.at_any({"UNION ,", "UNION FROM"})) && (!continues || is_last);
  return in.accept("AS") || is_implied ? in.name("an alias") : Identifier{};
}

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

void parse_from(TokenCursor& in, Query& query) {
  parse_rows(in, query.from);
  parse_alias_and_match(in, query.from);
  while (std::optional<Join> join = parse_join(in)) {
    query.joins.push_back(std::move(*join));
    in.check_limit(query.joins.size(), nesting_max, "joins in a query");
  }
}

}  // namespace varpulis::sql
