

#include <nlohmann/json.hpp>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/interactive/interactive_shell.h"
#include "apps/varpulis/interactive/line_editor.h"
#include "base/split.h"
#include "data/json_tree.h"
#include "library/run_clock.h"
#include "os/terminal.h"

namespace varpulis::app {
namespace {

/// Waits for input, or until the session has something to do. False: the input has ended.
bool read_some(Session& session, Clock& clock, const InteractiveSession& work, std::string& bytes) {
  const std::optional<std::int64_t> wakes = work.wakes_at();
  constexpr std::int64_t wait_max = 1000 * ns_per_ms;
  const std::int64_t wait = wakes ? std::clamp<std::int64_t>(*wakes - clock.now(), 0, wait_max) : wait_max;
  if (!session.input.wait_readable(static_cast<int>((wait + ns_per_ms - 1) / ns_per_ms))) return true;
  char block[4096];
  const std::size_t count = session.input.read(block).value;
  if (count == 0) return false;
  bytes.append(block, count);
  return true;
}

/// Passes each line of the input to `take`, the last one also without a line feed, until the session ends.
void read_lines(Session& session, Clock& clock, InteractiveSession& work,
                const std::function<void(std::string_view)>& take) {
  std::string bytes;
  for (bool is_open = true; is_open && !work.has_ended() && !session.interrupted && session.out.is_open();) {
    session.out.flush();
    is_open = read_some(session, clock, work, bytes);
    if (!is_open || bytes.find('\n') != std::string::npos) {
      const std::size_t complete = is_open ? bytes.rfind('\n') + 1 : bytes.size();
      for (const std::string_view line : split_at(std::string_view(bytes).substr(0, complete), '\n')) {
        if (!work.has_ended()) take(line);
      }
      bytes.erase(0, complete);
    }
    if (!work.has_ended()) work.go_on();
  }
}

int run_json(Session& session, Clock& clock) {
  InteractiveSession work(session.catalog, clock, {}, [&](const InteractiveSession::Json& response) {
    session.out.write(response.dump(-1, ' ', false, InteractiveSession::Json::error_handler_t::replace) + "\n");
  });
  read_lines(session, clock, work, [&](std::string_view line) {
    if (line.find_first_not_of(" \t\r") != std::string_view::npos) work.take(data::ordered_json_tree(line));
  });
  return exit_fine;
}

int run_lines(Session& session, Clock& clock) {
  InteractiveShell shell(session, clock);
  read_lines(session, clock, shell.work(), [&](std::string_view line) { shell.take(line); });
  shell.end_block();
  return exit_fine;
}

int run_terminal(Session& session, Clock& clock) {
  const os::KeyMode keys(session.input);
  InteractiveShell shell(session, clock);
  LineEditor editor(session.out, [&](std::string_view line) { return shell.completions(line); });
  editor.ask(shell.prompt());
  std::string bytes;
  while (!shell.work().has_ended() && !editor.ended() && !session.interrupted) {
    if (!read_some(session, clock, shell.work(), bytes)) break;
    for (const char byte : std::exchange(bytes, {})) {
      const std::optional<std::string> line = editor.take(byte);
      if (!line) continue;
      shell.take(*line);
      if (shell.work().has_ended()) return exit_fine;
      editor.ask(shell.prompt());
    }
    const std::optional<std::int64_t> wakes = shell.work().wakes_at();
    if (!wakes || *wakes > clock.now()) continue;
    editor.step_aside();
    shell.work().go_on();
    editor.come_back();
  }
  session.out.write("\n");
  return exit_fine;
}

int run(const Invocation& invocation, Session& session) {
  RunClock clock(session.interrupted);
  if (invocation.has("json")) return run_json(session, clock);
  const bool is_terminal = session.out.is_terminal() && os::is_terminal(session.input);
  return is_terminal ? run_terminal(session, clock) : run_lines(session, clock);
}

}  // namespace

Command interactive_command() {
  return {.name = "interactive",
          .summary = "Develop a program in an interactive shell",
          .description =
              "Enter VPL statements and events to see their results immediately. A statement replaces an earlier one "
              "with the same "
              "name, and stream state is preserved where it is compatible. `:help` lists the shell commands. `:save` "
              "writes the "
              "program and a scenario file with the session's events and results.\n\n"
              "On a terminal, running varpulis without a command also starts this shell. For scripts, `--json` reads "
              "one command per "
              "line and writes responses as JSON Lines.",
          .examples = {{"try the language", "varpulis interactive"},
                       {"control a session from a script", "varpulis interactive --json"}},
          .options = {{.name = "json", .summary = "Read commands and write responses as JSON Lines"}},
          .run = &run};
}

}  // namespace varpulis::app
