// libFuzzer target: any bytes give either streams or errors, and every position lies inside the text.
#include "base/assert.h"
#include "sql/embedded_sql.h"
#include "sql/option_values.h"
#include "sql/translate.h"
#include "vpl/dump.h"

namespace varpulis::sql {
namespace {

void check_translation(std::string_view text, bool input_ends) {
  (void)is_sql(text);
  Diagnostics diagnostics;
  const vpl::Program program = translate(text, 0, diagnostics, {.input_ends = input_ends});
  for (const Diagnostic& diagnostic : diagnostics.all()) {
    VARPULIS_ASSERT(diagnostic.at.begin <= diagnostic.at.end && diagnostic.at.end <= text.size());
    VARPULIS_ASSERT(!diagnostic.message.empty());
  }
  VARPULIS_ASSERT(program.statements.empty() == diagnostics.has_errors());
  vpl::SourceMap sources;
  sources.add("fuzz", std::string(text));
  VARPULIS_ASSERT(!vpl::dump_json(program, sources).empty());
}

void check_option_values(std::string_view text) {
  for (const NamedValue& each : option_values(text)) VARPULIS_ASSERT(each.begin <= each.end && each.end <= text.size());
  for (const NamedValue& each : login_values(text)) VARPULIS_ASSERT(each.begin <= each.end && each.end <= text.size());
}

/// Embedded SQL reads back unchanged, and its spans map to the same bytes.
void check_embedding(std::string_view text) {
  vpl::SourceMap sources;
  sources.add("main", EmbeddedSql::write("a.sql", text));
  const auto import_end = static_cast<std::uint32_t>(sources.text(0).find('\n'));
  const auto embedded = EmbeddedSql::of({.node = vpl::ImportStatement{}, .at = {.end = import_end}}, sources);
  if (text.ends_with('\n')) text.remove_suffix(1);
  VARPULIS_ASSERT(embedded ? embedded->text == text : !is_sql(text));
  if (!embedded) return;
  const auto middle = static_cast<std::uint32_t>(text.size() / 2);
  const SourceSpan span{.file = sources.add("a.sql", embedded->text), .begin = middle, .end = middle + 1};
  VARPULIS_ASSERT(sources.text(embedded->in_importer(span, sources)).starts_with(text[middle]));
}

}  // namespace
}  // namespace varpulis::sql

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const bool input_ends : {false, true}) varpulis::sql::check_translation(text, input_ends);
  varpulis::sql::check_option_values(text);
  varpulis::sql::check_embedding(text);
  return 0;
}
