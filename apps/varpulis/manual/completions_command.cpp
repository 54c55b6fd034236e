#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/completions.h"
#include "apps/varpulis/cli/session.h"

namespace varpulis::app {
namespace {

int run(const Invocation& invocation, Session& session) {
  session.out.write(completion_script(invocation.positionals[0]));
  return exit_fine;
}

}  // namespace

Command completions_command() {
  return {.name = "completions",
          .summary = "Print a completion script for a shell",
          .examples = {{"enable completion in the current bash session", "source <(varpulis completions bash)"},
                       {"enable completion in all fish sessions",
                        "varpulis completions fish > ~/.config/fish/completions/varpulis.fish"}},
          .positionals = {{.name = "SHELL",
                           .kind = ValueKind::choice,
                           .summary = "Target shell",
                           .required = true,
                           .choices = completion_formats()}},
          .run = &run};
}

}  // namespace varpulis::app
