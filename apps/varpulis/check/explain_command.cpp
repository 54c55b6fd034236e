#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/text/promises.h"
#include "os/file_system.h"
#include "plan/plan.h"
#include "sema/codes.h"

namespace varpulis::app {
namespace {

/// E, W or N and three digits.
bool is_code(std::string_view text) {
  return text.size() == 4 && text.find_first_not_of("0123456789", 1) == std::string_view::npos &&
         std::string_view("EWNewn").find(text[0]) != std::string_view::npos;
}

/// Digits after an optional letter, such as E9999 or 101, unless a file has that name.
bool is_mistyped_code(const std::string& text) {
  return text.size() > 1 && text.find_first_not_of("0123456789", 1) == std::string::npos && !os::exists(text);
}

Result<int> run(const Invocation& invocation, Session& session) {
  const std::string what = invocation.positionals[0];
  if (is_code(what) || is_mistyped_code(what)) {
    std::string code = what;
    code[0] = code[0] >= 'a' ? static_cast<char>(code[0] - 'a' + 'A') : code[0];
    const std::optional<std::string> explanation = sema::explain_code(code);
    if (!explanation)
      return fail(
          session,
          fmt::format("unknown diagnostic code {}. Hint: use a code that `varpulis check` reports, such as E030",
                      code));
    session.out.write(*explanation);
    if (!explanation->ends_with('\n')) session.out.write("\n");
    return exit_fine;
  }
  VARPULIS_TRY(const std::string text, read_program(what));
  const auto plan = load({.name = what, .text = text, .input_ends = false}, sema::Purpose::simulate, session);
  if (!plan) return exit_failed;
  return print_result(session, plan::explain(*plan) + promises_text(*plan, session.catalog));
}

}  // namespace

Command explain_command() {
  return {.name = "explain",
          .summary = "Show the execution plan of a program, or explain a diagnostic code",
          .description =
              "The plan lists the streams in execution order, with their operators, input fields and state. For a "
              "program with connectors, it "
              "also shows the delivery guarantees after a crash.",
          .examples = {{"show the execution plan", "varpulis explain rules.vpl"},
                       {"explain a diagnostic code", "varpulis explain E030"}},
          .positionals = {{.name = "FILE|CODE",
                           .kind = ValueKind::file,
                           .summary = "Program file, or a diagnostic code such as E030",
                           .required = true}},
          .failure = "the program is invalid or cannot be read, or the code is unknown",
          .run = &run};
}

}  // namespace varpulis::app
