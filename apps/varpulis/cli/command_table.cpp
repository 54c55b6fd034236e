#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/import_command.h"
#include "apps/varpulis/cli/service_command.h"
#include "os/platform.h"

namespace varpulis::app {
namespace {

struct CommandGroup {
  std::string_view heading;
  std::vector<Command (*)()> commands;  // the most common first
};

std::vector<Command> grouped_commands(std::initializer_list<CommandGroup> groups) {
  std::vector<Command> table;
  for (const CommandGroup& group : groups) {
    for (const auto describe : group.commands) {
      if (describe != &service_command || os::platform.has_service_manager)
        table.emplace_back(describe()).group = group.heading;
    }
  }
  return table;
}

}  // namespace

const Option* Command::option(std::string_view wanted) const {
  for (const Option& each : options) {
    if (each.name == wanted) return &each;
  }
  return nullptr;
}

const std::vector<ExitCode>& exit_codes() {
  static const std::vector<ExitCode> codes = {
      {exit_fine, "success"},
      {exit_failed,
       "the command failed, for example because of an invalid program, a failed test or an unreadable file; see "
       "standard error"},
      {exit_usage, "usage error: an unknown option, or a missing or invalid value"},
      {exit_found, "findings were reported: by compare and verify or, on request, by detect, analyze and chaos"},
  };
  return codes;
}

const std::vector<Command>& command_table() {
  static const std::vector<Command> table = grouped_commands({
#ifdef VARPULIS_DEMO
      {"Run", {run_command, detect_command, demo_command}},
      {"Develop", {check_command}},
      {"Analyze", {whynot_command}},
      {"Tools", {version_command}},
#else
      {"Run", {run_command, simulate_command, detect_command, demo_command}},
      {"Develop",
       {check_command, test_command, interactive_command, fmt_command, explain_command, infer_command, gen_command,
        import_command, list_command, parse_command}},
      {"Analyze",
       {whynot_command, replay_command, compare_command, backtest_command, analyze_command, chaos_command,
        verify_command, forecast_report_command}},
      {"Deploy",
       {server_command, deploy_command, deploy_rules_command, plan_command, versions_command, rollback_command,
        undeploy_command, init_command, service_command}},
      {"Operate",
       {pipelines_command, status_command, alerts_command, logs_command, inspect_command, pause_command, resume_command,
        scale_command, dlq_command, state_command, backup_command, restore_command, move_command, moves_command}},
      {"Cluster", {cluster_command, coordinator_command}},
      {"Tools",
       {connector_command, config_gen_command, encrypt_credentials_command, generate_master_key_command,
        completions_command, manual_command, lsp_command, mcp_command, version_command}},
#endif
  });
  return table;
}

const Command* find_command(std::string_view name) {
  for (const Command& command : command_table()) {
    if (command.name == name || std::ranges::find(command.aliases, name) != command.aliases.end()) return &command;
  }
  return nullptr;
}

}  // namespace varpulis::app
