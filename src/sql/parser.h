#pragma once
// The recursive-descent parser of SQL. It reports the first error of each statement.
#include <span>

#include "sql/query_syntax.h"
#include "sql/token_cursor.h"

namespace varpulis::sql {

/// The hint for an unsupported statement that starts with this upper-case word; empty for other words.
[[nodiscard]] std::string_view statement_alternative(std::string_view word);

[[nodiscard]] std::unique_ptr<Query> parse_query(TokenCursor& in);
[[nodiscard]] std::unique_ptr<Query> parse_subquery(TokenCursor& in);
/// After FROM.
void parse_from(TokenCursor& in, Query& query);
/// Empty if there is none.
[[nodiscard]] Identifier parse_alias(TokenCursor& in);
/// Rejects what may follow a table or a query in other engines.
void reject_other_clauses(TokenCursor& in);
/// Of a qualified name, the last part.
[[nodiscard]] Identifier parse_table_name(TokenCursor& in);
/// The optional list of columns after the name of a table.
[[nodiscard]] TableAlias parse_column_names(TokenCursor& in, Identifier table);
/// What may follow the arguments of a call: IGNORE NULLS, RESPECT NULLS and OVER.
void parse_over(TokenCursor& in, Expression& call);

struct NamedWindow {
  Identifier name;
  Over over;
};

/// After WINDOW.
[[nodiscard]] std::vector<NamedWindow> parse_named_windows(TokenCursor& in);
/// Completes the OVER clauses of the query that name a window.
void apply_named_windows(TokenCursor& in, std::span<const NamedWindow> windows, Query& query);

[[nodiscard]] Expression parse_expression(TokenCursor& in);
[[nodiscard]] Expression parse_operand(TokenCursor& in);
/// An expression without comparisons and logical operators.
[[nodiscard]] Expression parse_value(TokenCursor& in);
[[nodiscard]] SortKey parse_sort_key(TokenCursor& in);
/// Parses a type, and returns the cast of `value` to it.
[[nodiscard]] Expression parse_cast_type(TokenCursor& in, Expression value);
[[nodiscard]] Expression parse_interval(TokenCursor& in);
[[nodiscard]] bool is_interval_unit(std::string_view word);
[[nodiscard]] MatchRecognize parse_match(TokenCursor& in);

}  // namespace varpulis::sql
