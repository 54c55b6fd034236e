#include <filesystem>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/group_file.h"
#include "apps/varpulis/remote/remote_options.h"

namespace varpulis::app {
namespace {

Result<void> undeploy(const Invocation& invocation, const std::string& wanted, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const Pipeline program, find_pipeline(*remote.server, wanted));
  return remove_pipeline(*remote.server, program);
}

Result<std::string> undeploy_report(const Invocation& invocation, const std::string& wanted, Session& session) {
  if (std::error_code absent; is_group_file(wanted) && std::filesystem::exists(wanted, absent))
    return undeploy_group_file(invocation, wanted, session);
  const Result<void> done = undeploy(invocation, wanted, session);
  if (!done) return Error(done.error().code(), "Undeploy failed: " + done.error().message());
  return fmt::format("Pipeline {} deleted.\n", wanted);
}

}  // namespace

Command undeploy_command() {
  return {.name = "undeploy",
          .summary = "Stop a pipeline on a server and delete all of its stored data",
          .examples = {{"delete a pipeline", "varpulis undeploy rules"}},
          .positionals = {{.name = "PIPELINE",
                           .kind = ValueKind::text,
                           .summary = "Pipeline name or id, or the file of a group"}},
          .options = with_pipeline_options(),
          .failure = "the pipeline does not exist, or the server rejected the request",
          .run = on_named_pipeline(&undeploy_report)};
}

}  // namespace varpulis::app
