#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cluster/coordinator_run.h"
#include "apps/varpulis/cluster/member_options.h"
#include "apps/varpulis/cluster/member_settings.h"
#include "apps/varpulis/cluster/storage_options.h"
#include "apps/varpulis/server/server_run.h"

namespace varpulis::app {
namespace {

/// Those of a server, but for what is about running programs.
std::vector<Option> server_options_of_coordinator() {
  constexpr std::array<std::string_view, 7> of_programs{"checkpoint-interval", "idle-timeout", "max-delay",
                                                        "max-recording",       "max-memory",   "max-tenant-memory",
                                                        "max-program-memory"};
  std::vector<Option> options = single_server_command().options;
  std::erase_if(options,
                [&](const Option& each) { return std::ranges::find(of_programs, each.name) != of_programs.end(); });
  for (Option& each : options) {
    if (each.name == "port") each.default_value = "9100";
    if (each.name == "rate-limit") each.environment = "VARPULIS_COORDINATOR_RATE_LIMIT";
    if (each.name == "state-dir")
      each.summary = "Directory for tenants, pipelines, their placements and JetStream data";
  }
  return options;
}

std::vector<Option> leadership_options() {
  return {
      text_option("advertise-address", "URL",
                  "URL at which other nodes reach this coordinator in a multi-coordinator cluster. Default: derived "
                  "from --raft-peers, --bind "
                  "or the host name")
          .or_variable("VARPULIS_ADVERTISE_ADDRESS"),
      duration_option(
          "lease-duration",
          "Duration of the leader lease. If the leader is unresponsive for this long, another coordinator takes over")
          .or_default("10s")
          .or_variable("VARPULIS_LEASE_DURATION"),
      text_option("etcd", "URLS",
                  "Comma-separated endpoints of an external etcd (3.4 or later) for the shared metadata store. The "
                  "coordinator then runs no "
                  "etcd of its own")
          .or_variable("VARPULIS_ETCD"),
      text_option("etcd-prefix", "TEXT", "Key prefix in the external etcd")
          .or_default("varpulis/")
          .or_variable("VARPULIS_ETCD_PREFIX")};
}

std::vector<Option> history_options() {
  return {integer_option("history-size", "MB",
                         "Space in etcd for recent alerts; the audit log gets the same amount. A coordinator that "
                         "falls further behind fetches a full "
                         "copy from a peer")
              .or_default("32")
              .within(1, 512),
          duration_option("history-sync-timeout",
                          "Maximum time that a leader waits for a peer's copy of the alerts or audit log before it "
                          "continues without the missing entries")
              .or_default("10m")};
}

std::vector<Option> placement_options() {
  return {duration_option("heartbeat-interval", "Maximum interval between worker heartbeats")
              .or_default("5s")
              .or_variable("VARPULIS_HEARTBEAT_INTERVAL"),
          duration_option("heartbeat-timeout",
                          "Time without a heartbeat after which a worker's pipelines fail over to other workers")
              .or_default("15s")
              .or_variable("VARPULIS_HEARTBEAT_TIMEOUT"),
          duration_option(
              "snapshot-ttl",
              "How long workers keep accepting events without a leader; 0s routes all events through the leader")
              .or_default("10m")
              .or_variable("VARPULIS_SNAPSHOT_TTL"),
          choice_option("placement", "STRATEGY", {"round-robin", "least-loaded", "spread"},
                        "Placement strategy for new pipelines: the next worker in turn, the worker with the fewest "
                        "pipelines per core, or the "
                        "worker with the fewest pipelines of the tenant")
              .or_variable("VARPULIS_PLACEMENT")
              .or_default("round-robin"),
          integer_option("scaling-min-workers", "N",
                         "Minimum number of workers in scaling recommendations; 0 disables recommendations")
              .or_default("0")
              .or_variable("VARPULIS_SCALING_MIN_WORKERS"),
          integer_option("scaling-max-workers", "N", "Maximum number of workers in scaling recommendations")
              .or_default("100")
              .within(1, INT64_MAX)
              .or_variable("VARPULIS_SCALING_MAX_WORKERS"),
          {.name = "scaling-up-threshold",
           .kind = ValueKind::real,
           .value_name = "N",
           .default_value = "5",
           .environment = "VARPULIS_SCALING_UP_THRESHOLD",
           .summary = "Number of pipelines per worker above which scaling up is recommended"},
          {.name = "scaling-down-threshold",
           .kind = ValueKind::real,
           .value_name = "N",
           .default_value = "1",
           .environment = "VARPULIS_SCALING_DOWN_THRESHOLD",
           .summary = "Number of pipelines per worker below which scaling down is recommended"},
          text_option("scaling-webhook-url", "URL",
                      "Webhook that receives recommendations to scale up or down, at most once a minute")
              .or_variable("VARPULIS_SCALING_WEBHOOK_URL")};
}

std::vector<Option> chat_options() {
  return {text_option("llm-endpoint", "URL",
                      "Endpoint of a language model that answers questions about the cluster. The endpoint receives "
                      "the programs of the tenant "
                      "`default`")
              .or_variable("VARPULIS_LLM_ENDPOINT"),
          text_option("llm-model", "NAME", "Name of the model at --llm-endpoint")
              .or_default("qwen2.5:7b")
              .or_variable("VARPULIS_LLM_MODEL"),
          text_option("llm-api-key", "KEY", "API key for --llm-endpoint").or_variable("VARPULIS_LLM_API_KEY"),
          choice_option("llm-provider", "KIND", {"openai-compatible", "anthropic"}, "API protocol of --llm-endpoint")
              .or_variable("VARPULIS_LLM_PROVIDER")
              .or_default("openai-compatible")};
}

}  // namespace

Command coordinator_command() {
  Command command{
      .name = "coordinator",
      .summary = "Run a cluster coordinator: a single API endpoint for pipelines on many nodes",
      .description =
          "The coordinator serves the same API as a standalone server and places pipelines on workers (`varpulis "
          "server --coordinator URL`). With "
          "--checkpoint-store, the pipelines of a failed node fail over to another node, and no acknowledged data is "
          "lost.",
      .examples = {{"try a coordinator locally", "varpulis coordinator --state-dir coordinator/"},
                   {"preserve pipeline state when a node fails",
                    "VARPULIS_API_KEY=... varpulis coordinator --bind 0.0.0.0 --state-dir coordinator/ "
                    "--checkpoint-store /mnt/shared/varpulis"}},
      .options = server_options_of_coordinator(),
      .failure =
          "the address is in use, the state directory or checkpoint store is unusable, or nats-server cannot start",
      .run = [](const Invocation& invocation, Session& session) {
        return run_as_member(invocation, session, &run_coordinator);
      }};
  for (const std::vector<Option>& options :
       {storage_options(), membership_options(), leadership_options(), history_options(), kubernetes_options(),
        placement_options(), with_member_options(machine_tls_options()), chat_options()})
    command.options.insert(command.options.end(), options.begin(), options.end());
  return command;
}

}  // namespace varpulis::app
