#include "sql/embedded_sql.h"

#include "base/split.h"
#include "sql/translate.h"
#include "vpl/literals.h"

namespace varpulis::sql {

std::optional<EmbeddedSql> EmbeddedSql::of(const vpl::Statement& statement, const vpl::SourceMap& sources) {
  const auto* const import = std::get_if<vpl::ImportStatement>(&statement.node);
  if (import == nullptr) return std::nullopt;
  const std::string_view importer = sources.text(statement.at.file);
  std::size_t line = std::min(importer.find_first_not_of(" \t\r\n", statement.at.end), importer.size());
  EmbeddedSql found{.name = import->path, .text = {}, .at = statement.at};
  found.at.begin = static_cast<std::uint32_t>(line);
  while (line < importer.size() && importer.substr(line).starts_with(line_prefix)) {
    const std::size_t end = std::min(importer.find('\n', line), importer.size());
    if (line > found.at.begin) found.text += '\n';
    found.text += importer.substr(line, end - line).substr(line_prefix.size());
    found.at.end = static_cast<std::uint32_t>(end);
    line = end + 1;
  }
  if (!is_sql(found.text)) return std::nullopt;
  return found;
}

std::string EmbeddedSql::write(std::string_view path, std::string_view sql) {
  std::string written = "import " + vpl::quoted(path) + "\n";
  for (const std::string_view line : split_at(sql, '\n')) written.append(line_prefix).append(line).append("\n");
  return written;
}

SourceSpan EmbeddedSql::in_importer(SourceSpan span, const vpl::SourceMap& sources) const {
  const auto shifted = [&](std::uint32_t offset) {
    const std::size_t prefixes = sources.position(span.file, offset).line * line_prefix.size();
    return std::min(at.begin + offset + static_cast<std::uint32_t>(prefixes), at.end);
  };
  return {.file = at.file, .begin = shifted(span.begin), .end = shifted(span.end)};
}

}  // namespace varpulis::sql
