

#include <nlohmann/json.hpp>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/inner_command.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/input/program_file.h"
#include "lsp/frames.h"
#include "lsp/language_server.h"
#include "os/file_system.h"

namespace varpulis::app {
namespace {

std::string events_beside(const std::string& program) {
  for (const std::string_view extension : {".evt", ".jsonl", ".csv"}) {
    const std::string path = program.substr(0, program.rfind('.')) + std::string(extension);
    if (!os::check_permission(path, os::Permission::read)) return path;
  }
  return {};
}

Result<int> run(const Invocation& /*invocation*/, Session& session) {
  lsp::LanguageServer server({.catalog = session.catalog, .read_file = read_program, .run = [&](const std::vector<std::string>& arguments) { return print_of(arguments, session); }, .events_of = events_beside},
                             std::string(version()),
                             [&](const lsp::Json& message) { session.out.write(lsp::Frames::framed(message.dump(-1, ' ', false, lsp::Json::error_handler_t::replace))); });
  lsp::Frames frames;
  std::string bytes(64U << 10U, '\0');
  while (!session.interrupted) {
    const std::size_t count = session.input.read(bytes).value;
    if (count == 0) return exit_fine;  // the editor has gone
    frames.add(std::string_view(bytes).substr(0, count));
    for (;;) {
      VARPULIS_TRY(std::optional<std::string> message, frames.next());
      if (!message) break;
      server.take(*message);
      if (const std::optional<int> ended = server.ended()) return *ended;
    }
    if (!session.input.wait_readable(0)) server.tell_findings();
    session.out.flush();
  }
  return exit_fine;
}

}  // namespace

Command lsp_command() {
  return {
      .name = "lsp",
      .summary = "Run the language server (LSP) for editors",
      .description =
          "An editor starts this command and communicates with it over standard input and output, using the Language "
          "Server "
          "Protocol. The server provides live diagnostics, quick fixes, completion, hover help, references, renaming "
          "and "
          "formatting. See docs/guide/editors.md to set up Neovim, Helix and Emacs.",
      .examples = {{"the command to configure in an editor", "varpulis lsp"}},
      .options = {{.name = "stdio",
                   .summary =
                       "Use standard input and output, the only supported transport. Accepted for compatibility with "
                       "editors"}},
      .failure = "the client violated the protocol",
      .run = &run};
}

}  // namespace varpulis::app
