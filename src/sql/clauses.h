#pragma once
// The translation of each clause that needs more than a few operators. Each returns false or none after an error.
#include "sql/chain.h"

namespace varpulis::sql {

// mentioned_columns.cpp
/// Calls `visit` for each column and `*` that the clauses of the query read, without those of its subqueries.
void for_each_mentioned_column(const Query& query, const std::function<void(const Expression&)>& visit);
/// Gives an open relation the columns that the query reads of it, and no others. `is_own` selects the references.
void close_relation(Chain& chain, const Query& query, const std::function<bool(const Expression&)>& is_own);

// read_table.cpp
/// `reader` is the query that names the table.
[[nodiscard]] std::optional<Chain> read_declared_table(StatementScope& scope, DeclaredTable& table, const Query& reader,
                                                       SourceSpan at);
/// The rows of the VPL table that stores the latest row of each primary key. It is declared on first use.
[[nodiscard]] std::optional<Flow> stored_table(StatementScope& scope, DeclaredTable& table, SourceSpan at);
/// The latest row of each primary key.
[[nodiscard]] std::optional<Chain> read_by_primary_key(StatementScope& scope, DeclaredTable& table, SourceSpan at);

// translate_groups.cpp
/// WHERE, GROUP BY and HAVING of `query`, and the SELECT list, ORDER BY and LIMIT of `results`.
[[nodiscard]] bool add_groups(Chain& chain, const Query& query, const Query& results);
/// A window table function as rows with `window_start`, `window_end` and `window_time`.
[[nodiscard]] bool add_window_columns(Chain& chain, const WindowFunction& function);

// translate_over.cpp
/// The largest value of an output column that a later filter accepts.
struct ColumnLimit {
  Identifier column;
  std::int64_t max = 0;
};
/// Of the conditions `column <= n` and their equivalents.
[[nodiscard]] std::vector<ColumnLimit> column_limits(const std::optional<Expression>& condition);
/// The conjuncts that the limit of a ROW_NUMBER does not guarantee already.
[[nodiscard]] std::optional<Expression> without_applied_limits(const Chain& chain,
                                                               const std::optional<Expression>& condition);
[[nodiscard]] bool has_window_functions(const Query& query);
/// Computes the calls with OVER, replaces them with columns in `results`, and applies QUALIFY.
[[nodiscard]] bool add_window_functions(Chain& chain, Query& results, std::span<const ColumnLimit> limits);

// translate_rank.cpp
inline constexpr std::int64_t stored_ranks_max = 10'000;
/// Keeps the rows whose ROW_NUMBER is at most `limit`, and returns the column with that number.
[[nodiscard]] std::optional<Expression> add_limited_rank(Chain& chain, const Over& over, std::int64_t limit);

// translate_union.cpp
[[nodiscard]] std::optional<Chain> union_all(std::vector<Chain> operands, std::span<const Query> queries);

}  // namespace varpulis::sql
