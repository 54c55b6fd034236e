// Queries: WITH, SELECT and UNION.
#include "sql/parser.h"

namespace varpulis::sql {
namespace {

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

void parse_select(TokenCursor& in, Query& query, std::vector<NamedWindow>& windows) {
  in.reject_any({"VALUES"}, statement_alternative("VALUES"));
  in.expect("SELECT");
  in.reject_any({"DISTINCT ON"}, "write QUALIFY ROW_NUMBER() OVER (PARTITION BY key ORDER BY time) = 1");
  query.is_distinct = in.accept("DISTINCT");
  if (in.at(Token::Kind::number, 1)) in.reject_any({"TOP"}, "use LIMIT");
  if (!in.at_any({".", ","}, 1)) in.accept("ALL");
  query.items = in.list(parse_select_item);
  if (!in.accept("FROM")) in.fail_expected("`,` or FROM");
  parse_from(in, query);
  if (in.accept("WHERE")) query.where = parse_expression(in);
  if (in.accept("GROUP")) {
    in.expect("BY");
    query.group_by = in.list(parse_group_key);
  }
  if (in.accept("HAVING")) query.having = parse_expression(in);
  if (in.accept("WINDOW")) windows = parse_named_windows(in);
  if (in.accept("QUALIFY")) query.qualify = parse_expression(in);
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

/// `SELECT * FROM` a source that the caller sets.
Query all_columns(SourceSpan at) {
  Query query{.at = at};
  query.items.push_back({.value = {.kind = Expression::Kind::star, .at = at}});
  return query;
}

struct QueryTerm {
  Query query;
  std::vector<NamedWindow> windows = {};
  bool is_in_parentheses = false;
};

QueryTerm parse_query_term(TokenCursor& in) {
  QueryTerm term{.query = {.at = in.peek().at}, .is_in_parentheses = in.at("(")};
  if (term.is_in_parentheses) {
    term.query = all_columns(term.query.at);
    term.query.from.subquery = parse_subquery(in);
  } else {
    parse_select(in, term.query, term.windows);
  }
  return term;
}

Query as_operand(TokenCursor& in, QueryTerm term) {
  apply_named_windows(in, term.windows, term.query);
  return std::move(term.query);
}

/// UNION is `SELECT DISTINCT *` from UNION ALL.
QueryTerm parse_unions(TokenCursor& in, QueryTerm first) {
  Query all = all_columns(in.peek().at);
  all.from.union_all.push_back(as_operand(in, std::move(first)));
  for (std::size_t depth = 0; in.accept("UNION");) {
    const bool keeps_duplicates = in.accept("ALL");
    if (!keeps_duplicates) in.accept("DISTINCT");
    if (keeps_duplicates && all.is_distinct) {
      Query outer = all_columns(all.at);
      outer.from.union_all.push_back(std::move(all));
      all = std::move(outer);
      in.check_limit(++depth, nesting_max, "nesting levels");
    }
    all.is_distinct = !keeps_duplicates;
    all.from.union_all.push_back(as_operand(in, parse_query_term(in)));
    in.check_limit(all.from.union_all.size(), list_items_max, "queries in a UNION");
  }
  return {.query = std::move(all)};
}

}  // namespace

std::unique_ptr<Query> parse_subquery(TokenCursor& in) {
  if (!in.accept("(")) in.fail_expected("`(`");
  std::unique_ptr<Query> query = in.nested(parse_query);
  in.expect(")");
  return query;
}

std::unique_ptr<Query> parse_query(TokenCursor& in) {
  std::vector<NamedQuery> with;
  if (in.accept("WITH")) with = in.list(parse_with_item);
  QueryTerm term = parse_query_term(in);
  if (in.at("UNION")) term = parse_unions(in, std::move(term));
  Query& query = term.query;
  if (term.is_in_parentheses && with.empty() && (in.at(Token::Kind::end) || in.at_any({";", ")"})))
    return std::move(query.from.subquery);
  query.with = std::move(with);
  if (const SourceSpan keyword = in.peek().at; in.accept("ORDER")) {
    in.expect("BY");
    query.order_at = in.since(keyword);
    query.order_by = in.list(parse_sort_key);
  }
  query.limit = parse_limit(in);
  reject_other_clauses(in);
  return std::make_unique<Query>(as_operand(in, std::move(term)));
}

}  // namespace varpulis::sql
