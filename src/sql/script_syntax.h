#pragma once
// The syntax tree of a whole file: table definitions, views, queries and INSERT statements.
#include "sql/query_syntax.h"

namespace varpulis::sql {

class TokenCursor;

struct ColumnType {
  std::string name;                        // in upper case; ARRAY, MAP, MULTISET or ROW for a nested type
  std::vector<Expression> arguments = {};  // the length, or the precision and scale
};

struct ColumnDefinition {
  enum class Kind : std::uint8_t { physical, metadata, computed };

  Identifier name;
  Kind kind = Kind::physical;
  ColumnType type = {};           // unless it is computed
  Expression value = {};          // of a computed column
  std::string metadata_key = {};  // of a metadata column
  bool is_virtual = false;        // INSERT does not write it
};

/// `'key' = 'value'`
struct TableOption {
  std::string key, value;
  SourceSpan at;
};

struct Watermark {
  Identifier column;
  std::uint64_t delay = 0;  // ns
};

/// CREATE TABLE, with the parts that LIKE copies. Only CREATE TABLE AS has no columns.
struct TableDefinition {
  Identifier name;
  std::vector<ColumnDefinition> columns = {};
  std::optional<Watermark> watermark = {};
  std::vector<Identifier> primary_key = {};
  bool is_partitioned = false;
  std::vector<TableOption> options = {};  // the last one of a key applies
  SourceSpan at = {};
  std::size_t copied_bytes = 0;  // of the definitions that LIKE copied

  /// Null if there is none. Among columns that differ only in case, the exact spelling wins.
  [[nodiscard]] const ColumnDefinition* find(const Identifier& column) const;
};

/// A view, a top-level query, or an INSERT, whose alias is the target with the listed columns.
struct ScriptQuery {
  NamedQuery named;
  bool is_insert = false;
};

struct Script {
  std::vector<TableDefinition> tables;
  std::vector<ScriptQuery> queries;
  std::vector<Identifier> skipped_tables;  // of CREATE TABLE IF NOT EXISTS, for a name that exists
  std::vector<Identifier> ignored;         // the statements without effect, by their first words
};

/// The statements that have no errors.
[[nodiscard]] Script parse_script(TokenCursor& in);
/// What follows the name in CREATE TABLE, up to AS or the end of the statement. LIKE refers to `earlier`.
[[nodiscard]] TableDefinition parse_table_definition(TokenCursor& in, Identifier name,
                                                     const std::vector<TableDefinition>& earlier);
[[nodiscard]] TableOption parse_table_option(TokenCursor& in);

}  // namespace varpulis::sql
