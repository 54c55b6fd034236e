#pragma once
// The columns of CREATE TABLE as expressions, for the queries that read and write the table.
#include <functional>

#include "base/diagnostic.h"
#include "sql/script_syntax.h"
#include "vpl/ast.h"

namespace varpulis::sql {

/// A reference to the field of exactly this name.
[[nodiscard]] Expression field_reference(std::string name, SourceSpan at);
/// `PROCTIME()`
[[nodiscard]] Expression row_time_call(SourceSpan at);
/// Values of nested and binary types stay as they are. As in Flink, strings are not cut to their declared length.
[[nodiscard]] Expression cast_to_column_type(Expression value, const ColumnType& type);

/// All columns in their order. `stored` returns the value of a physical or metadata column, before its cast.
[[nodiscard]] std::vector<NamedExpression> column_values(
    const TableDefinition& table, const std::function<Expression(const ColumnDefinition&)>& stored,
    Diagnostics& diagnostics);

/// Tells the decoders the types of the fields, and the columns of a CSV file without a header.
[[nodiscard]] vpl::EventDeclaration event_declaration(const TableDefinition& table,
                                                      const std::vector<NamedExpression>& values);

}  // namespace varpulis::sql
