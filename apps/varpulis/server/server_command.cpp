#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/server/server_limits.h"
#include "apps/varpulis/server/server_run.h"
#include "apps/varpulis/server/server_settings.h"
#include "apps/varpulis/server/server_sign_in.h"
#include "apps/varpulis/server/server_telemetry.h"

namespace varpulis::app {

Command single_server_command() {
  Command command = {
      .name = "server",
      .summary = "Run a server with an HTTP API for deploying pipelines, ingesting events and monitoring",
      .description =
          "With --state-dir, the server persists tenants, pipelines and their state, and recovers after a crash. "
          "Ctrl-C or SIGTERM starts a "
          "graceful shutdown, which completes pending requests and saves the state of all pipelines; a second signal "
          "exits immediately. "
          "Certificates, quotas, limits, CORS origins and the log level are reloaded when their files change and on "
          "SIGHUP.",
      .examples = {{"serve local clients only", "varpulis server --state-dir state/"},
                   {"serve remote clients, with an API key",
                    "VARPULIS_API_KEY=... varpulis server --bind 0.0.0.0 --state-dir state/"},
                   {"run as a cluster worker",
                    "varpulis server --coordinator http://127.0.0.1:9100 --state-dir worker/"}},
      .options =
          {integer_option("port", "N", "Port to listen on; 0 selects a free port")
               .or_letter('p')
               .or_default("9000")
               .within(0, 65535),
           text_option("bind", "ADDRESS", "Address to listen on; 0.0.0.0 means all interfaces").or_default("127.0.0.1"),
           text_option("api-key", "KEY", "API key of the tenant `default` and of the administrator")
               .or_variable("VARPULIS_API_KEY"),
           {.name = "allow-anonymous",
            .environment = "VARPULIS_ALLOW_ANONYMOUS",
            .summary = "Allow remote clients to use the server without an API key"},
           text_option("allow-network", "LIST",
                       "Non-public networks that connectors may access, such as 10.0.0.0/8,192.168.1.7. A server "
                       "without an API key also allows "
                       "localhost"),
           {.name = "allow-listen", .summary = "Allow connectors to listen for events on their own ports"},
           {.name = "playground",
            .summary = "Allow any client to try programs without an API key. Each program runs in a compute-only "
                       "sandbox for at most 10 seconds"},
           directory_option("workdir",
                            "Directory from which WebSocket clients may load programs. Default: the current directory, "
                            "for the tenant `default` only"),
           directory_option("console-dir",
                            "Directory to serve instead of the built-in web console. Its files are loaded at startup "
                            "and served without authentication"),
           text_option("cors-origins", "LIST",
                       "Comma-separated origins allowed to call the API from a browser (CORS), such as "
                       "https://example.org; * allows all. "
                       "Default: localhost origins")
               .or_variable("VARPULIS_CORS_ORIGINS"),
           directory_option("state-dir",
                            "Directory in which tenants, pipelines and their state are persisted, for recovery after a "
                            "restart or crash")
               .or_variable("VARPULIS_STATE_DIR"),
           file_option("quotas",
                       "YAML file with the quota of each tier. Applies to new tenants and to tenants that change tier")
               .or_variable("VARPULIS_QUOTAS"),
           duration_option("checkpoint-interval",
                           "Interval between the checkpoints of a pipeline, such as 90s, 5m or a number of seconds")
               .or_default("60s"),
           duration_option("idle-timeout",
                           "Time without events after which a stream follows the clock, unless its program sets "
                           "`idle_timeout`")
               .or_default("30s"),
           duration_option(
               "max-delay",
               "How long the input of every pipeline may hold events back. Idle time counts only after that"),
           duration_option(
               "drain-timeout",
               "Timeout for graceful shutdown: one third for pending requests, the rest for saving pipeline state")
               .or_default("30s"),
           duration_option(
               "drain-delay",
               "Time to keep serving before shutdown while /ready fails, so that load balancers can redirect clients")
               .or_default("0s")},
      .failure = "the address is in use, the state directory is unusable, or a pipeline could not save its state",
      .run = [](const Invocation& invocation, Session& session) { return ServerRun(invocation, session).go(); }};
  for (const std::vector<Option>& options :
       {settings_options(), limit_options(), telemetry_options(), sign_in_options(), std::vector{credentials_option()}})
    command.options.insert(command.options.end(), options.begin(), options.end());
  return command;
}

}  // namespace varpulis::app
