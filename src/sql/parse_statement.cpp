// Statements.
#include "sql/parser.h"

namespace varpulis::sql {
namespace {

NamedQuery parse_statement(TokenCursor& in) {
  NamedQuery statement{.at = in.peek().at};
  if (in.accept("CREATE")) {
    for (const std::string_view option : {"OR REPLACE", "TEMPORARY", "TEMP", "MATERIALIZED"}) in.accept(option);
    if (in.at_name() && !in.at("VIEW")) in.reject("CREATE " + in.peek().text, statement_alternative("CREATE"));
    in.expect("VIEW");
    in.accept("IF NOT EXISTS");
    statement.alias = parse_column_names(in, parse_table_name(in));
    in.expect("AS");
  }
  if (const std::string_view help = statement_alternative(in.peek().text); !help.empty())
    in.reject(in.peek().text, help);
  statement.query = parse_query(in);
  statement.at = in.since(statement.at);
  if (!in.at(Token::Kind::end) && !in.at(";")) in.fail_expected("`;` or the end of the query");
  return statement;
}

}  // namespace

std::string_view statement_alternative(std::string_view word) {
  if (is_among(word, {"CREATE", "ALTER", "DROP", "USE", "SET", "GRANT", "BEGIN", "DECLARE"}))
    return "tables are event types and need no definition; declare events and connectors in a VPL program that imports "
           "this file";
  if (is_among(word, {"INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE", "COPY"}))
    return "to write results, define a view, import it in VPL and add `stream Out = my_view .to(Sink)`";
  if (is_among(word, {"EXPLAIN", "DESCRIBE", "SHOW"})) return "run `varpulis explain` on a query to see its plan";
  return word == "VALUES" ? "put the rows into a CSV file, and pass it as the input" : "";
}

std::vector<NamedQuery> parse_statements(TokenCursor& in) {
  std::vector<NamedQuery> statements;
  std::size_t count = 0;
  while (count == 0 || !in.at(Token::Kind::end)) {
    if (in.accept(";")) continue;
    if (!in.check_limit(++count, program_queries_max, "statements")) break;
    NamedQuery statement = parse_statement(in);
    if (in.has_failed()) in.recover();
    else statements.push_back(std::move(statement));
  }
  return statements;
}

}  // namespace varpulis::sql
