// Stands for what needs a network or OpenSSL, in a program that is built without (VARPULIS_CONNECTIONS).
#include "apps/varpulis/backup/snapshot_process.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/memory_exit.h"
#include "apps/varpulis/cli/sealed_value.h"
#include "apps/varpulis/manual/routes_reference.h"
#include "apps/varpulis/mcp/mcp_http.h"
#include "apps/varpulis/run/metrics_server.h"
#include "apps/varpulis/server/trial.h"

namespace varpulis::app {
namespace {

Error left_out(std::string_view what) {
  return {ErrorCode::unsupported,
          fmt::format("this executable was built without {}. Hint: create a full build with `./dev build --release`",
                      what)};
}

Command not_in_this_build(std::string_view name, std::string_view summary) {
  return {.name = name, .summary = summary, .run = [](const Invocation&, Session& session) {
            return fail(session, left_out("network support"));
          }};
}

}  // namespace

Command server_command() {
  return not_in_this_build("server", "Run programs as a service (not available in this build)");
}
Command coordinator_command() {
  return not_in_this_build("coordinator", "Run a cluster coordinator (not available in this build)");
}
Command cluster_command() { return not_in_this_build("cluster", "Manage a cluster (not available in this build)"); }
Command backup_command() { return not_in_this_build("backup", "Back up a server (not available in this build)"); }
Command restore_command() { return not_in_this_build("restore", "Restore a backup (not available in this build)"); }
std::optional<int> run_snapshot_process(std::span<const std::string> /*arguments*/, Session& /*session*/) {
  return std::nullopt;
}
int run_trial(Session& session) { return fail(session, left_out("network support")); }

Result<int> serve_mcp_by_http(const Invocation& /*invocation*/, Session& session, mcp::McpServer& /*server*/) {
  return fail(session, left_out("network support"));
}

Result<std::string> routes_reference() { return left_out("network support"); }
Result<std::string> openapi_reference() { return left_out("network support"); }

Result<void> MetricsServer::check_address(std::string_view /*address*/) { return left_out("network support"); }
Result<std::unique_ptr<MetricsServer>> MetricsServer::open(std::string_view /*address*/) {
  return left_out("network support");
}

void check_openssl_allocations() {}
Result<MasterKey> read_master_key(std::string_view /*digits*/) { return left_out("encryption"); }
Result<std::string> make_master_key() { return left_out("encryption"); }
bool is_sealed(std::string_view value) { return value.starts_with("ENC["); }
Result<std::string> seal(std::string_view /*secret*/, const MasterKey& /*key*/) { return left_out("encryption"); }
Result<std::string> unseal(std::string_view /*value*/, const MasterKey& /*key*/) { return left_out("encryption"); }

}  // namespace varpulis::app
