#pragma once
// One function per subcommand; each file describes its command and runs it. command_table.cpp lists them.
#include "apps/varpulis/cli/command_table.h"

namespace varpulis::app {

[[nodiscard]] Command analyze_command();
[[nodiscard]] Command backtest_command();
[[nodiscard]] Command check_command();
[[nodiscard]] Command completions_command();
[[nodiscard]] Command config_gen_command();
[[nodiscard]] Command connector_command();
[[nodiscard]] Command demo_command();
[[nodiscard]] Command deploy_command();
[[nodiscard]] Command deploy_rules_command();
[[nodiscard]] Command detect_command();
[[nodiscard]] Command dlq_command();
[[nodiscard]] Command encrypt_credentials_command();
[[nodiscard]] Command explain_command();
[[nodiscard]] Command whynot_command();
[[nodiscard]] Command compare_command();
[[nodiscard]] Command chaos_command();
[[nodiscard]] Command verify_command();
[[nodiscard]] Command fmt_command();
[[nodiscard]] Command forecast_report_command();
[[nodiscard]] Command gen_command();
[[nodiscard]] Command generate_master_key_command();
[[nodiscard]] Command infer_command();
[[nodiscard]] Command init_command();
[[nodiscard]] Command interactive_command();
[[nodiscard]] Command list_command();
[[nodiscard]] Command alerts_command();
[[nodiscard]] Command inspect_command();
[[nodiscard]] Command logs_command();
[[nodiscard]] Command lsp_command();
[[nodiscard]] Command manual_command();
[[nodiscard]] Command mcp_command();
[[nodiscard]] Command parse_command();
[[nodiscard]] Command pipelines_command();
[[nodiscard]] Command plan_command();
[[nodiscard]] Command replay_command();
[[nodiscard]] Command run_command();
[[nodiscard]] Command server_command();
[[nodiscard]] Command coordinator_command();
[[nodiscard]] Command cluster_command();
[[nodiscard]] Command simulate_command();
[[nodiscard]] Command state_command();
[[nodiscard]] Command status_command();
[[nodiscard]] Command test_command();
[[nodiscard]] Command pause_command();
[[nodiscard]] Command resume_command();
[[nodiscard]] Command versions_command();
[[nodiscard]] Command rollback_command();
[[nodiscard]] Command scale_command();
[[nodiscard]] Command move_command();
[[nodiscard]] Command moves_command();
[[nodiscard]] Command backup_command();
[[nodiscard]] Command restore_command();
[[nodiscard]] Command undeploy_command();
[[nodiscard]] Command version_command();

}  // namespace varpulis::app
