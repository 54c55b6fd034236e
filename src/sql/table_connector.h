#pragma once
// The connector options of CREATE TABLE as a connector of the engine.
#include "base/diagnostic.h"
#include "sql/script_syntax.h"
#include "vpl/ast.h"

namespace varpulis::sql {

enum class TableRole : std::uint8_t { source, sink };

struct TableConnector {
  enum class TimeText : std::uint8_t { none, sql, iso };

  vpl::ConnectorDeclaration declaration;
  std::string topic = {};
  std::vector<Identifier> key = {};     // of a sink: the columns of the message key; of a source: the one in `_key`
  TimeText time_text = TimeText::none;  // how a sink writes timestamps
};

/// The field in which a sink with several key columns finds the message key.
inline constexpr std::string_view joined_key_field = "_key";

/// None if the table is read from the program's input, or printed. Reports why, and which options are ignored.
/// With `uses_files`, no table has a connector.
[[nodiscard]] std::optional<TableConnector> table_connector(const TableDefinition& table, TableRole role,
                                                            bool uses_files, Diagnostics& diagnostics);
/// Whether the engine would open a connector for this table on live input, if its options allow it.
[[nodiscard]] bool names_supported_connector(const TableDefinition& table);
/// Whether a record replaces or deletes the row of its primary key.
[[nodiscard]] bool is_changelog_table(const TableDefinition& table);

/// The value of a physical or metadata column in the records of a source. `connector` may be null.
[[nodiscard]] Expression source_value(const TableDefinition& table, const ColumnDefinition& column,
                                      const TableConnector* connector, Diagnostics& diagnostics);

/// Adds a note or warning about a part of the script that has no effect.
void report_ignored(Diagnostics& diagnostics, Severity severity, SourceSpan at, std::string message,
                    std::string_view help = {});

}  // namespace varpulis::sql
