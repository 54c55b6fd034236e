// `varpulis server --coordinator URL`: its options, and its folder.
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cluster/member_options.h"
#include "apps/varpulis/cluster/worker_run.h"
#include "apps/varpulis/server/server_run.h"
#include "apps/varpulis/server/server_sign_in.h"
#include "cluster/protocol.h"
#include "os/temporary_folder.h"

namespace varpulis::app {
namespace {

/// A worker takes these settings from its coordinator, or forwards the requests that they affect.
std::optional<std::string_view> option_of_coordinators(const Invocation& invocation) {
  for (const std::string_view name :
       {"playground", "workdir", "cors-origins", "quotas", "rate-limit", "rate-limit-burst", "max-websockets",
        "max-connections", "max-connections-per-key", "max-connections-per-address"}) {
    if (invocation.gave(name)) return name;
  }
  for (const Option& option : sign_in_options()) {
    if (invocation.gave(option.name)) return option.name;
  }
  return std::nullopt;
}

std::vector<Option> worker_options() {
  std::vector<Option> options{
      text_option("coordinator", "URLS",
                  "Coordinator URLs of the cluster to join as a worker, using the cluster's --api-key. A worker runs "
                  "its assigned pipelines and "
                  "forwards API requests")
          .or_variable("VARPULIS_COORDINATOR"),
      text_option("worker-id", "NAME",
                  "Name of this worker. Default: the name stored in --state-dir, or one derived from the host name")
          .or_variable("VARPULIS_WORKER_ID"),
      text_option("advertise-address", "URL",
                  "URL at which other nodes reach this worker. Default: derived from --bind or the host name")
          .or_variable("VARPULIS_ADVERTISE_ADDRESS"),
      integer_option("max-pipelines", "N", "Maximum number of pipelines placed on this worker")
          .or_default("100")
          .within(0, 1'000'000)
          .or_variable("VARPULIS_MAX_PIPELINES"),
      text_option("labels", "LIST",
                  "Worker labels, such as zone=a,gpu=yes, that the `worker_affinity` of a pipeline can select")
          .or_variable("VARPULIS_LABELS")};
  for (Option& each : with_member_options(machine_tls_options())) options.push_back(std::move(each));
  return options;
}

Result<int> run_worker(const Invocation& invocation, Session& session) {
  if (const std::optional<std::string_view> name = option_of_coordinators(invocation))
    return usage_error(session,
                       fmt::format("--{} is not valid for a worker. Hint: set the option on the coordinator", *name));
  while (invocation.has("state-dir")) {
    WorkerRun run(invocation, session, invocation.text("state-dir"), {});
    if (const std::optional<int> code = run.go(); code || !run.is_restored()) return code.value_or(exit_failed);
  }
  // States move from disk to disk, so there has to be a folder.
  for (std::string id;;) {
    VARPULIS_TRY(const os::TemporaryFolder folder, os::TemporaryFolder::make(session.temporary_directory()));
    WorkerRun run(invocation, session, folder.path(), id);
    if (const std::optional<int> code = run.go()) return *code;
    id = run.id();
  }
}

Result<int> run_server(const Invocation& invocation, Session& session) {
  if (invocation.has("coordinator")) return run_as_member(invocation, session, &run_worker);
  for (const Option& option : worker_options()) {
    // Its variable may be meant for other processes.
    if (!invocation.gave(option.name) || session.environment(option.environment)) continue;
    return usage_error(
        session,
        fmt::format("--{} is valid only for a worker. Hint: add --coordinator URL, or omit the option", option.name));
  }
  return ServerRun(invocation, session).go();
}

}  // namespace

Command server_command() {
  Command command = single_server_command();
  std::ranges::move(worker_options(), std::back_inserter(command.options));
  command.run = &run_server;
  return command;
}

}  // namespace varpulis::app
