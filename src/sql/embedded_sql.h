#pragma once
// A server stores a program as one text, so `deploy` writes an imported SQL file below its import:
//   import "rules.sql"
//   #sql|SELECT ...
// Tools that read VPL see comments, and earlier releases reject the import.
#include <optional>
#include <string>

#include "vpl/ast.h"
#include "vpl/source_map.h"

namespace varpulis::sql {

struct EmbeddedSql {
  static constexpr std::string_view line_prefix = "#sql|";

  std::string name, text;
  SourceSpan at;  // of its lines in the importing file

  /// None unless the statement is an import with SQL below it.
  [[nodiscard]] static std::optional<EmbeddedSql> of(const vpl::Statement& statement, const vpl::SourceMap& sources);
  /// The import, followed by one line for each line of `sql`.
  [[nodiscard]] static std::string write(std::string_view path, std::string_view sql);
  /// Maps a span of `text`, which is a file of `sources`, to the importing file.
  [[nodiscard]] SourceSpan in_importer(SourceSpan span, const vpl::SourceMap& sources) const;
};

}  // namespace varpulis::sql
