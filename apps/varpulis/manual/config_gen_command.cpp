#include <cstdio>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::string_view sample_yaml = R"(# Varpulis configuration. Every section and every field is optional.

# The program that `run` and `simulate` load when none is specified.
query_file: /app/queries/queries.vql

server:
  port: 9000
  bind: 0.0.0.0
  metrics_enabled: true
  metrics_port: 9090
  workdir: /app

simulation:
  immediate: false
  preload: false
  verbose: false
  # events_file: /app/data/events.evt

kafka:
  bootstrap_servers: kafka:9092
  consumer_group: varpulis-consumer
  input_topic: events
  output_topic: alerts
  auto_commit: true
  auto_offset_reset: latest

http_webhook:
  enabled: true
  port: 8080
  bind: 0.0.0.0
  api_key: change-me
  rate_limit: 1000
  max_batch_size: 100

logging:
  level: info
  format: json
  timestamps: true

processing:
  workers: 4
  partition_by: source_id

# tls:
#   cert_file: /app/certs/server.crt
#   key_file: /app/certs/server.key

auth:
  api_key: change-me
)";

constexpr std::string_view sample_toml = R"(# Varpulis configuration. Every section and every field is optional.

# The program that `run` and `simulate` load when none is specified.
query_file = "/app/queries/queries.vql"

[server]
port = 9000
bind = "0.0.0.0"
metrics_enabled = true
metrics_port = 9090
workdir = "/app"

[simulation]
immediate = false
preload = false
verbose = false
# events_file = "/app/data/events.evt"

[kafka]
bootstrap_servers = "kafka:9092"
consumer_group = "varpulis-consumer"
input_topic = "events"
output_topic = "alerts"
auto_commit = true
auto_offset_reset = "latest"

[http_webhook]
enabled = true
port = 8080
bind = "0.0.0.0"
api_key = "change-me"
rate_limit = 1000
max_batch_size = 100

[logging]
level = "info"
format = "json"
timestamps = true

[processing]
workers = 4
partition_by = "source_id"

# [tls]
# cert_file = "/app/certs/server.crt"
# key_file = "/app/certs/server.key"

[auth]
api_key = "change-me"
)";

Result<int> run(const Invocation& invocation, Session& session) {
  const std::string_view sample = invocation.text("format") == "toml" ? sample_toml : sample_yaml;
  if (!invocation.has("output")) return print_result(session, std::string(sample));
  const std::string path = invocation.text("output");
  VARPULIS_CHECK(os::write_file(path, sample));
  return print_result(session, fmt::format("Configuration written to: {}\n", path));
}

}  // namespace

Command config_gen_command() {
  return {.name = "config-gen",
          .summary = "Print a sample configuration file",
          .examples = {{"start from the sample", "varpulis config-gen -o varpulis.yaml"},
                       {"print the sample as TOML", "varpulis config-gen --format toml"}},
          .options = {{.name = "format",
                       .letter = 'f',
                       .kind = ValueKind::choice,
                       .value_name = "FORMAT",
                       .default_value = "yaml",
                       .summary = "Configuration file format",
                       .choices = {"yaml", "toml"}},
                      {.name = "output",
                       .letter = 'o',
                       .kind = ValueKind::file,
                       .summary = "Output file. Default: standard output"}},
          .failure = "the file cannot be written",
          .run = &run};
}

}  // namespace varpulis::app
