#pragma once
// One statement to streams. A WITH item is translated anew for each reference to it.
#include <map>

#include "sql/declared_table.h"
#include "sql/flow.h"
#include "sql/query_syntax.h"

namespace varpulis::sql {

struct View {
  Identifier name;
  std::optional<Flow> flow = {};  // none before its definition
  bool is_read = false;
  bool is_insert = false;  // a table that the script writes and reads
};

/// What the statements of a file share.
struct FileTranslation {
  Diagnostics& diagnostics;
  bool input_ends = false;
  std::vector<vpl::StreamDeclaration> streams = {};
  std::vector<DeclaredTable> tables = {};
  std::vector<View> views = {};
  std::map<std::string, Flow> stored_tables = {};  // by declared table: its rows by primary key
  std::size_t queries = 0, columns = 0;            // for the limits
};

/// Appends the streams of a statement, of which the last one is called `name`. None after an error.
[[nodiscard]] std::optional<Flow> translate_statement(const NamedQuery& statement, const vpl::Name& name,
                                                      FileTranslation& file);

/// Makes the last stream of a statement emit its rows, whose columns `flow` describes.
void emit_rows(vpl::StreamDeclaration& stream, const Flow& flow);

/// The names of all tables, views and WITH items that a query reads.
[[nodiscard]] std::vector<Identifier> tables_read(const Query& query);

}  // namespace varpulis::sql
