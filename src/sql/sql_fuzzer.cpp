// libFuzzer target: any bytes give either streams or errors, and every position lies inside the text.
#include "base/assert.h"
#include "sql/translate.h"
#include "vpl/dump.h"

namespace varpulis::sql {
namespace {

void check_translation(std::string_view text) {
  (void)is_sql(text);
  Diagnostics diagnostics;
  const vpl::Program program = translate(text, 0, diagnostics);
  for (const Diagnostic& diagnostic : diagnostics.all()) {
    VARPULIS_ASSERT(diagnostic.at.begin <= diagnostic.at.end && diagnostic.at.end <= text.size());
    VARPULIS_ASSERT(!diagnostic.message.empty());
  }
  VARPULIS_ASSERT(program.statements.empty() == diagnostics.has_errors());
  vpl::SourceMap sources;
  sources.add("fuzz", std::string(text));
  VARPULIS_ASSERT(!vpl::dump_json(program, sources).empty());
}

}  // namespace
}  // namespace varpulis::sql

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  varpulis::sql::check_translation(std::string_view(reinterpret_cast<const char*>(data), size));
  return 0;
}
