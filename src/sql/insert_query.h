#pragma once
// INSERT INTO as a query that returns the columns of its target.
#include "sql/table_connector.h"

namespace varpulis::sql {

/// The target of an INSERT. Each part may be null.
struct InsertTarget {
  const TableDefinition* table = nullptr;
  const TableConnector* connector = nullptr;
};

/// Renames the columns of the query by position and casts them. The result has the columns that a sink stores or, if
/// the script reads the table (`is_read`), all of its columns.
[[nodiscard]] NamedQuery insert_query(NamedQuery insert, InsertTarget target, bool is_read, Diagnostics& diagnostics);

/// The INSERT that copies the view of this table to its sink.
[[nodiscard]] NamedQuery copy_to_sink(const TableDefinition& table, SourceSpan at);

/// Rewords the error that the translator reports for a wrong number of columns. `target` is that of the INSERT.
void explain_column_count(const TableAlias& target, const TableDefinition* table, Diagnostics& diagnostics);

}  // namespace varpulis::sql
