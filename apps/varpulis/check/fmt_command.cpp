#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/program_file.h"
#include "os/text_file.h"
#include "sql/translate.h"
#include "vpl/format.h"
#include "vpl/render_text.h"

namespace varpulis::app {
namespace {

/// What became of one file.
enum class Outcome { same, changed, failed };

Outcome format_file(const std::string& path, bool to_output, bool only_check, Session& session) {
  const Result<std::string> text = read_program(path);
  if (!text) {
    fail(session, text.error());
    return Outcome::failed;
  }
  if (sql::is_sql(*text)) {
    fail(session, fmt::format("cannot format {}: fmt does not support SQL. Hint: pass only VPL files", path));
    return Outcome::failed;
  }
  vpl::SourceMap sources;
  sources.add(path, *text);
  Diagnostics diagnostics;
  const std::optional<std::string> formatted =
      vpl::format(sources.text(0), parser_options(session.catalog), diagnostics);
  if (!formatted) {
    diagnostics.sort();
    session.error.write(diagnostic_text(diagnostics, sources, session.error.is_colored()));
    fail(session,
         fmt::format("cannot format {}: the program has syntax errors. Hint: fix the errors above first", path));
    return Outcome::failed;
  }
  if (to_output) session.out.write(*formatted);
  if (*formatted == *text) return Outcome::same;
  if (only_check) {
    session.out.write(fmt::format("would format {}\n", path));
  } else if (!to_output) {
    if (const auto written = os::write_file(path, *formatted); !written) {
      fail(session, written.error());
      return Outcome::failed;
    }
    session.error.write(fmt::format("formatted {}\n", path));
  }
  return Outcome::changed;
}

int run(const Invocation& invocation, Session& session) {
  const bool only_check = invocation.has("check");
  if (only_check && invocation.has("stdout"))
    return usage_error(session, "--check and --stdout cannot be used together. Hint: remove one of them");
  bool failed = false, changed = false;
  for (const std::string& path : invocation.positionals) {
    const Outcome outcome =
        format_file(path, !only_check && (invocation.has("stdout") || path == "-"), only_check, session);
    failed = failed || outcome == Outcome::failed;
    changed = changed || outcome == Outcome::changed;
  }
  return failed || (only_check && changed) ? exit_failed : exit_fine;
}

}  // namespace

Command fmt_command() {
  return {
      .name = "fmt",
      .summary = "Format programs in the canonical style",
      .description = "Comments and compile-time loops are preserved. Files with syntax errors are not modified.",
      .examples = {{"format in place", "varpulis fmt rules.vpl"},
                   {"in CI: fail if a program is not formatted", "varpulis fmt --check rules/*.vpl"},
                   {"run as an editor filter", "varpulis fmt - < rules.vpl"}},
      .positionals = {{.name = "FILE",
                       .summary = "Program files; - reads standard input and writes to standard output",
                       .required = true,
                       .repeated = true}},
      .options = {{.name = "check", .summary = "List the files that would change, without modifying them"},
                  {.name = "stdout", .summary = "Print the result instead of writing the file"}},
      .failure = "a program has syntax errors, a file cannot be read or written, or --check found an unformatted file",
      .run = &run};
}

}  // namespace varpulis::app
