#pragma once
// What the server starts this program for during a backup: server/backups/file_snapshot.h.
#include <optional>
#include <span>
#include <string>

#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// Gives the exit code. None: these are not the arguments for it.
[[nodiscard]] std::optional<int> run_snapshot_process(std::span<const std::string> arguments, Session& session);

}  // namespace varpulis::app
