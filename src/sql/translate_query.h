#pragma once
// One statement to a chain of streams. A query has one FROM, so a WITH item is inlined at most once.
#include "sql/flow.h"
#include "sql/query_syntax.h"

namespace varpulis::sql {

struct View {
  Identifier name;
  std::optional<Flow> flow = {};  // none before its definition
  bool is_read = false;
};

/// What the statements of a file share.
struct FileTranslation {
  Diagnostics& diagnostics;
  std::vector<vpl::StreamDeclaration> streams = {};
  std::vector<View> views = {};
  std::size_t queries = 0, columns = 0;  // for the limits
};

/// Appends the streams of a statement, of which the last one is called `name`. None after an error.
[[nodiscard]] std::optional<Flow> translate_statement(const NamedQuery& statement, const vpl::Name& name,
                                                      FileTranslation& file);

}  // namespace varpulis::sql
