#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/program_file.h"
#include "sql/translate.h"
#include "vpl/dump.h"
#include "vpl/render_text.h"

namespace varpulis::app {
namespace {

Result<int> run(const Invocation& invocation, Session& session) {
  const std::string path = invocation.positionals[0];
  VARPULIS_TRY(std::string text, read_program(path));
  if (sql::is_sql(text))
    return fail(session, fmt::format("parse does not support SQL. Hint: `varpulis explain {}` shows the plan", path));
  vpl::SourceMap sources;
  sources.add(path, std::move(text));
  Diagnostics diagnostics;
  const vpl::Program program = vpl::parse(sources.text(0), parser_options(session.catalog), diagnostics);
  diagnostics.sort();
  const bool as_json = invocation.text("format") == "json";
  if (!as_json && !diagnostics.has_errors()) session.error.write("Parse successful!\n");
  session.out.write(as_json ? vpl::dump_json(program, sources) + "\n" : vpl::dump_text(program, sources));
  session.out.flush();
  session.error.write(diagnostic_text(diagnostics, sources, session.error.is_colored()));
  if (diagnostics.has_errors())
    return fail(session, fmt::format("{} in {}", counted(diagnostics.count(Severity::error), "syntax error"), path));
  return exit_fine;
}

}  // namespace

Command parse_command() {
  return {.name = "parse",
          .summary = "Print the syntax tree of a program",
          .examples = {{"print the syntax tree", "varpulis parse rules.vpl"},
                       {"print the syntax tree as JSON", "varpulis parse --format json rules.vpl | jq ."}},
          .positionals = {program_argument()},
          .options = {format_option("Output format", {"text", "json"})},
          .failure = "the program has syntax errors; a partial tree is printed",
          .run = &run};
}

}  // namespace varpulis::app
