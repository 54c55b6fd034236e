#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/remote/remote_programs.h"

namespace varpulis::app {
namespace {

Result<void> undeploy(const Invocation& invocation, const std::string& wanted, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const std::vector<RemoteProgram> programs, remote_programs(*remote.server));
  VARPULIS_TRY(const RemoteProgram program, choose_program(programs, wanted));
  return remove_program(*remote.server, program);
}

int run(const Invocation& invocation, Session& session) {
  if (invocation.has("pipeline-id") == !invocation.positionals.empty()) {
    session.error.write("Error: undeploy needs the name or id of one pipeline\n");
    return exit_usage;
  }
  const std::string wanted = invocation.has("pipeline-id") ? invocation.text("pipeline-id") : invocation.positionals[0];
  if (const Result<void> done = undeploy(invocation, wanted, session); !done) return fail(session, fmt::format("Undeploy failed: {}", done.error().message()));
  session.out.write(fmt::format("Pipeline {} deleted.\n", wanted));
  return exit_fine;
}

}  // namespace

Command undeploy_command() {
  return {.name = "undeploy",
          .summary = "End a pipeline on a server, and remove all that it has kept",
          .examples = {{"end a pipeline", "varpulis undeploy rules"}},
          .positionals = {{.name = "PIPELINE", .kind = ValueKind::text, .summary = "Its name or id"}},
          .options = with_remote_options({{.name = "pipeline-id",
                                           .aliases = {"id"},
                                           .kind = ValueKind::text,
                                           .value_name = "ID",
                                           .summary = "The same as the argument"}}),
          .failure = "the server has no such pipeline, or does not let it go",
          .run = &run};
}

}  // namespace varpulis::app
