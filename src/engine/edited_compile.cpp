#include "engine/edited_compile.h"

#include <algorithm>

#include "sql/embedded_sql.h"

namespace varpulis::engine {
namespace {

std::string edited_text(std::string_view text, std::uint32_t file, std::vector<Edit> edits) {
  std::erase_if(edits, [&](const Edit& edit) { return edit.at.file != file; });
  std::ranges::stable_sort(edits, std::greater{}, [](const Edit& edit) { return edit.at.begin; });
  std::string result(text);
  for (const Edit& edit : edits) result.replace(edit.at.begin, edit.at.size(), edit.text);
  return result;
}

/// Embedded SQL is read from the lines of its importer, so its edits move there.
void move_to_importer(Edit& edit, const Compilation& original) {
  const vpl::SourceMap& sources = original.sources;
  for (const vpl::Statement& statement : original.program.statements) {
    const auto* const import = std::get_if<vpl::ImportStatement>(&statement.node);
    if (import == nullptr || import->path != sources.name(edit.at.file)) continue;
    const std::optional<sql::EmbeddedSql> embedded = sql::EmbeddedSql::of(statement, sources);
    if (!embedded || embedded->text != sources.text(edit.at.file)) continue;
    edit.at = embedded->in_importer(edit.at, sources);
    for (std::size_t end = edit.text.find('\n'); end != std::string::npos; end = edit.text.find('\n', end + 1))
      edit.text.insert(end + 1, sql::EmbeddedSql::line_prefix);
    return;
  }
}

}  // namespace

Compilation compile_edited(std::string name, std::string_view text, const catalog::Catalog& catalog,
                           const CompileOptions& options, const Compilation& original, std::span<const Edit> edits) {
  std::vector<Edit> moved(edits.begin(), edits.end());
  for (Edit& edit : moved) move_to_importer(edit, original);
  CompileOptions own = options;
  own.read_file = [&](const std::string& path) -> Result<std::string> {
    for (std::uint32_t file = 1; file < original.sources.size(); ++file) {
      if (original.sources.name(file) == path) return edited_text(original.sources.text(file), file, moved);
    }
    if (options.read_file) return options.read_file(path);
    return Error(ErrorCode::not_found, "this program has no directory to import from");
  };
  return compile(std::move(name), edited_text(text, 0, moved), catalog, own);
}

}  // namespace varpulis::engine
