#pragma once
// Resolves the unquoted table and column names of SQL regardless of ASCII case.
#include "catalog/input_columns.h"
#include "sema/analysis.h"

namespace varpulis::sema {

/// Gives each table the spelling that the rest of the program uses. Name::any_case remains set only for tables whose
/// spelling the events decide. Call it before analyze().
void resolve_sql_tables(vpl::Program& program, Diagnostics& diagnostics);

/// The field of `shape` that a name means. Marked (data/any_case.h) if only the events can decide.
[[nodiscard]] std::string resolve_sql_column(Analysis& analysis, const Shape& shape, const vpl::Name& name);

/// As the time column of a query: the time that its input has anyway.
inline constexpr std::string_view sql_row_time = "$rowtime";

/// Whether an expression of the query reads the time of its row, as `$rowtime` does.
[[nodiscard]] bool reads_row_time(const vpl::StreamDeclaration& query);

struct Pipeline;
/// bind_operators() for a SQL stream, preceded by catalog::input_columns().
[[nodiscard]] std::vector<catalog::BoundOperator> bind_sql_operators(Analysis& analysis, Pipeline& pipeline,
                                                                     std::span<const vpl::Call* const> calls);

}  // namespace varpulis::sema
