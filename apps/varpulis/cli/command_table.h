#pragma once
#include "apps/options/command.h"

namespace varpulis::app {

struct ExitCode {
  int code;
  std::string_view meaning;
};
inline constexpr int exit_fine = 0;
inline constexpr int exit_failed = 1;
inline constexpr int exit_usage = 2;
inline constexpr int exit_found = 3;
/// Of every command.
[[nodiscard]] const std::vector<ExitCode>& exit_codes();

/// All commands in the order in which help lists them.
[[nodiscard]] const std::vector<Command>& command_table();
/// By name or alias; null when unknown.
[[nodiscard]] const Command* find_command(std::string_view name);

}  // namespace varpulis::app
