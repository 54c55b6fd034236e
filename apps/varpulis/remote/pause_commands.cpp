// `varpulis pause` and `varpulis resume`.
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"

namespace varpulis::app {
namespace {

Result<std::string> pause_or_resume(const Invocation& invocation, const std::string& wanted, Session& session) {
  const std::string_view verb = invocation.command->name;  // also the name of the route
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const Pipeline program, find_pipeline(*remote.server, wanted));
  VARPULIS_CHECK(remote.server->ask("POST", program.path(fmt::format("/{}", verb))));
  return fmt::format("Pipeline {} {}d.\n", wanted, verb);
}

}  // namespace

Command pause_command() {
  return {.name = "pause",
          .summary = "Pause a pipeline on a server and preserve its state",
          .description =
              "The pipeline saves a checkpoint, closes its connectors and stays paused across server restarts. Events "
              "sent to a paused pipeline "
              "are rejected. Requires a server with --state-dir.",
          .examples = {{"pause during database maintenance", "varpulis pause rules"}},
          .positionals = {{.name = "PIPELINE", .kind = ValueKind::text, .summary = "Pipeline name or id"}},
          .options = with_pipeline_options(),
          .failure = "the pipeline does not exist, or the server cannot persist its state",
          .run = on_named_pipeline(&pause_or_resume)};
}

Command resume_command() {
  return {.name = "resume",
          .summary = "Resume a paused pipeline from its saved state",
          .description = "Also restarts a pipeline that stopped with an error.",
          .examples = {{"resume a paused pipeline", "varpulis resume rules"}},
          .positionals = {{.name = "PIPELINE", .kind = ValueKind::text, .summary = "Pipeline name or id"}},
          .options = with_pipeline_options(),
          .failure = "the pipeline does not exist or cannot be started",
          .run = on_named_pipeline(&pause_or_resume)};
}

}  // namespace varpulis::app
